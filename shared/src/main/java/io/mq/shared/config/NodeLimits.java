package io.mq.shared.config;

import java.util.List;

/**
 * Limits on client requests.
 *
 * @param maxBodyBytes the largest request body, 1 byte to 8 MiB
 * @param maxInFlightRequests requests in flight; more are rejected
 * @param requestTimeoutMillis how long a request may wait for its outcome
 */
public record NodeLimits(int maxBodyBytes, int maxInFlightRequests, int requestTimeoutMillis) {

  /** The largest {@code maxBodyBytes}, so that a body fits into one message between nodes. */
  public static final int MAX_BODY_BYTES = 8 << 20;

  /** 1 MiB, 1024 requests, 10 s. */
  public static final NodeLimits DEFAULT = new NodeLimits(1 << 20, 1024, 10_000);

  static NodeLimits read(ConfigValue limits) throws ConfigException {
    limits.requireOnly(List.of("maxBodyBytes", "maxInFlightRequests", "requestTimeoutMillis"));
    return new NodeLimits(
        limits.number("maxBodyBytes", 1, MAX_BODY_BYTES, DEFAULT.maxBodyBytes),
        limits.number("maxInFlightRequests", 1, 1_000_000, DEFAULT.maxInFlightRequests),
        limits.number("requestTimeoutMillis", 1, 600_000, DEFAULT.requestTimeoutMillis));
  }
}
