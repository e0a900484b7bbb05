package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.explain.Connections;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Asks the leader to add and remove members. Every step can be repeated, so an interrupted change
 * continues where it stopped. Callers hold the cluster's lock.
 */
final class MembershipChange {

  private static final long POLL_MILLIS = 50;

  private interface Request {
    void send(NodeRecord leader) throws IOException;
  }

  private final Cluster cluster;
  private final AdminClient admin;
  private final long timeoutMillis;
  private final long deadlineNanos;
  private final Progress progress;

  MembershipChange(Cluster cluster, AdminClient admin, long timeoutMillis, Progress progress) {
    this.cluster = cluster;
    this.admin = admin;
    this.timeoutMillis = timeoutMillis;
    this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    this.progress = progress;
  }

  /** Adds running nodes as learners unless they are members, and promotes them. */
  List<NodeId> admit(List<NodeRecord> added) {
    AdminState leader = cluster.leader().state().orElseThrow();
    List<NodeRecord> learners =
        added.stream()
            .filter(node -> leader.suffrage(node.id().toString()).equals("none"))
            .toList();
    if (!learners.isEmpty()) {
      request(
          "add "
              + ClusterState.names(learners.stream().map(NodeRecord::id).toList())
              + " as learners",
          node -> admin.addLearners(node, learners));
      learners.forEach(node -> progress.node(node.id(), "is a learner and catches up"));
    }
    List<NodeId> ids = added.stream().map(NodeRecord::id).toList();
    // The leader refuses until they have caught up.
    request("promote " + ClusterState.names(ids), node -> admin.promote(node, ids));
    ids.forEach(node -> progress.node(node, "is a voter"));
    return ids;
  }

  /** Removes nodes from the members. Moves leadership to another node first. */
  void removeMembers(List<NodeId> nodes) {
    NodeHealth leader = cluster.leader();
    if (nodes.contains(leader.id())) {
      Optional<NodeId> target = transferTarget(leader, nodes);
      if (target.isPresent()) {
        NodeHealth next = cluster.transferLeader(target, timeoutMillis);
        progress.node(next.id(), "is the new leader instead of " + leader.id());
      }
    }
    request("remove " + ClusterState.names(nodes), node -> admin.removeMembers(node, nodes));
    nodes.forEach(node -> progress.node(node, "is no longer a member"));
  }

  /**
   * Returns the remaining voter with the most complete log, of those that can win an election. The
   * leader still calls a follower active that was killed or cut off a moment ago.
   */
  private Optional<NodeId> transferTarget(NodeHealth leader, List<NodeId> leaving) {
    AdminState state = leader.state().orElseThrow();
    ClusterHealth health = cluster.health();
    Connections links =
        new Connections(health.nodes(), FaultList.of(cluster, health, admin).enforced());
    List<NodeId> voters =
        health.nodes().stream()
            .map(NodeHealth::id)
            .filter(node -> state.suffrage(node.toString()).equals("voter"))
            .toList();
    Predicate<NodeId> reachesMajority =
        node ->
            2 * voters.stream().filter(it -> it.equals(node) || links.connected(node, it)).count()
                > voters.size();
    return state.followers().stream()
        .filter(AdminState.Follower::active)
        .sorted(Comparator.comparingLong(AdminState.Follower::matchIndex).reversed())
        .flatMap(follower -> NodeId.parse(follower.node()).stream())
        .filter(node -> voters.contains(node) && !leaving.contains(node))
        .filter(node -> links.connected(node, leader.id()) && reachesMajority.test(node))
        .findFirst();
  }

  /** Sends a request to the current leader until it succeeds or is refused for good. */
  private void request(String action, Request request) {
    String reason = "there is no leader";
    do {
      Optional<NodeHealth> leader = cluster.pollHealth().leader();
      if (leader.isPresent()) {
        try {
          request.send(leader.get().node());
          return;
        } catch (AdminClient.RefusedException e) {
          if (!e.isRetryable()) {
            throw ClusterException.failed(
                leader.get().id() + " refused to " + action + ": " + e.detail() + ".");
          }
          reason = e.detail();
        } catch (IOException e) {
          reason = leader.get().id() + " " + e.getMessage();
        }
      }
      Threads.sleep(POLL_MILLIS);
    } while (System.nanoTime() - deadlineNanos < 0);
    throw ClusterException.unknown(
        "timed out trying to %s: %s; run the same command again to continue."
            .formatted(action, reason));
  }
}
