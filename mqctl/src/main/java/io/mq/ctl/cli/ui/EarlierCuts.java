package io.mq.ctl.cli.ui;

import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Dates the network faults that were injected before the page was opened. */
final class EarlierCuts {

  /** One command reaches all nodes within this time. */
  private static final Duration TOGETHER = Duration.ofSeconds(1);

  private record Placed(NodeId node, FaultView fault) {}

  private EarlierCuts() {}

  /**
   * Returns each moment at which some of the active faults began, with all that had begun by then.
   * The time is that of the node's event, because a lease may have been renewed since. A fault
   * without such an event is left out.
   */
  static NavigableMap<Instant, Map<NodeId, List<FaultView>>> of(
      Map<NodeId, List<FaultView>> active, List<NodeEvent> events) {
    TreeMap<Instant, List<Placed>> starts = new TreeMap<>();
    active.forEach(
        (node, faults) ->
            faults.stream()
                .filter(fault -> fault.spec().effect() instanceof NetworkEffect)
                .forEach(
                    fault ->
                        start(node, fault, events)
                            .map(at -> starts.computeIfAbsent(at, _ -> new ArrayList<>()))
                            .ifPresent(begun -> begun.add(new Placed(node, fault)))));
    NavigableMap<Instant, Map<NodeId, List<FaultView>>> moments = new TreeMap<>();
    Map<NodeId, List<FaultView>> sum = new TreeMap<>();
    Instant first = null;
    for (Map.Entry<Instant, List<Placed>> start : starts.entrySet()) {
      Instant before = starts.lowerKey(start.getKey());
      if (before == null || start.getKey().isAfter(before.plus(TOGETHER))) {
        first = start.getKey();
      }
      for (Placed placed : start.getValue()) {
        List<FaultView> own = new ArrayList<>(sum.getOrDefault(placed.node(), List.of()));
        own.add(placed.fault());
        sum.put(placed.node(), own);
      }
      moments.put(first, Map.copyOf(sum));
    }
    return moments;
  }

  /** Takes the last event, because a sidecar keeps those of faults with the same id. */
  private static Optional<Instant> start(NodeId node, FaultView fault, List<NodeEvent> events) {
    return events.reversed().stream()
        .filter(event -> event.node().equals(node.toString()) && event.type().equals("fault"))
        .filter(event -> event.text().startsWith("fault " + fault.id() + " on:"))
        .findFirst()
        .map(event -> Instant.parse(event.at()));
  }
}
