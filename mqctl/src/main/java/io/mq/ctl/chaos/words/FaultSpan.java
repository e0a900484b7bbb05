package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultInjected;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultDetails;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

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
  public static List<FaultSpan> of(
      List<FaultEvent> events, List<FaultOutcome> results, Evidence evidence) {
    Map<Long, FaultInjected> recorded = new HashMap<>();
    evidence.all(FaultInjected.class).forEach(it -> recorded.put(it.time(), it));
    List<Cued.FaultBegun> cued = evidence.all(Cued.FaultBegun.class);
    Function<FaultEvent, FaultInjected> begin =
        event ->
            Optional.ofNullable(recorded.get(event.timeNanos()))
                .orElseGet(() -> OldFaultWords.read(event, cued));
    Map<Long, FaultSpan> spans = new LinkedHashMap<>();
    for (FaultEvent event : events) {
      spans.compute(
          event.op(),
          (_, begun) ->
              begun == null ? begun(event, begin.apply(event)) : begun.until(event.timeNanos()));
    }
    results.stream().filter(result -> !result.hasActed()).forEach(idle -> spans.remove(idle.op()));
    return List.copyOf(spans.values());
  }

  /** Does the same for a history without the folder of its run. */
  public static List<FaultSpan> of(List<FaultEvent> events) {
    return of(events, List.of(), Evidence.NONE);
  }

  private static FaultSpan begun(FaultEvent event, FaultInjected fault) {
    List<String> victims = event.node() == null ? List.of() : List.of(event.node().split(" "));
    return new FaultSpan(
        event.action(), victims, event.timeNanos(), Long.MAX_VALUE, fault.point(), fault.details());
  }

  private FaultSpan until(long nanos) {
    return new FaultSpan(kind, victims, fromNanos, nanos, point, details);
  }

  public boolean has(Impact impact) {
    return FaultCatalog.has(kind, impact);
  }

  public boolean overlaps(long from, long to) {
    return fromNanos <= to && toNanos >= from;
  }

  /** Returns a text such as {@code kill of n1 n2}. */
  private String name() {
    return has(Impact.CLIENTS) || victims.isEmpty()
        ? kind
        : kind
            + " of "
            + String.join(" ", victims)
            + (point.isEmpty() ? "" : " before \"" + point + '"');
  }

  /** Returns a text such as {@code kill of n1 n2 at 7012.00 ms}. */
  public String describe() {
    return name() + " at " + Operation.millis(fromNanos);
  }

  /** Returns the name of its kind in the catalog; a schedule may have used an alias. */
  String catalogName() {
    return FaultCatalog.find(kind).map(FaultKind::name).orElse(kind);
  }

  /** Returns true if both did the same to the same nodes. */
  public boolean isLike(FaultSpan other) {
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
        .filter(
            twin ->
                !twins.containsKey(twin.kind)
                    || faults.stream()
                        .noneMatch(
                            it ->
                                it.kind.equals(twins.get(twin.kind))
                                    && it.victims.equals(twin.victims)
                                    && it.overlaps(twin.fromNanos, twin.toNanos)))
        .toList();
  }
}
