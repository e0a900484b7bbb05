package io.mq.node.server.http;

import io.mq.shared.wire.ErrorCode;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the requests in flight, and rejects all once the node is stopping. Thread-safe. */
public final class InFlightLimit {

  private final int max;
  private final Semaphore permits;
  private volatile boolean stopping;

  InFlightLimit(int max) {
    this.max = max;
    this.permits = new Semaphore(max);
  }

  /**
   * Admits a request, which must then call {@link #release}.
   *
   * @throws ApiException BUSY or STOPPING if it is not admitted
   */
  public void acquire() throws ApiException {
    boolean acquired = permits.tryAcquire();
    // Checked after tryAcquire: either this sees stopping, or drain() waits for the permit.
    if (stopping) {
      if (acquired) {
        permits.release();
      }
      throw stopped();
    }
    if (!acquired) {
      throw new ApiException(ErrorCode.BUSY, "too many requests in flight; the limit is " + max);
    }
  }

  /** Rejects a request that needs no place, if the node is stopping. */
  public void requireRunning() throws ApiException {
    if (stopping) {
      throw stopped();
    }
  }

  /** Ends a request that was admitted. */
  public void release() {
    permits.release();
  }

  /** Rejects new requests and waits for those in flight. Returns false on timeout. */
  public boolean drain(long timeoutMillis) throws InterruptedException {
    stopping = true;
    return permits.tryAcquire(max, timeoutMillis, TimeUnit.MILLISECONDS);
  }

  public static ApiException stopped() {
    return new ApiException(ErrorCode.STOPPING, "this node is stopping");
  }

  boolean isStopping() {
    return stopping;
  }
}
