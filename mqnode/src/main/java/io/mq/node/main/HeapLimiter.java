package io.mq.node.main;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Runs a full collection whenever the used heap has doubled. The serial collector would wait until
 * the heap is full, so that any node would grow to its largest size. Thread-safe.
 */
final class HeapLimiter {

  /** An idle node uses less. The first collection also enlarges the young generation. */
  private static final long IDLE_BYTES = 16 << 20;

  /** More than the young generation, which is collected anyway. */
  private static final long MIN_GROWTH_BYTES = 32 << 20;

  /** While snapshots are this frequent, a collection waits for the next one. */
  private static final long SNAPSHOT_PERIOD_NANOS = Duration.ofSeconds(10).toNanos();

  private final LongSupplier usedBytes;
  private final Runnable collector;
  private long limitBytes = IDLE_BYTES;
  private long postponedUntilNanos;

  /** Lower than {@link #limitBytes} if the last collection found a long log. */
  private long snapshotLimitBytes;

  HeapLimiter(LongSupplier usedBytes, Runnable collector, long nowNanos) {
    this.usedBytes = usedBytes;
    this.collector = collector;
    this.postponedUntilNanos = nowNanos;
  }

  static HeapLimiter ofThisProcess() {
    Runtime runtime = Runtime.getRuntime();
    return new HeapLimiter(
        () -> runtime.totalMemory() - runtime.freeMemory(), System::gc, System.nanoTime());
  }

  /** Collects garbage if that is due. Call this several times a second. */
  synchronized void check(long nowNanos) {
    if (nowNanos - postponedUntilNanos >= 0 && usedBytes.getAsLong() > limitBytes) {
      collect();
    }
  }

  /** Collects garbage if that is due. Now the pause is shortest, because the log is empty. */
  synchronized void snapshotTaken(long nowNanos) {
    postponedUntilNanos = nowNanos + SNAPSHOT_PERIOD_NANOS;
    if (usedBytes.getAsLong() > snapshotLimitBytes) {
      snapshotLimitBytes = 2 * collect();
    }
  }

  /** Returns the bytes that are still in use. */
  private long collect() {
    collector.run();
    long liveBytes = usedBytes.getAsLong();
    limitBytes = liveBytes + Math.max(liveBytes, MIN_GROWTH_BYTES);
    return liveBytes;
  }
}
