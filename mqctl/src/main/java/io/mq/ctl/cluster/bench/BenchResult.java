package io.mq.ctl.cluster.bench;

import java.util.Optional;
import org.HdrHistogram.Histogram;

/**
 * The result of a benchmark. Latencies are those of successful requests.
 *
 * @param seconds measured; shorter than planned if the topic ran empty
 * @param operations successful requests
 * @param messages in those requests
 * @param empty requests that found the topic empty
 * @param refused requests that did not take effect
 * @param unknown requests that may have taken effect
 * @param ranEmpty whether the run ended early because the topic was empty
 * @param rise of the messages per second, if they were still rising at the end
 * @param lastProblem why a request failed last; empty if none did
 */
public record BenchResult(
    BenchPlan plan,
    double seconds,
    long operations,
    long messages,
    long empty,
    long refused,
    long unknown,
    double operationsPerSecond,
    double messagesPerSecond,
    Latency latencyMicros,
    boolean ranEmpty,
    Optional<Trend.Rise> rise,
    String lastProblem) {

  /** Latencies; all 0 without successful requests. */
  public record Latency(long min, double mean, long p50, long p90, long p99, long p999, long max) {

    static Latency of(Histogram histogram) {
      if (histogram.getTotalCount() == 0) {
        return new Latency(0, 0, 0, 0, 0, 0, 0);
      }
      return new Latency(
          histogram.getMinValue(),
          rounded(histogram.getMean()),
          histogram.getValueAtPercentile(50),
          histogram.getValueAtPercentile(90),
          histogram.getValueAtPercentile(99),
          histogram.getValueAtPercentile(99.9),
          histogram.getMaxValue());
    }
  }

  static BenchResult of(
      BenchPlan plan,
      double seconds,
      Counts total,
      boolean ranEmpty,
      Optional<Trend.Rise> rise,
      String lastProblem) {
    return new BenchResult(
        plan,
        rounded(seconds),
        total.requests(),
        total.messages,
        total.empty,
        total.refused,
        total.unknown,
        rounded(total.requests() / seconds),
        rounded(total.messages / seconds),
        Latency.of(total.latencyMicros),
        ranEmpty,
        rise,
        lastProblem);
  }

  private static double rounded(double value) {
    return Math.round(value * 1_000) / 1_000.0;
  }
}
