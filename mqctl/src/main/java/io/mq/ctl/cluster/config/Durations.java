package io.mq.ctl.cluster.config;

import io.mq.shared.config.ConfigException;
import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations such as {@code 500ms}, {@code 10s}, {@code 1.5h}, {@code 1m30s} and {@code 0}. */
public final class Durations {

  private static final String NUMBER = "([0-9]{1,9}(?:\\.[0-9]{1,9})?|\\.[0-9]{1,9}) ?";
  private static final Pattern FORM =
      Pattern.compile("(?:Nh ?)?(?:Nm ?)?(?:Ns ?)?(?:Nms)?|0".replace("N", NUMBER));
  private static final List<Long> UNIT_MILLIS = List.of(3_600_000L, 60_000L, 1_000L, 1L);

  /** Describes the values that {@link #isTimeToConverge} accepts. */
  public static final String TIMES_TO_CONVERGE = "a duration from 1s to 1h, such as 30s";

  private Durations() {}

  /** Returns true for a valid value of the field {@code converge}. */
  public static boolean isTimeToConverge(String text) {
    try {
      long millis = parseMillis(text);
      return millis >= 1_000 && millis <= 3_600_000;
    } catch (ConfigException e) {
      return false;
    }
  }

  /** Returns a duration in whole seconds if that is exact, or else in milliseconds. */
  public static String format(long millis) {
    return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
  }

  /** Returns a duration as people type it, such as {@code 200ms}, {@code 1.5s} or {@code 1m30s}. */
  public static String exact(long millis) {
    if (millis < 0) {
      return "-" + exact(-Math.max(millis, -Long.MAX_VALUE));
    }
    if (millis < 1_000) {
      return millis + "ms";
    }
    long hours = millis / 3_600_000;
    long minutes = millis / 60_000 % 60;
    BigDecimal seconds = BigDecimal.valueOf(millis % 60_000, 3).stripTrailingZeros();
    return (hours == 0 ? "" : hours + "h")
        + (minutes == 0 ? "" : minutes + "m")
        + (seconds.signum() == 0 ? "" : seconds.toPlainString() + "s");
  }

  /** Parses a duration into milliseconds. */
  public static long parseMillis(String text) throws ConfigException {
    Matcher matcher = FORM.matcher(text.strip());
    if (text.isBlank() || !matcher.matches()) {
      throw new ConfigException(
          "expected a duration such as 500ms, 10s or 2m; got \"" + text + "\"");
    }
    BigDecimal millis = BigDecimal.ZERO;
    for (int unit = 0; unit < UNIT_MILLIS.size(); unit++) {
      String number = matcher.group(unit + 1);
      if (number != null) {
        millis =
            millis.add(new BigDecimal(number).multiply(BigDecimal.valueOf(UNIT_MILLIS.get(unit))));
      }
    }
    try {
      return millis.longValueExact();
    } catch (ArithmeticException e) {
      throw new ConfigException("expected a duration in whole milliseconds; got \"" + text + "\"");
    }
  }

  /** Returns a duration for people, rounded up to whole seconds, such as {@code 9m57s}. */
  public static String readable(long millis) {
    long seconds = Math.ceilDiv(millis, 1_000L);
    return seconds == 0 ? "0s" : exact(seconds * 1_000);
  }
}
