package io.mq.ctl.os.clock;

import java.math.BigInteger;

/**
 * How a clock relates to the real one: at the real time {@code since} it shows {@code shown}. Times
 * are nanoseconds since the epoch.
 *
 * @param speed a fixed-point number in which {@link #NORMAL_SPEED} stands for 1
 */
record ClockSetting(long since, long shown, long speed) {

  static final long NORMAL_SPEED = 1L << 32;
  static final ClockSetting REAL = new ClockSetting(0, 0, NORMAL_SPEED);

  private static final BigInteger NEVER = BigInteger.valueOf(Long.MAX_VALUE);

  /** Returns the setting of a clock that is {@code offset} ahead at a real time. */
  static ClockSetting of(long now, long offset, double speed) {
    return speed == 1
        ? new ClockSetting(0, offset, NORMAL_SPEED)
        : new ClockSetting(now, now + offset, Math.round(speed * NORMAL_SPEED));
  }

  /**
   * Returns what the clock shows at a real time, exactly as {@link ClockCode} computes it. A coarse
   * clock lags, and so may still be before {@code since}.
   */
  long shownAt(long real) {
    long passed = Math.max(0, real - since);
    return shown + ((Math.multiplyHigh(passed, speed) << 32) | ((passed * speed) >>> 32));
  }

  /** Returns the first real time at which the clock shows a deadline. It is never 0 or less. */
  long realAt(long deadline) {
    BigInteger real = unscale(deadline - shown).add(BigInteger.valueOf(since));
    return real.max(BigInteger.ONE).min(NEVER).longValue();
  }

  /** Returns how long a period of this clock really lasts. */
  long realPeriod(long period) {
    return unscale(period).min(NEVER).longValue();
  }

  /** Returns how long a real period lasts on this clock. */
  long shownPeriod(long real) {
    return Math.round(real * ((double) speed / NORMAL_SPEED));
  }

  /** Rounds up, so that no wait ends early. */
  private BigInteger unscale(long period) {
    return BigInteger.valueOf(period)
        .shiftLeft(32)
        .add(BigInteger.valueOf(speed - 1))
        .divide(BigInteger.valueOf(speed));
  }
}
