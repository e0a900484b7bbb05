package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.events.LogEvents.CalmErrors;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine;
import io.mq.ctl.chaos.events.LoggedError;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Follows the logs of the services during a run, and records the errors that they never log without
 * faults. Logs have no common form of time, so a line has the time at which it was read.
 */
public final class LogWatch implements AutoCloseable {

  private static final long POLL_MILLIS = 200;

  /** Of each service in one poll. The lines of a flood beyond that are skipped. */
  private static final int MAX_LINES = 500;

  /** Of each service after one fault, and in the whole run. Further kinds are not recorded. */
  private static final int MAX_KINDS = 20;

  private static final int MAX_ERRORS = 2_000;

  /** The faults of the run so far. */
  public record Faults(int count, Set<NodeId> restarted) {}

  private record Period(NodeId node, int faults) {}

  private final Map<NodeId, NodeLog> logs;
  private final UsualErrors usual;
  private final boolean isUnharmed;
  private final Supplier<Faults> faults;
  private final Predicate<String> isSource;
  private final RunClock clock;
  private final EvidenceLog evidence;
  private final Map<NodeId, Long> offsets = new HashMap<>();
  private final Map<Period, Map<String, NewError>> errors = new LinkedHashMap<>();
  private final Set<String> calm = new TreeSet<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("logs").factory());

  /**
   * Begins at the present end of each log.
   *
   * @param isUnharmed whether no earlier run has injected a fault into this cluster
   * @param isSource see {@link LoggedError#shrunk}
   */
  public LogWatch(
      Map<NodeId, NodeLog> logs,
      UsualErrors usual,
      boolean isUnharmed,
      Supplier<Faults> faults,
      Predicate<String> isSource,
      RunClock clock,
      EvidenceLog evidence) {
    this.logs = logs;
    this.usual = usual;
    this.isUnharmed = isUnharmed;
    this.faults = faults;
    this.isSource = isSource;
    this.clock = clock;
    this.evidence = evidence;
    for (NodeId node : logs.keySet()) {
      if (isUnharmed) {
        read(node).forEach(error -> usual.add(error.kind(), true));
      } else {
        offsets.put(node, logs.get(node).size());
      }
    }
    var _ =
        timer.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Reads the new lines. Thread-safe. */
  public synchronized void poll() {
    for (NodeId node : logs.keySet()) {
      List<NewError> found = read(node);
      // Asked after the reading, so that no error of a fault can pass for a usual one.
      Faults now = faults.get();
      for (NewError error : found) {
        if (now.count() == 0 && isUnharmed && calm.size() < MAX_ERRORS) {
          usual.add(error.kind(), false);
          calm.add(error.kind());
        } else if (now.count() > 0 && !usual.has(error.kind(), now.restarted().contains(node))) {
          add(new Period(node, now.count()), error);
        }
      }
    }
  }

  private void add(Period period, NewError error) {
    Map<String, NewError> own = errors.computeIfAbsent(period, _ -> new LinkedHashMap<>());
    if (own.containsKey(error.kind())
        || (own.size() < MAX_KINDS
            && errors.values().stream().mapToInt(Map::size).sum() < MAX_ERRORS)) {
      own.merge(error.kind(), error, NewError::plus);
    }
  }

  private List<NewError> read(NodeId node) {
    NodeLog.Lines next = logs.get(node).linesFrom(offsets.getOrDefault(node, 0L));
    offsets.put(node, next.end());
    List<String> lines = next.text().lines().limit(MAX_LINES).map(LogLine::plain).toList();
    long nanos = clock.nanos();
    List<NewError> found = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      LogLine.Severity severity = LogLine.severity(line);
      if (severity != LogLine.Severity.NONE) {
        found.add(
            new NewError(
                nanos,
                nanos,
                node.toString(),
                node + " " + LogLine.kind(line),
                severity,
                line.strip(),
                LogLine.place(lines, i, isSource),
                1));
      }
    }
    return found;
  }

  /** Adds the errors to the evidence. */
  @Override
  public void close() {
    timer.close();
    poll();
    errors.values().forEach(own -> own.values().forEach(evidence::add));
    if (!calm.isEmpty()) {
      evidence.add(new CalmErrors(clock.nanos(), List.copyOf(calm)));
    }
  }
}
