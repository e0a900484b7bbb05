package io.mq.ctl.chaos.nemesis;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures for how long mqctl itself did not get to run, because the machine was busy or the
 * process was stopped. A system cannot be blamed for its silence during that time. Thread-safe.
 */
public final class StarvationMeter implements AutoCloseable {

  private static final long TICK_MILLIS = 10;

  /** A tick may be so late on a machine that is only loaded. */
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final LongSupplier clock;
  private final Thread thread =
      Thread.ofVirtual().name("starvation").unstarted(this::tickRepeatedly);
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
    meter.thread.start();
    return meter;
  }

  private void tickRepeatedly() {
    try {
      while (true) {
        Thread.sleep(TICK_MILLIS);
        tick();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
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
    thread.interrupt();
  }
}
