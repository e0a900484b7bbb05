package io.mq.ctl.os.proxy;

import io.mq.ctl.os.proxy.LinkFaults.Passage;
import io.mq.ctl.os.proxy.LinkFaults.Passage.Fate;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * One direction of a connection. One thread reads, another writes, and pieces wait in between until
 * they are due. Buffers at most {@value #MAX_WAITING_BYTES} bytes, and during delays more from a
 * budget that all connections share ({@link LinkFaults#delayBuffer}), so that delays do not grow
 * with the traffic. At the limit it stops reading, and TCP slows the sender down.
 */
final class Relay implements AutoCloseable {

  static final int MAX_WAITING_BYTES = 256 * 1024;

  private static final int PIECE_BYTES = 16 * 1024;

  private static final int OVERHEAD_BYTES = 128;

  private static final ByteBuffer END = ByteBuffer.allocate(0);

  /**
   * A part of the stream.
   *
   * @param isShared whether it counts for the shared budget
   * @param wasBlocked whether a block has counted it when it was read
   */
  private record Piece(ByteBuffer bytes, long dueNanos, boolean isShared, boolean wasBlocked) {
    int size() {
      return bytes.capacity() + OVERHEAD_BYTES;
    }
  }

  /** One end of a connection, which may take time to find out. */
  interface End {
    NodeId node() throws InterruptedException;
  }

  private final End from;
  private final End to;
  private final LinkFaults faults;
  private final Queue<Piece> waiting = new ArrayDeque<>();
  private int waitingBytes;
  private boolean closed;
  private long linkFreeNanos = System.nanoTime();
  private boolean silent;

  Relay(End from, End to, LinkFaults faults) {
    this.from = from;
    this.to = to;
    this.faults = faults;
  }

  /**
   * Reads until the sender closes its side.
   *
   * @return false if the connection must be reset: by a fault, or because the sender closed it
   *     while it was blocked
   */
  boolean read(InputStream in) throws IOException, InterruptedException {
    byte[] buffer = new byte[PIECE_BYTES];
    while (true) {
      int count = in.read(buffer);
      Passage passage = faults.next(from.node(), to.node(), Math.max(0, count));
      if (passage.fate() == Fate.RESET || (count < 0 && (passage.blocked() || silent))) {
        return false;
      }
      silent |= passage.fate() == Fate.LOST;
      if (silent) {
        continue;
      }
      ByteBuffer bytes = count < 0 ? END : ByteBuffer.wrap(Arrays.copyOf(buffer, count));
      put(bytes, passage);
      if (count < 0) {
        return true;
      }
    }
  }

  private synchronized void put(ByteBuffer bytes, Passage passage) throws InterruptedException {
    // With limited bandwidth, a larger buffer would only make the queue longer.
    boolean mayShare = passage.delayMillis() > 0 && passage.bytesPerSecond() == 0;
    Piece piece = new Piece(bytes, due(bytes.capacity(), passage), false, passage.blocked());
    while (!closed && waitingBytes + piece.size() > MAX_WAITING_BYTES) {
      if (mayShare && faults.delayBuffer().tryAcquire(piece.size())) {
        piece = new Piece(bytes, piece.dueNanos(), true, piece.wasBlocked());
        break;
      }
      wait();
    }
    if (closed) {
      throw new InterruptedException("closed");
    }
    waitingBytes += piece.isShared() ? 0 : piece.size();
    waiting.add(piece);
    notifyAll();
  }

  private synchronized Piece take() throws InterruptedException {
    while (waiting.isEmpty()) {
      wait();
    }
    Piece piece = waiting.remove();
    free(piece);
    notifyAll();
    return piece;
  }

  private void free(Piece piece) {
    if (piece.isShared()) {
      faults.delayBuffer().release(piece.size());
    } else {
      waitingBytes -= piece.size();
    }
  }

  /** Discards the buffered data. */
  @Override
  public synchronized void close() {
    closed = true;
    waiting.forEach(this::free);
    waiting.clear();
    notifyAll();
  }

  private long due(int bytes, Passage passage) {
    long now = System.nanoTime();
    if (passage.bytesPerSecond() > 0) {
      long takes = TimeUnit.SECONDS.toNanos(bytes) / passage.bytesPerSecond();
      linkFreeNanos = Math.max(linkFreeNanos - now, 0) + now + takes;
      now = linkFreeNanos;
    }
    return now + TimeUnit.MILLISECONDS.toNanos(passage.delayMillis());
  }

  /** Writes each piece when it is due and not blocked, until the end of the stream. */
  void write(OutputStream out) throws IOException, InterruptedException {
    while (true) {
      Piece piece = take();
      long early = piece.dueNanos() - System.nanoTime();
      if (early > 0) {
        TimeUnit.NANOSECONDS.sleep(early);
      }
      int uncounted = piece.wasBlocked() ? 0 : piece.bytes().remaining();
      faults.awaitUnblocked(from.node(), to.node(), new FaultEvidence(0, uncounted, 0, ""));
      if (!piece.bytes().hasRemaining()) {
        return;
      }
      out.write(piece.bytes().array());
    }
  }
}
