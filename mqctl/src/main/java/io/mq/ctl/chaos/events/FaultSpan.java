package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultDetails;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import java.util.ArrayList;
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

  public static FaultSpan begun(FaultEvent event, FaultInjected fault) {
    List<String> victims = event.node() == null ? List.of() : List.of(event.node().split(" "));
    return new FaultSpan(
        event.action(), victims, event.timeNanos(), Long.MAX_VALUE, fault.point(), fault.details());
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

  /**
   * Leaves out each fault that only extends another one to the links of the clients. A search cuts
   * a node off with two such faults, which people see as one.
   */
  public static List<FaultSpan> withoutTwins(List<FaultSpan> faults) {
    Map<String, String> twins =
        Map.of("client-cut", "isolate", "client-delay", "delay", "lost-reply", "reset");
    return faults.stream()
        .filter(twin ->
            !twins.containsKey(twin.kind)
                || faults.stream()
                    .noneMatch(it ->
                        it.kind.equals(twins.get(twin.kind))
                            && it.victims.equals(twin.victims)
                            && it.overlaps(twin.fromNanos, twin.toNanos)))
        .toList();
  }

  /** Groups the faults that follow each other and are alike. */
  public static List<List<FaultSpan>> series(List<FaultSpan> faults) {
    List<List<FaultSpan>> series = new ArrayList<>();
    for (FaultSpan fault : withoutTwins(faults)) {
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
        || (catalogName().equals("reset") && !point.isEmpty());
  }
}
