package io.mq.ctl.power;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.mq.ctl.power.Syscall.Architecture;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.Consumer;

/** Receives the system calls that a seccomp filter holds, and answers them: seccomp_unotify(2). */
final class Listener {

  private static final int PR_SET_NO_NEW_PRIVS = 38;
  private static final int SET_MODE_FILTER = 1;
  private static final int FLAG_NEW_LISTENER = 8;
  private static final int FLAG_WAIT_KILLABLE_RECV = 32;
  private static final long RECEIVE = 0xc0502100L;
  private static final long SEND = 0xc0182101L;
  private static final long ID_VALID = 0x40082102L;
  private static final long SET_FLAGS = 0x40082104L;
  private static final int SYNC_WAKE_UP = 1;
  private static final int FLAG_CONTINUE = 1;
  private static final short POLLIN = 1;
  private static final short POLLHUP = 0x10;
  private static final int NOTIFICATION_BYTES = 80;

  /** A system call that waits for an answer. It is empty if it belongs to another ABI. */
  record Held(long id, int thread, Optional<Syscall> call, MemorySegment arguments) {

    long argument(int index) {
      return arguments.getAtIndex(JAVA_LONG, index);
    }
  }

  private final Architecture architecture;
  private final int descriptor;
  private boolean isClosed;

  private Listener(Architecture architecture, int descriptor) {
    this.architecture = architecture;
    this.descriptor = descriptor;
  }

  /** Puts the calling thread, and all that it starts from now on, under a filter for good. */
  static Listener install(Architecture architecture, boolean withNames) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long[] code = architecture.filter(withNames);
      long instructions = arena.allocateFrom(JAVA_LONG, code).address();
      long program = arena.allocateFrom(JAVA_LONG, code.length, instructions).address();
      Linux.require("prctl", PR_SET_NO_NEW_PRIVS, 1);
      // Since Linux 5.19, signals need not interrupt a call that the supervisor has received.
      int flags = FLAG_NEW_LISTENER | FLAG_WAIT_KILLABLE_RECV;
      int seccomp = architecture.seccomp();
      int result = Linux.call("syscall", seccomp, SET_MODE_FILTER, flags, program);
      if (result == -Linux.EINVAL) {
        result = Linux.call("syscall", seccomp, SET_MODE_FILTER, FLAG_NEW_LISTENER, program);
      }
      if (result < 0) {
        throw new IOException(
            ("the kernel refuses a seccomp filter with user notification (errno %d), as it does in"
                    + " some sandboxes and under another supervisor")
                .formatted(-result));
      }
      // Since Linux 6.6, the caller can hand its processor to the supervisor, which is faster.
      Linux.call("ioctl", result, SET_FLAGS, SYNC_WAKE_UP);
      return new Listener(architecture, result);
    }
  }

  /** Passes each call to a handler, until no process is left under the filter. */
  void serve(Consumer<Held> handler) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment poll = arena.allocateFrom(JAVA_INT, descriptor, POLLIN);
      MemorySegment notification = arena.allocate(NOTIFICATION_BYTES, Long.BYTES);
      while (true) {
        int events = Linux.call("poll", poll.address(), 1, -1) > 0 ? poll.get(JAVA_SHORT, 6) : 0;
        if ((events & POLLIN) != 0) {
          notification.fill((byte) 0);
          // This fails if the caller was killed or interrupted in the meantime.
          if (Linux.call("ioctl", descriptor, RECEIVE, notification.address()) == 0) {
            handler.accept(read(notification));
          }
        } else if ((events & POLLHUP) != 0) {
          return;
        }
      }
    } finally {
      close();
    }
  }

  private Held read(MemorySegment notification) {
    return new Held(
        notification.get(JAVA_LONG, 0),
        notification.get(JAVA_INT, 8),
        architecture.call(notification.get(JAVA_INT, 20), notification.get(JAVA_INT, 16)),
        MemorySegment.ofArray(notification.asSlice(32).toArray(JAVA_LONG)));
  }

  /** Lets the kernel carry out a call. */
  void proceed(Held call) {
    control(SEND, call.id(), 0, (long) FLAG_CONTINUE << 32);
  }

  /** Fails a call without carrying it out. */
  void fail(Held call, int errno) {
    control(SEND, call.id(), 0, Integer.toUnsignedLong(-errno));
  }

  /** Returns true if the caller still waits, so that its thread id is still its own. */
  boolean isWaiting(Held call) {
    return control(ID_VALID, call.id());
  }

  private synchronized boolean control(long request, long... struct) {
    try (Arena arena = Arena.ofConfined()) {
      long address = arena.allocateFrom(JAVA_LONG, struct).address();
      int result = -Linux.EINTR;
      while (!isClosed && result == -Linux.EINTR) {
        result = Linux.call("ioctl", descriptor, request, address);
      }
      return result == 0;
    }
  }

  private synchronized void close() {
    isClosed = true;
    Linux.call("close", descriptor);
  }
}
