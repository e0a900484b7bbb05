package io.mq.node.main;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/**
 * What a node offers for monitoring.
 *
 * @param hasMetrics false if it has only the probes
 * @param maxTopics how many topics get series of their own
 * @param ownPort where it serves metrics and probes, besides the client port
 * @param hasPublicTopics whether that port names topics even if clients need credentials
 */
record MonitorOptions(
    boolean hasMetrics, int maxTopics, Optional<Address> ownPort, boolean hasPublicTopics) {

  static final MonitorOptions DEFAULT = new MonitorOptions(true, 100, Optional.empty(), false);

  static final int MAX_TOPICS = 10_000;

  private static final int MAX_PORT = 65_535;

  /**
   * An address to listen at.
   *
   * @param host empty for that of the node
   */
  record Address(Optional<String> host, int port) {}

  /** Parses {@code [HOST:]PORT}, with an IPv6 address in brackets. */
  static Address parseAddress(String text) {
    Matcher parts = Pattern.compile("(?:([^:]+|\\[.+]):)?([0-9]{1,5})").matcher(text);
    int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
    if (port < 1 || port > MAX_PORT) {
      throw new TypeConversionException(
          "expected PORT or HOST:PORT, with a port from 1 to " + MAX_PORT + "; got " + text);
    }
    return new Address(Optional.ofNullable(parts.group(1)), port);
  }

  /** Parses a value of {@link #maxTopics}. */
  static int parseMaxTopics(String text) {
    if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > MAX_TOPICS) {
      throw new TypeConversionException(
          "expected a number from 0 to " + MAX_TOPICS + "; got " + text);
    }
    return Integer.parseInt(text);
  }
}
