package io.mq.ctl.crash.plan;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.os.linux.Linux;
import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Passes a stream on to one run of the command, through a pipe. Bytes are consumed from the stream
 * only after they have left that pipe, so the stream loses exactly what the command reads.
 */
public final class InputRelay implements AutoCloseable {

  /** After this silence, the command gets the end of its input. */
  public static final Duration SILENCE = Duration.ofSeconds(2);

  private static final long POLL_NANOS = 1_000_000;
  private static final int FIONREAD = 0x541b;
  private static final int F_SETFL = 4;

  /** What the relay did last. */
  enum State {
    OFFERING,
    WAITING,
    /** The stream has ended, or has exceeded the limit. */
    ENDED,
    /** The stream was silent for too long. */
    CUT_OFF
  }

  private final InputSource source;
  private final long limit;
  private final int reading;
  private final int writing;
  private final Thread thread;
  private volatile boolean isOver;
  private volatile State state = State.OFFERING;
  private volatile Bytes taken;
  private volatile IOException failure;

  /**
   * Starts a relay.
   *
   * @param taken what earlier runs have consumed, which comes first
   */
  InputRelay(InputSource source, Bytes taken, long limit) throws IOException {
    this.source = source;
    this.taken = taken;
    this.limit = limit;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment ends = arena.allocate(JAVA_INT, 2);
      Linux.require("pipe2", ends.address(), Linux.O_CLOEXEC);
      reading = ends.getAtIndex(JAVA_INT, 0);
      writing = ends.getAtIndex(JAVA_INT, 1);
    }
    Linux.call("fcntl", writing, F_SETFL, Linux.O_NONBLOCK);
    thread = Thread.ofPlatform().daemon().name("input").unstarted(this::run);
    thread.start();
  }

  /** Returns the input of the command. */
  File pipe() {
    return new File("/dev/fd/" + reading);
  }

  State state() {
    return state;
  }

  /** Returns all that has been consumed from the stream. */
  Bytes taken() {
    return taken;
  }

  private void run() {
    try {
      var _ = offer(taken.toArray());
      while (!isOver) {
        Optional<byte[]> next = awaitBytes();
        if (next.isEmpty()) {
          return;
        }
        int length = offer(next.get());
        source.consume(length);
        taken = taken.write(taken.size(), next.get(), length);
      }
    } catch (IOException e) {
      failure = e;
    } finally {
      Linux.call("close", writing);
    }
  }

  private Optional<byte[]> awaitBytes() throws IOException {
    state = State.WAITING;
    long until = System.nanoTime() + SILENCE.toNanos();
    while (!isOver) {
      boolean isLate = System.nanoTime() - until > 0;
      Optional<byte[]> next = taken.size() > limit ? Optional.empty() : source.peek();
      if (next.isEmpty() || next.get().length > 0) {
        state = next.isEmpty() ? State.ENDED : State.OFFERING;
        return next;
      } else if (isLate) {
        state = State.CUT_OFF;
        break;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return Optional.empty();
  }

  /** Waits until the command has read the bytes or has ended, and returns how many it has read. */
  private int offer(byte[] bytes) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long address = arena.allocateFrom(JAVA_BYTE, bytes).address();
      MemorySegment unread = arena.allocate(JAVA_INT);
      int written = 0;
      while (true) {
        boolean isLastLook = isOver;
        written +=
            Math.max(0, Linux.call("write", writing, address + written, bytes.length - written));
        Linux.require("ioctl", reading, FIONREAD, unread.address());
        int read = written - unread.get(JAVA_INT, 0);
        if (isLastLook || read == bytes.length) {
          return Math.max(0, read);
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  /** Consumes the last bytes that the command has read. Its processes must have ended. */
  @Override
  public void close() throws IOException {
    isOver = true;
    // This takes a moment, and must also happen after Ctrl-C.
    while (thread.isAlive()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    Linux.call("close", reading);
    if (failure != null) {
      throw failure;
    }
  }
}
