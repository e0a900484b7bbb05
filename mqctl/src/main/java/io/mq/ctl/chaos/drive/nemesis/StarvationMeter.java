package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.support.Threads;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures for how long mqctl itself did not get to run, because the machine was busy or the
 * process was stopped. A system cannot be blamed for its silence during that time. Thread-safe.
 */
public final class StarvationMeter implements AutoCloseable {

  private static final long TICK_MILLIS = 20;

  /** A tick may be so late on a machine that is only loaded. */
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS + 40);

  /** One thread ticks all of these, since a search has several for each cluster. */
  private static final Set<StarvationMeter> RUNNING = new HashSet<>();

  /** Guarded by {@link #RUNNING}. */
  private static boolean isTicking;

  private final LongSupplier clock;
  private long tickNanos;
  private long lostNanos;

  /** Creates a meter that the caller ticks. */
  StarvationMeter(LongSupplier clock) {
    this.clock = clock;
    this.tickNanos = clock.getAsLong();
  }

  /** Starts a meter on a virtual thread, which waits for the same processors as the clients. */
  public static StarvationMeter start() {
    StarvationMeter meter = new StarvationMeter(System::nanoTime);
    synchronized (RUNNING) {
      RUNNING.add(meter);
      if (!isTicking) {
        Thread.ofVirtual().name("starvation").start(StarvationMeter::tickRepeatedly);
        isTicking = true;
      }
    }
    return meter;
  }

  private static void tickRepeatedly() {
    while (true) {
      Threads.sleep(TICK_MILLIS);
      synchronized (RUNNING) {
        RUNNING.forEach(StarvationMeter::tick);
        isTicking = !RUNNING.isEmpty();
        if (!isTicking) {
          return;
        }
      }
    }
  }

  synchronized void tick() {
    long now = clock.getAsLong();
    lostNanos += lostUntil(now);
    tickNanos = now;
  }

  private long lostUntil(long now) {
    return now - tickNanos > TOLERANCE_NANOS ? now - tickNanos : 0;
  }

  /** Returns the time lost so far, including a tick that is overdue now. */
  public synchronized long lostMillis() {
    return TimeUnit.NANOSECONDS.toMillis(lostNanos + lostUntil(clock.getAsLong()));
  }

  @Override
  public void close() {
    synchronized (RUNNING) {
      RUNNING.remove(this);
    }
  }
}
