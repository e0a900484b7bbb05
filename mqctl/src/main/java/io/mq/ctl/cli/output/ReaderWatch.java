package io.mq.ctl.cli.output;

import io.mq.ctl.support.Threads;
import java.io.PrintWriter;

/**
 * Interrupts the thread that created it when the reader of stdout has ended, as {@code head} does.
 * A command that waits for news would otherwise learn that only from its next write.
 */
public final class ReaderWatch implements AutoCloseable {

  private static final long PERIOD_MILLIS = 200;
  private static final int ENDED = StdoutCalls.POLLERR | StdoutCalls.POLLHUP;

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
    // macOS ignores a descriptor for which no event is asked.
    return out.checkError()
        || (out instanceof StandardStream stdout
            && (stdout.calls().poll(StdoutCalls.POLLOUT) & ENDED) != 0);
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
}
