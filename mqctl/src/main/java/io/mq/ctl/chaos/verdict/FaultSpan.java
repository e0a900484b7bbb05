package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.evidence.Cued;
import io.mq.ctl.chaos.evidence.FaultOutcome;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A fault from its beginning to its end.
 *
 * @param toNanos {@link Long#MAX_VALUE} if it never ended
 * @param point the name of the point before which it struck, or empty
 */
record FaultSpan(String kind, List<String> victims, long fromNanos, long toNanos, String point) {

  FaultSpan(String kind, List<String> victims, long fromNanos, long toNanos) {
    this(kind, victims, fromNanos, toNanos, "");
  }

  /** Returns this fault with its point, if it is one of those that had a cue. */
  FaultSpan withPoint(List<Cued.FaultBegun> cued) {
    return cued.stream()
        .filter(begun -> begun.time() == fromNanos)
        .findFirst()
        .map(begun -> new FaultSpan(kind, victims, fromNanos, toNanos, begun.point()))
        .orElse(this);
  }

  /** Returns the faults of a history by their beginnings, except those that touched nothing. */
  static List<FaultSpan> of(List<FaultEvent> events, List<FaultOutcome> results) {
    Map<Long, FaultSpan> spans = new LinkedHashMap<>();
    for (FaultEvent event : events) {
      List<String> victims = event.node() == null ? List.of() : List.of(event.node().split(" "));
      spans.merge(
          event.op(),
          new FaultSpan(event.action(), victims, event.timeNanos(), Long.MAX_VALUE),
          (begun, end) ->
              new FaultSpan(begun.kind(), begun.victims(), begun.fromNanos(), end.fromNanos()));
    }
    results.stream().filter(result -> !result.hasActed()).forEach(idle -> spans.remove(idle.op()));
    return List.copyOf(spans.values());
  }

  boolean has(Impact impact) {
    return FaultCatalog.has(kind, impact);
  }

  boolean overlaps(long from, long to) {
    return fromNanos <= to && toNanos >= from;
  }

  /** Returns a text such as {@code kill of n1 n2}. */
  String name() {
    return has(Impact.CLIENTS) || victims.isEmpty()
        ? kind
        : kind
            + " of "
            + String.join(" ", victims)
            + (point.isEmpty() ? "" : " before \"" + point + '"');
  }

  /** Returns a text such as {@code kill of n1 n2 at 7012.00 ms}. */
  String describe() {
    return name() + " at " + Operation.millis(fromNanos);
  }
}
