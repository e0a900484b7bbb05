package io.mq.ctl.chaos.story;

import io.mq.ctl.chaos.evidence.Cued;
import io.mq.ctl.chaos.evidence.FaultOutcome;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A fault from its beginning to its end.
 *
 * @param toNanos {@link Long#MAX_VALUE} if it never ended
 * @param point the name of the point before which it struck, or empty
 * @param detail what the history says that it did, such as {@code delay 40 ms}
 */
public record FaultSpan(
    String kind, List<String> victims, long fromNanos, long toNanos, String point, String detail) {

  /** Returns this fault with its point, if it is one of those that had a cue. */
  public FaultSpan withPoint(List<Cued.FaultBegun> cued) {
    return cued.stream()
        .filter(begun -> begun.time() == fromNanos)
        .findFirst()
        .map(begun -> new FaultSpan(kind, victims, fromNanos, toNanos, begun.point(), detail))
        .orElse(this);
  }

  /** Returns the faults of a history by their beginnings, except those that touched nothing. */
  public static List<FaultSpan> of(List<FaultEvent> events, List<FaultOutcome> results) {
    Map<Long, FaultSpan> spans = new LinkedHashMap<>();
    for (FaultEvent event : events) {
      List<String> victims = event.node() == null ? List.of() : List.of(event.node().split(" "));
      spans.merge(
          event.op(),
          new FaultSpan(
              event.action(),
              victims,
              event.timeNanos(),
              Long.MAX_VALUE,
              "",
              Objects.requireNonNullElse(event.detail(), "")),
          (begun, end) ->
              new FaultSpan(
                  begun.kind(),
                  begun.victims(),
                  begun.fromNanos(),
                  end.fromNanos(),
                  "",
                  begun.detail()));
    }
    results.stream().filter(result -> !result.hasActed()).forEach(idle -> spans.remove(idle.op()));
    return List.copyOf(spans.values());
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
