package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.fault.FaultSpec;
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

  /** Returns this time, or rejects it if no fault can last so long. */
  public TimeSpan ofFault() {
    if (millis < 1 || millis > FaultSpec.MAX_LEASE_MILLIS) {
      throw ClusterException.usage("--for must be 1ms to 168h; got " + text + ".");
    }
    return this;
  }

  @Override
  public String toString() {
    return text;
  }
}
