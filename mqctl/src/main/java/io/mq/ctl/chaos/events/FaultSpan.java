package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultDetails;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A fault from its beginning to its end.
 *
 * @param toNanos {@link Long#MAX_VALUE} if it never ended
 * @param point the name of the point before which it struck, or empty
 */
public record FaultSpan(
    String kind,
    List<String> victims,
    long fromNanos,
    long toNanos,
    String point,
    FaultDetails details) {

  /** Returns the faults of a run by their beginnings, except those that touched nothing. */
  public static List<FaultSpan> all(Evidence evidence) {
    Map<Long, FaultSpan> spans = new LinkedHashMap<>();
    for (FaultInjected it : evidence.all(FaultInjected.class)) {
      spans.put(
          it.op(),
          new FaultSpan(
              it.name(), it.victims(), it.time(), Long.MAX_VALUE, it.point(), it.details()));
    }
    for (FaultOutcome end : evidence.all(FaultOutcome.class)) {
      if (end.hasActed()) {
        spans.computeIfPresent(
            end.op(), (_, span) -> span.until(end.ended().orElse(Long.MAX_VALUE)));
      } else {
        spans.remove(end.op());
      }
    }
    return List.copyOf(spans.values());
  }

  public FaultSpan until(long nanos) {
    return new FaultSpan(kind, victims, fromNanos, nanos, point, details);
  }

  public boolean has(Impact impact) {
    return FaultCatalog.has(kind, impact);
  }

  public boolean overlaps(long from, long to) {
    return fromNanos <= to && toNanos >= from;
  }

  /** Returns the name of its kind in the catalog; a schedule may have used an alias. */
  public String catalogName() {
    return FaultCatalog.find(kind).map(FaultKind::name).orElse(kind);
  }

  /** Returns true if both did the same to the same nodes. */
  private boolean isLike(FaultSpan other) {
    return kind.equals(other.kind) && victims.equals(other.victims) && point.equals(other.point);
  }

  /** Groups the faults that follow each other and are alike. */
  public static List<List<FaultSpan>> series(List<FaultSpan> faults) {
    List<List<FaultSpan>> series = new ArrayList<>();
    for (FaultSpan fault : faults) {
      if (series.isEmpty() || !series.getLast().getFirst().isLike(fault)) {
        series.add(new ArrayList<>());
      }
      series.getLast().add(fault);
    }
    return series;
  }

  /** Returns true if nothing happens at its end. */
  public boolean isOverAtOnce() {
    return List.of("transfer", "election").contains(catalogName())
        || (List.of("reset", "long-reset", "link-reset").contains(catalogName())
            && !point.isEmpty());
  }
}
