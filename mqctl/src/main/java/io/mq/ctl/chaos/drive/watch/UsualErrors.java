package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.events.LogEvents.CalmErrors;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine;
import io.mq.ctl.chaos.events.LoggedError;
import io.mq.ctl.chaos.events.TimedLine;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Knows the kinds of errors that services log without any fault, and records the others. Equal
 * clusters may share one. When it is full, further kinds count as new. Thread-safe.
 */
public final class UsualErrors {

  private static final int MAX_KINDS = 2_000;

  /** Of each service after one fault. There is room for one more that has ended a thread. */
  private static final int MAX_NEW_KINDS = 20;

  /** When a fault began, and the nodes that it has restarted. */
  public record Fault(long nanos, List<String> restarted) {}

  private final Set<String> kinds = new HashSet<>();

  /** What a service logs while it waits for the others to start is usual only at a start. */
  private final Set<String> ofStart = new HashSet<>();

  /** Takes the log of a node that no fault has met since its start. */
  public synchronized void addStart(NodeId node, NodeLog log) {
    List<TimedLine> lines =
        log.linesFrom(0)
            .text()
            .lines()
            .map(it -> new TimedLine(0, node.toString(), LogLine.printable(it)))
            .toList();
    LoggedError.all(lines).forEach(it -> add(ofStart, it.asEvidence(_ -> false).kind()));
  }

  private void add(Set<String> set, String kind) {
    if (kinds.size() + ofStart.size() < MAX_KINDS) {
      set.add(kind);
    }
  }

  /**
   * Records the errors in the logs of a finished run.
   *
   * @param isUnharmed whether no earlier run has injected a fault into this cluster
   * @param isSource see {@link LoggedError#shrunk}
   */
  public synchronized void record(
      Collection<List<TimedLine>> logs,
      List<Fault> faults,
      boolean isUnharmed,
      Predicate<String> isSource,
      EvidenceLog evidence) {
    Set<String> calm = new TreeSet<>();
    for (List<TimedLine> log : logs) {
      Map<Integer, Map<String, NewError>> byFault = new LinkedHashMap<>();
      for (LoggedError logged : LoggedError.all(log)) {
        NewError error = logged.asEvidence(isSource);
        List<Fault> earlier = faults.stream().filter(it -> it.nanos() <= error.time()).toList();
        boolean wasRestarted =
            earlier.stream().anyMatch(it -> it.restarted().contains(error.node()));
        if (earlier.isEmpty()) {
          if (isUnharmed && calm.size() < MAX_KINDS && calm.add(error.kind())) {
            add(kinds, error.kind());
          }
        } else if (!kinds.contains(error.kind())
            && !(wasRestarted && ofStart.contains(error.kind()))) {
          Map<String, NewError> own =
              byFault.computeIfAbsent(earlier.size(), _ -> new LinkedHashMap<>());
          int limit =
              error.severity() == LogLine.Severity.UNCAUGHT ? MAX_NEW_KINDS + 1 : MAX_NEW_KINDS;
          if (own.size() < limit || own.containsKey(error.kind())) {
            own.merge(error.kind(), error, NewError::plus);
          }
        }
      }
      byFault.values().forEach(own -> own.values().forEach(evidence::add));
    }
    if (!calm.isEmpty()) {
      evidence.add(new CalmErrors(0, List.copyOf(calm)));
    }
  }
}
