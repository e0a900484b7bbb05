package io.mq.ctl.os.sidecar;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How closely the nodes are watched. That depends on what a run wishes, and on how much is going
 * on. Each answer costs the machine a round trip, so the nodes are asked often only while that can
 * show something. Thread-safe.
 */
final class Pace {

  /** The nodes are asked often for so long after a run has last wished for that. */
  private static final long OFTEN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long AWAITED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A short-lived term seldom comes alone, so the nodes are not calm for so long after a turn. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private volatile long oftenUntilNanos = System.nanoTime();
  private volatile long awaitedUntilNanos = System.nanoTime();
  private volatile long calmFromNanos = System.nanoTime();
  private long turns;

  /** Notes that a run wants to see each short-lived state of Raft. */
  void wishOften() {
    boolean isNew = !isOften();
    oftenUntilNanos = System.nanoTime() + OFTEN_NANOS;
    if (isNew) {
      reconsider();
    }
  }

  /** Notes that a storm waits for what the nodes say next. */
  void noteAwaited() {
    boolean isNew = !isAwaited();
    awaitedUntilNanos = System.nanoTime() + AWAITED_NANOS;
    if (isNew) {
      reconsider();
    }
  }

  /** Notes that a node has restarted, or changed its role, term or vote. */
  synchronized void noteTurn() {
    turns++;
    calmFromNanos = System.nanoTime() + TURN_NANOS;
    reconsider();
  }

  /** Returns a number that grows with each turn. */
  synchronized long turns() {
    return turns;
  }

  boolean isOften() {
    return oftenUntilNanos - System.nanoTime() > 0;
  }

  boolean isAwaited() {
    return awaitedUntilNanos - System.nanoTime() > 0;
  }

  boolean isCalm() {
    return System.nanoTime() - calmFromNanos > 0;
  }

  /**
   * Pauses for a time that may become shorter meanwhile.
   *
   * @param millis is asked again after each new wish and each turn, and must take no other lock
   */
  synchronized void pause(LongSupplier millis) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    long startNanos = System.nanoTime();
    for (long left = millis.getAsLong(); left > 0; ) {
      wait(left);
      left = millis.getAsLong() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
  }

  private synchronized void reconsider() {
    notifyAll();
  }
}
