package io.mq.ctl.cli.output;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.support.Threads;
import java.io.PrintWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Interrupts the thread that created it when the reader of stdout has ended, as {@code head} does.
 * A command that waits for news would otherwise learn that only from its next write.
 */
public final class ReaderWatch implements AutoCloseable {

  private static final long PERIOD_MILLIS = 200;
  private static final int STDOUT = 1;
  private static final int POLLERR = 0x8;
  private static final int POLLHUP = 0x10;
  private static final long POLLFD_BYTES = 8;
  private static final long REVENTS_OFFSET = 6;

  private final Thread command = Thread.currentThread();
  private final PrintWriter out;
  private final Thread thread;
  private boolean closed;
  private boolean hasInterrupted;

  public ReaderWatch(PrintWriter out) {
    this.out = out;
    this.thread = Threads.daemon("reader-watch", this::watch);
  }

  /** Returns whether the reader of stdout has ended. Writes nothing. */
  public static boolean hasEnded(PrintWriter out) {
    return out.checkError()
        || (out instanceof StandardStream && has(POLLERR | POLLHUP));
  }

  static boolean hasStdoutFailed() {
    return has(POLLERR);
  }

  private void watch() throws InterruptedException {
    do {
      Thread.sleep(PERIOD_MILLIS);
    } while (!hasEnded(out));
    interruptCommand();
  }

  private synchronized void interruptCommand() {
    if (!closed) {
      hasInterrupted = true;
      command.interrupt();
    }
  }

  /** Returns whether the reader has ended, and the command was interrupted for that. */
  public synchronized boolean hasInterrupted() {
    return hasInterrupted;
  }

  /** Stops watching, and clears the interrupt that this object has caused. */
  @Override
  public synchronized void close() {
    closed = true;
    thread.interrupt();
    if (hasInterrupted) {
      var _ = Thread.interrupted();
    }
  }

  /** Asks poll(2), which macOS has too, whether stdout has one of these events. */
  private static boolean has(int events) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pollfd = arena.allocate(POLLFD_BYTES, Integer.BYTES);
      pollfd.set(JAVA_INT, 0, STDOUT);
      int ready = Linux.call("poll", pollfd.address(), 1, 0);
      return ready > 0 && (pollfd.get(JAVA_SHORT, REVENTS_OFFSET) & events) != 0;
    }
  }
}
