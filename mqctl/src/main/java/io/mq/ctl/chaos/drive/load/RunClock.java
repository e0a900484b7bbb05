package io.mq.ctl.chaos.drive.load;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The time since the start of a run.
 *
 * @param startNanos of {@link System#nanoTime}
 * @param start the same moment on the wall clock
 */
public record RunClock(long startNanos, Instant start) {

  public static RunClock startNow() {
    return new RunClock(System.nanoTime(), Instant.now());
  }

  public long nanos() {
    return System.nanoTime() - startNanos;
  }

  public long millis() {
    return nanos() / 1_000_000;
  }

  /** Converts a time of the wall clock; negative if before the run. */
  public long nanosOf(Instant instant) {
    return ChronoUnit.NANOS.between(start, instant);
  }
}
