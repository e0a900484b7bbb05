package io.mq.node.server.http;

import io.mq.shared.wire.ErrorCode;
import java.util.concurrent.TimeUnit;

/**
 * The share of one request in the {@link TransferBudget}: the memory of its body and response, and
 * how fast its client moves them. Thread-safe.
 */
public final class Transfer {

  /** A connection is slow if it takes more than a second for this many bytes. */
  public static final int STEP_BYTES = 16 << 10;

  private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Approximate size of the server's buffers while it waits for a client. */
  private static final int BUFFER_BYTES = 16 << 10;

  private final TransferBudget budget;
  private volatile Runnable disconnect;
  private long usedBytes;
  private boolean isClosed;
  private boolean waitsForClient;
  private int stepBytes;
  private volatile long stepStart;

  Transfer(TransferBudget budget, Runnable disconnect) {
    this.budget = budget;
    this.disconnect = disconnect;
  }

  /**
   * Reserves memory for a part of the request, until it ends. Returns false if others hold too
   * much.
   *
   * @throws ApiException TOO_LARGE if it would not fit on an idle node either, so that no client
   *     retries it for ever
   */
  public synchronized boolean reserveForRequest(long bytes) throws ApiException {
    if (!budget.fits(usedBytes + (waitsForClient ? BUFFER_BYTES : 0), bytes)) {
      throw new ApiException(
          ErrorCode.TOO_LARGE,
          "the request needs more memory than this node has for all requests; split it, or restart"
              + " the nodes with a larger heap");
    }
    return keep(bytes, !isClosed && budget.tryReserve(bytes));
  }

  /**
   * Reserves memory for the response, until the request ends. Returns false if others hold too
   * much. An idle node has room for any response, or a large message would block its topic.
   */
  public synchronized boolean reserve(long bytes) {
    return keep(bytes, !isClosed && (budget.tryReserve(bytes) || budget.tryReserveAlone(bytes)));
  }

  private boolean keep(long bytes, boolean isReserved) {
    usedBytes += isReserved ? bytes : 0;
    return isReserved;
  }

  /** Releases memory early. */
  public synchronized void release(long bytes) {
    hold(Math.max(0, usedBytes - bytes));
  }

  /** Releases all memory that was reserved so far. */
  public void releaseAll() {
    hold(0);
  }

  /** Like {@link #reserveForRequest}, but closes slow connections if that is needed. */
  boolean reserveAtCostOfSlowClients(long bytes) {
    if (reserveForRequest(bytes)) {
      return true;
    }
    budget.closeSlowest();
    return reserveForRequest(bytes);
  }

  /** Replaces all reservations with memory that is in use already. */
  synchronized void hold(long bytes) {
    if (!isClosed) {
      budget.add(bytes - usedBytes);
      usedBytes = bytes;
    }
  }

  /** Notes that the client has to send or read, unless that is known. It may now become slow. */
  synchronized void waitForClient() {
    if (!waitsForClient && !isClosed) {
      waitsForClient = true;
      stepBytes = 0;
      stepStart = System.nanoTime();
      budget.add(BUFFER_BYTES);
      budget.started(this);
    }
  }

  /** Returns false if the client was too slow, and its connection is being closed. */
  synchronized boolean stopWaitingForClient() {
    if (waitsForClient) {
      waitsForClient = false;
      budget.add(-BUFFER_BYTES);
      return budget.stopped(this);
    }
    return !isClosed;
  }

  synchronized void moved(int bytes) {
    stepBytes += bytes;
    if (stepBytes >= STEP_BYTES) {
      stepBytes = 0;
      stepStart = System.nanoTime();
    }
  }

  long stepStart() {
    return stepStart;
  }

  boolean isSlow(long nowNanos) {
    return nowNanos - stepStart > STEP_NANOS;
  }

  /** Releases the memory and closes the connection, which fails the pending read or write. */
  void disconnect() {
    Runnable closeConnection = disconnect;
    close();
    closeConnection.run();
  }

  /** Releases the memory for good. */
  synchronized void close() {
    stopWaitingForClient();
    releaseAll();
    isClosed = true;
    // The replica keeps a cancelled wait for a while, which must not keep its connection in memory.
    disconnect = () -> {};
  }
}
