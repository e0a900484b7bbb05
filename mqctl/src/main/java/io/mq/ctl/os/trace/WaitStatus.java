package io.mq.ctl.os.trace;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mq.ctl.os.linux.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * What {@code waitpid} reports about a child or tracee of the calling thread. Those of the other
 * threads of this JVM are left alone.
 *
 * @param thread 0 if there is nothing to report yet, and negative if no process is left
 */
record WaitStatus(int thread, int bits) {

  static final int ANY = -1;
  static final int WNOHANG = 1;
  static final int WUNTRACED = 2;

  private static final int WEXITED = 4;
  private static final int WNOWAIT = 0x1000000;

  /** {@code __WALL} and {@code __WNOTHREAD}. */
  private static final int OWN = 0x40000000 | 0x20000000;

  private static final int SIGINFO_BYTES = 128;

  /** A wait for {@link #ANY} thread also ends at a {@link Doorbell}, with nothing to report. */
  static WaitStatus await(int thread, int options) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment status = arena.allocate(JAVA_INT);
      int result;
      do {
        result = Linux.call("waitpid", thread, status.address(), options | OWN);
      } while (result == -Linux.EINTR && thread != ANY);
      return new WaitStatus(result == -Linux.EINTR ? 0 : result, status.get(JAVA_INT, 0));
    }
  }

  /** Returns true if no child or tracee is left. */
  static boolean isNoneLeft() {
    try (Arena arena = Arena.ofConfined()) {
      long info = arena.allocate(SIGINFO_BYTES, Long.BYTES).address();
      return Linux.call("waitid", 0, 0, info, WEXITED | WNOHANG | WNOWAIT | OWN) < 0;
    }
  }

  boolean isStop() {
    return (bits & 0xff) == 0x7f;
  }

  /** Returns the signal of a stop. */
  int signal() {
    return bits >> 8 & 0xff;
  }

  /** Returns the {@code PTRACE_EVENT} of a stop, or 0. */
  int event() {
    return bits >> 16;
  }

  /** Returns the status of an ended process, as a shell would show it. */
  int exitValue() {
    return (bits & 0x7f) == 0 ? bits >> 8 & 0xff : 128 + (bits & 0x7f);
  }
}
