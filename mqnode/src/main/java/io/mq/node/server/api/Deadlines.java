package io.mq.node.server.api;

import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One coarse timer for the timeouts of all requests. A timed wait for each request would cost
 * several thread switches for every put. Thread-safe.
 */
final class Deadlines implements AutoCloseable {

  /** The precision of timeouts. */
  private static final long SWEEP_MILLIS = 20;

  /** A waiting request; its future is null once it is done. */
  private static final class Wait {
    private final long deadlineNanos;
    private volatile CompletableFuture<?> future;

    Wait(long deadlineNanos, CompletableFuture<?> future) {
      this.deadlineNanos = deadlineNanos;
      this.future = future;
    }
  }

  private final ConcurrentLinkedQueue<Wait> waits = new ConcurrentLinkedQueue<>();
  private volatile boolean asleep;
  private final Thread sweeper =
      Thread.ofPlatform().daemon().name("deadlines").unstarted(this::sweepUntilClosed);

  Deadlines() {
    sweeper.start();
  }

  /** Cancels {@code future} unless it completes in time. */
  void cancelAfter(CompletableFuture<?> future, long timeoutMillis) {
    Wait wait = new Wait(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis), future);
    var _ = future.whenComplete((_, _) -> wait.future = null);
    waits.add(wait);
    if (asleep) {
      LockSupport.unpark(sweeper);
    }
  }

  @Override
  public void close() {
    sweeper.interrupt();
  }

  private void sweepUntilClosed() {
    try {
      while (true) {
        sleepWhileIdle();
        TimeUnit.MILLISECONDS.sleep(SWEEP_MILLIS);
        sweep(System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void sleepWhileIdle() throws InterruptedException {
    while (waits.isEmpty()) {
      asleep = true;
      // Checked again: a request added from now on sees asleep and wakes this thread.
      if (waits.isEmpty()) {
        LockSupport.park(this);
      }
      asleep = false;
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }

  private void sweep(long nowNanos) {
    Iterator<Wait> all = waits.iterator();
    while (all.hasNext()) {
      Wait wait = all.next();
      CompletableFuture<?> future = wait.future;
      if (future == null) {
        all.remove();
      } else if (wait.deadlineNanos - nowNanos <= 0) {
        future.cancel(false);
        all.remove();
      }
    }
  }
}
