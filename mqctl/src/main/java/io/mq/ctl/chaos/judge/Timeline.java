package io.mq.ctl.chaos.judge;

import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The nodes and leaders of a run, from its {@code events.jsonl}. Times are in nanoseconds since the
 * run began; {@link Long#MAX_VALUE} is the end of the run.
 *
 * @param leaders in the order of their beginnings
 * @param staleLeader a leader that never stepped down, although it could hear of its successor
 */
public record Timeline(List<String> nodes, List<Leader> leaders, Optional<Leader> staleLeader) {

  /** Time to hear of a successor, which counts only while no fault is active. */
  private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Creates a timeline without a stale leader. */
  Timeline(List<String> nodes, List<Leader> leaders) {
    this(nodes, leaders, Optional.empty());
  }

  /** A period in which a node led; begins at 0 or before if it already did before the run. */
  public record Leader(String node, long term, long fromNanos, long toNanos) {

    /** Returns a text such as {@code n3 led term 5 from 1200.00 ms}. */
    String describe() {
      return node
          + " led"
          + (term > 0 ? " term " + term : "")
          + (fromNanos <= 0 ? " from the start" : " from " + Operation.millis(fromNanos))
          + (toNanos == Long.MAX_VALUE ? "" : " to " + Operation.millis(toNanos));
    }
  }

  /** Finds the leaders of a run; see {@code RunFolder.readEvents}. */
  static Timeline of(List<JsonObject> events, List<FaultEvent> faults) throws IOException {
    Set<String> nodes = new LinkedHashSet<>();
    if (!events.isEmpty()) {
      nodes.addAll(events.getFirst().texts("nodes"));
    }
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
    // In a system without a leader, all nodes say that they lead.
    boolean hasFollowers =
        reports.stream()
            .anyMatch(report -> !report.role().isEmpty() && !report.role().equals("leader"));
    // In one with shards, several nodes lead from the start, and none succeeds another.
    boolean hasShards =
        leaders.stream().filter(each -> each.fromNanos() <= 0).map(Leader::node).distinct().count()
            > 1;
    return new Timeline(
        List.copyOf(nodes),
        leaders,
        leaders.stream()
            .filter(old -> hasFollowers && !hasShards && isStale(old, leaders, reports, faults))
            .findFirst());
  }

  /** Returns true if a node went on answering as leader, undisturbed, beside a later leader. */
  private static boolean isStale(
      Leader old, List<Leader> leaders, List<NodeReport> reports, List<FaultEvent> faults) {
    List<Leader> successors =
        leaders.stream()
            .filter(
                next ->
                    !next.node().equals(old.node())
                        && next.fromNanos() > old.fromNanos()
                        && next.term() >= old.term())
            .toList();
    long staleNanos = 0;
    long lastNanos = Long.MAX_VALUE;
    for (NodeReport report : reports) {
      if (!report.node().equals(old.node()) || report.nanos() < old.fromNanos()) {
        continue;
      }
      if (report.nanos() >= old.toNanos()) {
        // It has stepped down, unless its process has ended or it leads a later term.
        return staleNanos > STALE_NANOS
            && (report.isDown() || report.role().isEmpty() || report.leads());
      }
      boolean counts =
          !report.isDisturbed()
              && successors.stream()
                  .anyMatch(
                      next -> next.fromNanos() <= report.nanos() && report.nanos() < next.toNanos())
              && !isFaultActive(faults, report.nanos());
      staleNanos += counts ? report.nanos() - Math.min(lastNanos, report.nanos()) : 0;
      lastNanos = counts ? report.nanos() : Long.MAX_VALUE;
    }
    return staleNanos > STALE_NANOS;
  }

  /** Each fault has one event when it begins and one when it ends. */
  private static boolean isFaultActive(List<FaultEvent> faults, long nanos) {
    Set<Long> active = new HashSet<>();
    for (FaultEvent fault : faults) {
      if (fault.timeNanos() <= nanos && !active.add(fault.op())) {
        active.remove(fault.op());
      }
    }
    return !active.isEmpty();
  }

  /** Returns the leaders of the first term that had several, or an empty list. */
  List<Leader> rivals() {
    return leaders.stream()
        .filter(one -> one.term() > 0)
        .map(one -> leaders.stream().filter(other -> other.term() == one.term()).toList())
        .filter(all -> all.stream().map(Leader::node).distinct().count() > 1)
        .findFirst()
        .orElse(List.of());
  }

  /** Returns the nodes that led just before a moment, unless all nodes are equal. */
  List<String> leadingBefore(long nanos) {
    List<String> leading =
        leaders.stream()
            .filter(each -> each.fromNanos() < nanos && each.toNanos() >= nanos)
            .map(Leader::node)
            .toList();
    return leading.containsAll(nodes) ? List.of() : leading;
  }

  /** Returns the leaders in a period. */
  List<Leader> leadersDuring(long fromNanos, long toNanos) {
    return leaders.stream()
        .filter(each -> each.fromNanos() <= toNanos && each.toNanos() >= fromNanos)
        .toList();
  }
}
