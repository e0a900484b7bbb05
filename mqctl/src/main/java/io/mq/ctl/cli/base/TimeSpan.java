package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.config.Durations;
import io.mq.shared.config.ConfigException;
import picocli.CommandLine.TypeConversionException;

/**
 * The value of an option such as {@code --timeout 10s}.
 *
 * @param text as the user typed it, for messages
 */
public record TimeSpan(String text, long millis) {

  public static TimeSpan parse(String text) {
    try {
      return new TimeSpan(text, Durations.parseMillis(text));
    } catch (ConfigException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  @Override
  public String toString() {
    return text;
  }
}
