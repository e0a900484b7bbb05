package io.mq.node.main;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Passes lines on to a stream without ever waiting for it. The reader of a node's log, such as
 * journald, may stall, and the event loop must not stall with it. A line that finds the buffer full
 * is dropped as a whole, and a later line says how many were. Thread-safe.
 */
final class LogBuffer extends OutputStream {

  static final int MAX_BYTES = 256 << 10;

  /** A longer line is cut. */
  private static final int MAX_LINE_BYTES = 16 << 10;

  private final OutputStream target;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final ByteArrayOutputStream lines = new ByteArrayOutputStream();
  private long dropped;
  private long reported;
  private boolean isWriting;

  private LogBuffer(OutputStream target) {
    this.target = target;
  }

  /** Starts a thread that writes to {@code target} for the rest of the process. */
  static LogBuffer start(OutputStream target) {
    LogBuffer buffer = new LogBuffer(target);
    Thread.ofPlatform().daemon().name("log").start(buffer::passOn);
    return buffer;
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    for (int i = 0; i < length; i++) {
      write(bytes[offset + i]);
    }
  }

  @Override
  public synchronized void write(int b) {
    if (b == '\n') {
      endLine();
    } else if (line.size() < MAX_LINE_BYTES) {
      line.write(b);
    }
  }

  private void endLine() {
    if (lines.size() < MAX_BYTES) {
      lines.writeBytes(line.toByteArray());
      lines.write('\n');
      notifyAll();
    } else {
      dropped++;
    }
    line.reset();
  }

  synchronized long droppedLines() {
    return dropped;
  }

  /** Waits until all lines are written, or the time is up. */
  synchronized void drain(long timeoutMillis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    try {
      while ((isWriting || lines.size() > 0) && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void passOn() {
    while (true) {
      try {
        target.write(take());
      } catch (IOException e) {
        // The reader is gone or its disk is full, and there is no other place to say so.
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private synchronized byte[] take() throws InterruptedException {
    isWriting = false;
    notifyAll();
    while (lines.size() == 0) {
      wait();
    }
    if (dropped > reported) {
      String gap =
          "mqnode: dropped "
              + (dropped - reported)
              + " log lines, because standard error was not read in time\n";
      lines.writeBytes(gap.getBytes(StandardCharsets.US_ASCII));
      reported = dropped;
    }
    byte[] taken = lines.toByteArray();
    lines.reset();
    isWriting = true;
    return taken;
  }
}
