package io.mq.ctl.cluster.bench;

import java.time.Duration;
import java.util.Locale;

/**
 * The settings of a benchmark.
 *
 * @param clients number of concurrent clients; each sends one request at a time
 * @param warmup not measured; may be zero
 * @param sizeBytes size of each message
 * @param batch messages per request
 */
public record BenchPlan(
    Operation operation,
    String topic,
    int clients,
    Duration warmup,
    Duration duration,
    int sizeBytes,
    int batch) {

  /** The operation to measure. */
  public enum Operation {
    PUT(1_000),
    GET(256);

    private final int maxBatch;

    Operation(int maxBatch) {
      this.maxBatch = maxBatch;
    }

    /** Returns the most messages that one request can carry. */
    public int maxBatch() {
      return maxBatch;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException if a value is out of range
   */
  public BenchPlan {
    require(clients >= 1, "the number of clients must be at least 1", clients);
    require(sizeBytes >= 1, "the message size must be at least 1", sizeBytes);
    require(
        batch >= 1 && batch <= operation.maxBatch(),
        "the batch size of a " + operation + " must be 1 to " + operation.maxBatch(),
        batch);
    require(!warmup.isNegative(), "the warm-up must not be negative", warmup);
    require(duration.isPositive(), "the duration must be positive", duration);
  }

  private static void require(boolean valid, String rule, Object value) {
    if (!valid) {
      throw new IllegalArgumentException(rule + "; got " + value);
    }
  }
}
