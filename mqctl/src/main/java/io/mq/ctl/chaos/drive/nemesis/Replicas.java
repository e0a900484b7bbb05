package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.drive.load.Service;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.shared.id.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Tells whether a replica has stayed behind after the faults, although the system as a whole
 * serves. It asks of a node only what that node was seen to do before. Thread-safe.
 */
public final class Replicas {

  /**
   * Some programs count from their start, and so never reach the leader's number. It is enough that
   * theirs keeps rising.
   */
  private static final int ENOUGH_RISES = 3;

  private final Map<NodeId, Long> applied = new HashMap<>();
  private final Set<NodeId> keptUp = new HashSet<>();
  private final Map<NodeId, Integer> rises = new HashMap<>();

  private List<NodeId> firstLeaders = List.of();
  private long firstSeenNanos = Long.MAX_VALUE;
  private long lastSeenNanos;
  private boolean haveChanged;

  /** What the leader had applied when the wait began; negative before that. */
  private long goal = -1;

  /** Takes a status at any time of the run. */
  public synchronized void see(SystemStatus status, long nanos) {
    List<NodeId> leaders =
        status.nodes().stream().filter(NodeStatus::claimsToLead).map(NodeStatus::id).toList();
    if (firstLeaders.isEmpty() && !leaders.isEmpty()) {
      firstLeaders = leaders;
      firstSeenNanos = nanos;
    }
    haveChanged |= !firstLeaders.containsAll(leaders);
    lastSeenNanos = haveChanged ? lastSeenNanos : nanos;
    see(status);
  }

  /**
   * Returns the kinds of request that a node has to serve again: those that it has served before
   * the faults, unless only nodes in another role than its present one were seen to serve them.
   *
   * @param faultNanos when the first fault began
   */
  public synchronized Set<String> duties(
      NodeId node, SystemStatus status, Service service, long faultNanos) {
    // Only while the first leader was certainly in office is the role of each node known.
    long to = haveChanged ? Math.min(faultNanos, lastSeenNanos) : faultNanos;
    boolean hasRoles = firstLeaders.size() == 1;
    Function<NodeId, Set<String>> served =
        it -> service.servedBetween(it.toString(), hasRoles ? firstSeenNanos : 0, to);
    List<NodeId> all = status.nodes().stream().map(NodeStatus::id).toList();
    Set<String> kinds = served.apply(node);
    if (hasRoles) {
      boolean leads =
          status.nodes().stream().anyMatch(it -> it.id().equals(node) && it.claimsToLead());
      kinds.retainAll(
          all.stream()
              .filter(it -> firstLeaders.contains(it) == leads)
              .flatMap(it -> served.apply(it).stream())
              .toList());
    } else {
      // There may be a primary that mqctl cannot see, so all nodes must have served a kind.
      all.forEach(it -> kinds.retainAll(served.apply(it)));
    }
    return kinds;
  }

  private void see(SystemStatus status) {
    long ofLeader = status.leader().map(NodeStatus::applied).orElse(-1L);
    for (NodeStatus node : status.nodes()) {
      long now = node.applied();
      Long before = now < 0 ? null : applied.put(node.id(), now);
      boolean hasRisen = before != null && now > before;
      // The number of a leader may be one that only leaders keep.
      if (!node.claimsToLead() && (hasRisen || (now > 0 && now == ofLeader))) {
        keptUp.add(node.id());
      }
      if (hasRisen && goal >= 0) {
        rises.merge(node.id(), 1, Integer::sum);
      }
    }
    status.leader().filter(_ -> !keptUp.isEmpty()).ifPresent(it -> keptUp.add(it.id()));
  }

  /**
   * Lets the next call of {@link #behind} begin a new wait, for what the leader has applied then.
   */
  synchronized void forgetGoal() {
    goal = -1;
    rises.clear();
  }

  /** Returns a node that has not caught up. The caller keeps writing meanwhile. */
  public synchronized Optional<Obstacle> behind(SystemStatus status) {
    see(status);
    // With shards, the numbers of two nodes cannot be compared.
    if (goal < 0 && status.nodes().stream().filter(NodeStatus::claimsToLead).count() == 1) {
      goal = status.leader().orElseThrow().applied();
    }
    return status.nodes().stream()
        .filter(it ->
            keptUp.contains(it.id())
                && it.applied() >= 0
                && it.applied() < goal
                && rises.getOrDefault(it.id(), 0) < ENOUGH_RISES)
        .findFirst()
        .map(it ->
            Obstacle.ofNode(
                it.id(),
                "does not catch up: it has applied %d, and the leader %d"
                    .formatted(
                        it.applied(), status.leader().map(NodeStatus::applied).orElse(goal))));
  }
}
