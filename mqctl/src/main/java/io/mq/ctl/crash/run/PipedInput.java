package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Bytes;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.io.InputStream;

/** Collects mqctl's standard input, which may be a pipe that never ends. Thread-safe. */
public final class PipedInput {
  private static final int MAX_BYTES = 64 << 20;
  private static final long SILENCE_MILLIS = 2_000;

  private Bytes bytes = Bytes.EMPTY;
  private boolean hasEnded;

  private PipedInput() {}

  /** Begins to read a stream. */
  public static PipedInput of(InputStream in) {
    PipedInput input = new PipedInput();
    Thread.ofPlatform().daemon().name("input").start(() -> input.read(in));
    return input;
  }

  private void read(InputStream in) {
    byte[] chunk = new byte[1 << 16];
    try {
      for (int length = in.read(chunk);
          length >= 0 && size() <= MAX_BYTES;
          length = in.read(chunk)) {
        add(chunk, length);
      }
    } catch (IOException e) {
      // It is closed, or open only for writing, as under nohup.
    }
    synchronized (this) {
      hasEnded = true;
      notifyAll();
    }
  }

  private synchronized void add(byte[] chunk, int length) {
    bytes = bytes.write(bytes.size(), chunk, length);
  }

  public synchronized long size() {
    return bytes.size();
  }

  public synchronized boolean hasEnded() {
    return hasEnded;
  }

  /**
   * Returns what has come, once the input has ended or fallen silent.
   *
   * @throws ClusterException if it is too large, or still flows at a time of {@link
   *     System#nanoTime}
   */
  public synchronized Bytes await(long deadline) throws InterruptedException {
    for (long seen = -1; !hasEnded && seen < size(); ) {
      seen = size();
      if (seen > 0 && System.nanoTime() - deadline > 0) {
        throw ClusterException.usage(
            "the standard input did not end within --time; save it to a file first, or add <"
                + " /dev/null.");
      }
      wait(SILENCE_MILLIS);
    }
    if (size() > MAX_BYTES) {
      throw ClusterException.usage(
          "the standard input has more than 64 MiB; let the command read it from a file, as in sh"
              + " -c 'CMD < FILE'.");
    }
    return bytes;
  }
}
