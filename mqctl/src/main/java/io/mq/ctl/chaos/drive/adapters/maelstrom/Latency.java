package io.mq.ctl.chaos.drive.adapters.maelstrom;

import java.util.Locale;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The time that messages of Maelstrom nodes take without any fault. Those of clients take none. */
public record Latency(long meanMillis, Distribution distribution) {

  /** The option of a run with the mean, such as {@code 100ms}. */
  public static final String MEAN = "latency";

  /** The option of a run with the distribution. */
  public static final String DISTRIBUTION = "latency-dist";

  /** How the delays vary around the mean. */
  public enum Distribution {
    CONSTANT,
    UNIFORM,
    EXPONENTIAL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the latency that the options of a run ask for. */
  public static Latency of(Map<String, String> options) {
    return new Latency(
        Long.parseLong(options.getOrDefault(MEAN, "0ms").replace("ms", "")),
        Distribution.valueOf(
            options.getOrDefault(DISTRIBUTION, "constant").toUpperCase(Locale.ROOT)));
  }

  long nextMillis(RandomGenerator random) {
    return switch (distribution) {
      case CONSTANT -> meanMillis;
      case UNIFORM -> random.nextLong(2 * meanMillis + 1);
      case EXPONENTIAL -> Math.round(meanMillis * random.nextExponential());
    };
  }
}
