package io.mq.ctl.cluster;

import io.mq.ctl.cluster.NodeHealth.Condition;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Restarts all nodes one by one while the cluster keeps serving. */
final class RollingRestart {

  private static final long POLL_MILLIS = 25;

  private final Cluster cluster;
  private final long graceMillis;
  private final long timeoutMillis;
  private final Progress progress;

  RollingRestart(Cluster cluster, long graceMillis, long timeoutMillis, Progress progress) {
    this.cluster = cluster;
    this.graceMillis = graceMillis;
    this.timeoutMillis = timeoutMillis;
    this.progress = progress;
  }

  List<NodeId> run() {
    List<NodeId> order = leaderLast();
    for (NodeId node : order) {
      restart(node);
    }
    return order;
  }

  /** Leadership moves only once this way. */
  private List<NodeId> leaderLast() {
    List<NodeId> order = new ArrayList<>(cluster.state().nodeIds());
    NodeId leader = cluster.leader().id();
    order.remove(leader);
    order.addLast(leader);
    return order;
  }

  private void restart(NodeId node) {
    ClusterHealth before = cluster.health();
    requireOthersUp(before, node);
    NodeId leader = before.leader().orElseGet(cluster::leader).id();
    if (leader.equals(node) && before.nodes().size() > 1) {
      NodeHealth next = cluster.transferLeader(Optional.empty(), timeoutMillis);
      progress.node(next.id(), "is the new leader instead of " + node);
    }
    List<NodeId> alone = List.of(node);
    cluster.stop(alone, graceMillis, progress);
    cluster.start(alone, timeoutMillis, progress);
    awaitCaughtUp(node);
  }

  /** The majority could be lost if a second node is down or repairs its disk. */
  private static void requireOthersUp(ClusterHealth health, NodeId node) {
    for (NodeHealth other : health.nodes()) {
      if (other.id().equals(node)) {
        continue;
      }
      String error = "cannot restart " + node + " while " + other.id() + " is ";
      if (other.condition() != Condition.UP) {
        throw ClusterException.failed(error + other.condition().word() + "; start it first.");
      }
      if (other.isRepairing()) {
        throw ClusterException.failed(error + "repairing its disk; wait until it is done.");
      }
    }
  }

  /** Waits until the node has applied all entries that were committed when it restarted. */
  private void awaitCaughtUp(NodeId node) {
    Optional<Long> target =
        Threads.poll(
            POLL_MILLIS,
            timeoutMillis,
            () ->
                cluster.health().leader().flatMap(NodeHealth::state).map(AdminState::commitIndex));
    long applied =
        target
            .flatMap(
                index ->
                    Threads.poll(
                        POLL_MILLIS,
                        timeoutMillis,
                        () -> Optional.of(applied(node)).filter(now -> now >= index)))
            .orElseThrow(
                () ->
                    ClusterException.unreachable(
                        "%s did not catch up within %s ms; the remaining nodes were not restarted."
                            .formatted(node, timeoutMillis)));
    progress.node(node, "has caught up at index " + applied);
  }

  /** Returns -1 if it is unknown or the node repairs its disk. */
  private long applied(NodeId node) {
    return cluster.health().nodes().stream()
        .filter(view -> view.id().equals(node) && !view.isRepairing())
        .findFirst()
        .flatMap(NodeHealth::state)
        .map(AdminState::appliedIndex)
        .orElse(-1L);
  }
}
