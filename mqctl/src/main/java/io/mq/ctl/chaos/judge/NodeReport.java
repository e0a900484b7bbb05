package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Left;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What was known about a node from a moment on.
 *
 * @param hasLeft whether it is no longer a member. It counts as down then
 * @param role such as {@code pre-candidate}; empty if unknown
 * @param leader the leader that the node follows; empty if unknown
 */
public record NodeReport(
    long nanos,
    String node,
    Condition condition,
    boolean hasLeft,
    String role,
    long term,
    String leader) {

  /** Polls may return so late what a node said before it stopped. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Returns the reports of all nodes by time. */
  public static List<NodeReport> read(RunEvents events, List<FaultEvent> faults) {
    List<TimedEvent> sorted =
        events.all().stream()
            .filter(it -> tellsState(it.event()))
            .sorted(Comparator.comparingLong(TimedEvent::nanos))
            .toList();
    boolean tellsLeaders =
        sorted.stream()
            .anyMatch(it -> it.event() instanceof RoleChanged role && role.leader().isPresent());
    Map<Long, String> leaders = new HashMap<>();
    Map<String, NodeReport> last = new HashMap<>();
    List<NodeReport> reports = new ArrayList<>();
    for (TimedEvent event : sorted) {
      String node = event.event().subject().orElseThrow().toString();
      NodeReport before =
          last.getOrDefault(node, new NodeReport(0, node, Condition.UP, false, "", 0, ""));
      boolean isNewProcess = before.isDown() || before.wasRestarted(event.nanos(), faults);
      NodeReport next = (isNewProcess ? before.withoutRole() : before).with(event);
      if (!last.containsKey(node) && events.nodes().contains(node)) {
        next = next.at(Math.min(0, next.nanos())); // The first poll is a little later.
      }
      if (next.leads()) {
        leaders.put(next.term(), node);
      } else if (!tellsLeaders && next.role().equals("follower")) {
        next = next.following(leaders.getOrDefault(next.term(), ""));
      }
      if (next.hasStopped() && !before.hasStopped()) {
        next = next.since(before.nanos(), faults);
        long stop = next.nanos();
        reports.removeIf(report -> report.node().equals(node) && report.nanos() >= stop);
      }
      last.put(node, next);
      reports.add(next);
    }
    reports.sort(Comparator.comparingLong(NodeReport::nanos));
    return reports;
  }

  private static boolean tellsState(ClusterEvent event) {
    return event instanceof RoleChanged || event instanceof Polled || event instanceof Left;
  }

  private NodeReport with(TimedEvent timed) {
    long time = timed.nanos();
    return switch (timed.event()) {
      case RoleChanged it ->
          new NodeReport(time, node, Condition.UP, false, word(it.role()), it.term(), "")
              .following(it.leader().map(NodeId::toString).orElse(""));
      case Polled(NodeStatus it, _) ->
          new NodeReport(
              time,
              node,
              it.condition(),
              false,
              it.state().map(state -> word(state.role())).orElse(role),
              it.state().map(NodeStatus.State::term).orElse(term),
              leader);
      case Left _ -> new NodeReport(time, node, Condition.DOWN, true, role, term, leader);
      default -> this;
    };
  }

  private static String word(String role) {
    return role.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** A quick restart may fall between two polls, so that the node is never seen down. */
  private boolean wasRestarted(long untilNanos, List<FaultEvent> faults) {
    return faults.stream()
        .filter(fault -> fault.timeNanos() > nanos && fault.timeNanos() <= untilNanos)
        .filter(this::affects)
        .anyMatch(fault ->
            FaultCatalog.has(fault.action(), Impact.RESTARTS, Impact.RESTARTS_OTHER_PROGRAMS));
  }

  private boolean affects(FaultEvent fault) {
    return fault.node() != null && List.of(fault.node().split(" ")).contains(node);
  }

  private NodeReport withoutRole() {
    return new NodeReport(nanos, node, condition, hasLeft, "", term, "");
  }

  private NodeReport at(long time) {
    return new NodeReport(time, node, condition, hasLeft, role, term, leader);
  }

  private NodeReport following(String other) {
    return new NodeReport(nanos, node, condition, hasLeft, role, term, other);
  }

  /** Returns the same from the beginning of the fault that stopped the node, if one did. */
  private NodeReport since(long lastNanos, List<FaultEvent> faults) {
    return at(
        faults.stream()
            .filter(this::affects)
            .mapToLong(FaultEvent::timeNanos)
            .filter(time -> time <= nanos && time > lastNanos - POLL_NANOS)
            .min()
            .orElse(nanos));
  }

  /** Returns what a poll would have found at this moment, had it known as much. */
  public TimedEvent asEvent() {
    NodeId id = NodeId.parseFromZero(node).orElseThrow();
    NodeStatus status =
        new NodeStatus(id, condition, Optional.of(new NodeStatus.State(role, term)));
    return new TimedEvent(
        nanos, hasLeft ? new Left(id) : new Polled(status, NodeId.parseFromZero(leader)));
  }

  /** Returns true if the node led. */
  public boolean leads() {
    return role.equals("leader") && !isDown();
  }

  /** Returns true if the node did not run. */
  public boolean isDown() {
    return condition == Condition.DOWN;
  }

  private boolean hasStopped() {
    return isDown() || condition == Condition.PAUSED;
  }
}
