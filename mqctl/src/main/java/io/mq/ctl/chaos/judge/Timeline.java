package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.RunEvents;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The nodes and leaders of a run, from its {@code events.jsonl}. Times are in nanoseconds since the
 * run began; {@link Long#MAX_VALUE} is the end of the run.
 *
 * @param leaders in the order of their beginnings
 */
public record Timeline(List<String> nodes, List<Leader> leaders) {

  /** A period in which a node led; begins at 0 or before if it already did before the run. */
  public record Leader(String node, long term, long fromNanos, long toNanos) {}

  /** Finds the leaders of a run; see {@code RunFolder.readEvents}. */
  static Timeline of(RunEvents events, List<FaultEvent> faults) {
    Set<String> nodes = new LinkedHashSet<>(events.nodes());
    List<Leader> leaders = new ArrayList<>();
    Map<String, Leader> current = new LinkedHashMap<>();
    List<NodeReport> reports = NodeReport.read(events, faults);
    for (NodeReport report : reports) {
      String node = report.node();
      nodes.add(node);
      Leader known = current.get(node);
      if (known != null && (!report.leads() || report.term() > known.term())) {
        leaders.add(new Leader(node, known.term(), known.fromNanos(), report.nanos()));
        current.remove(node);
      }
      if (report.leads()) {
        current.putIfAbsent(node, new Leader(node, report.term(), report.nanos(), Long.MAX_VALUE));
      }
    }
    leaders.addAll(current.values());
    leaders.sort(Comparator.comparingLong(Leader::fromNanos));
    return new Timeline(List.copyOf(nodes), leaders);
  }
}
