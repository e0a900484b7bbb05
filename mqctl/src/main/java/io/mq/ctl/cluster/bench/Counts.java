package io.mq.ctl.cluster.bench;

import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import org.HdrHistogram.Histogram;

/** Counts requests by outcome. For one thread. */
final class Counts {

  /** One hour; longer requests count as one hour. */
  private static final long MAX_MICROS = 3_600_000_000L;

  /** The latencies of successful requests. */
  final Histogram latencyMicros = new Histogram(1, MAX_MICROS, 3);

  long messages;
  long empty;
  long refused;
  long unknown;

  void add(Outcome<Integer> outcome, long nanos) {
    switch (outcome) {
      case Outcome.Done<Integer>(Integer number) -> {
        messages += number;
        latencyMicros.recordValue(Math.clamp(nanos / 1_000, 1, MAX_MICROS));
      }
      case Outcome.Refused<Integer> refusal -> {
        if (refusal.code() == ErrorCode.QUEUE_EMPTY) {
          empty++;
        } else {
          refused++;
        }
      }
      case Outcome.Unknown<Integer> _ -> unknown++;
    }
  }

  void add(Counts other) {
    latencyMicros.add(other.latencyMicros);
    messages += other.messages;
    empty += other.empty;
    refused += other.refused;
    unknown += other.unknown;
  }

  long requests() {
    return latencyMicros.getTotalCount();
  }
}
