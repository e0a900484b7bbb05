package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.DiskEvents;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.os.disk.DiskRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The last calls on files that the supervisor of a node saw before a fault, or a failed one. */
public record FaultTrail(FaultSpan fault, String node, DiskRecord.Trail trail) {
  /** The times of a supervisor are whole milliseconds of another clock. */
  private static final long ROUNDING_NANOS = 5_000_000;

  /**
   * Returns the trails that belong to a violation, in their order: that of the last fault before it
   * that struck at a point or failed a call, and that of the last fault of all. Neither need be the
   * cause.
   */
  public static List<FaultTrail> of(RunVerdict verdict) {
    List<DiskEvents.LastCalls> seen = verdict.facts().evidence().all(DiskEvents.LastCalls.class);
    List<FaultTrail> all =
        verdict.earlierFaults().stream().flatMap(fault -> of(fault, seen).stream()).toList();
    return Stream.concat(
            all.reversed().stream().filter(it -> !it.trail().isOfEnd()).limit(1),
            all.reversed().stream().limit(1))
        .distinct()
        .toList();
  }

  /** A trap springs about when its fault begins, and any other trail ends while the fault lasts. */
  private static Optional<FaultTrail> of(FaultSpan fault, List<DiskEvents.LastCalls> seen) {
    return seen.stream()
        .filter(it -> fault.victims().contains(it.node()))
        .filter(it -> it.trail().point().equals(fault.point()))
        .filter(it ->
            !fault.point().isEmpty()
                || fault.overlaps(it.time() - ROUNDING_NANOS, it.time() + ROUNDING_NANOS))
        .min(
            // A full disk may end one victim before it fails a write of another.
            Comparator.comparing((DiskEvents.LastCalls it) -> it.trail().isOfEnd())
                .thenComparingLong(it -> Math.abs(it.time() - fault.fromNanos())))
        .map(it -> new FaultTrail(fault, it.node(), it.trail()));
  }
}
