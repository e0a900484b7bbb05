package io.mq.ctl.os.clock;

import java.util.Optional;

/**
 * A {@code struct itimerspec}, in nanoseconds.
 *
 * @param period 0 if the timer expires once
 * @param time its first expiry, or how long it is until then; 0 if it is not set
 */
record TimerValue(long period, long time) {

  static final int WORDS = 4;

  static TimerValue of(long[] words) {
    return new TimerValue(Times.nanos(words, 0), Times.nanos(words, 2));
  }

  /** Translates an absolute value for the kernel. Returns nothing if it can stay as it is. */
  static Optional<long[]> translate(long[] words, ClockSetting setting, int clock) {
    if (!Times.isOrdinary(words, 0) || !Times.isOrdinary(words, 2) || of(words).time() == 0) {
      return Optional.empty();
    }
    long ahead = Times.aheadOfUtc(clock);
    TimerValue shown = of(words);
    long[] real = new TimerValue(shown.period(), shown.time() - ahead).realWords(setting);
    real[2] += ahead / Times.SECOND;
    return Optional.of(real);
  }

  /** Takes this as an absolute value on a node's clock, and returns it on the real one. */
  long[] realWords(ClockSetting setting) {
    return Times.words(setting.realPeriod(period), setting.realAt(time));
  }
}
