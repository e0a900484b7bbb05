package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.NewCluster;
import io.mq.ctl.cluster.NodeProcesses;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.DataFolder;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.config.ClusterFile;
import io.mq.ctl.config.ClusterFile.NodeOverrides;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Adds nodes to a running cluster and removes nodes from it. Every step can be repeated, so an
 * interrupted change continues where it stopped. Callers hold the cluster's lock.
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

  /** Saves new nodes at free ports. {@link #complete} starts them and makes them members. */
  void plan(int count) {
    ClusterState state = cluster.state();
    int size = state.nodes().size() + count;
    if (size > ClusterFile.MAX_NODES) {
      throw ClusterException.usage(
          "a cluster has at most %s nodes; this one would have %s."
              .formatted(ClusterFile.MAX_NODES, size));
    }
    List<NodeId> ids =
        IntStream.rangeClosed(1, count).mapToObj(i -> new NodeId(state.lastNumber() + i)).toList();
    List<NodeRecord> added = cluster.host().place(state, ids, NewCluster.pinned(cluster.home()));
    cluster.folder().write(state.plus(added));
  }

  /** Saves a new node in place of a removed one, with its ports and settings. */
  NodeId planReplacement(NodeRecord removed) {
    ClusterState state = cluster.state();
    NodeId id = new NodeId(state.lastNumber() + 1);
    NodeOverrides own = removed.overrides();
    Optional<String> data = own.data().map(folder -> DataFolder.forReplacement(folder, id));
    NodeRecord added =
        NodeRecord.joining(
            id,
            removed.ip(),
            removed.port(),
            removed.internalPort(),
            new NodeOverrides(own.timing(), own.heap(), own.jvmOptions(), data));
    cluster.folder().write(state.without(List.of(removed.id())).plus(List.of(added)));
    return id;
  }

  /**
   * Makes all saved nodes voters: starts them, adds them as learners, and promotes them when they
   * have caught up.
   *
   * @return the nodes that were no voters before
   */
  List<NodeId> complete() {
    AdminState leader = cluster.leader().state().orElseThrow();
    List<NodeRecord> added =
        cluster.state().nodes().stream()
            .filter(node -> !leader.suffrage(node.id().toString()).equals("voter"))
            .toList();
    if (added.isEmpty()) {
      return List.of();
    }
    if (cluster.host().can(Ability.PROCESSES)) {
      new NodeProcesses(cluster, progress).start(added, timeoutMillis);
    }
    return admit(added);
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

  /**
   * Returns the nodes to remove: first those that are down, then those with the highest numbers.
   */
  List<NodeId> surplus(int size) {
    List<NodeHealth> nodes = new ArrayList<>(cluster.health().nodes());
    nodes.sort(
        Comparator.comparing((NodeHealth node) -> node.condition() == Condition.UP)
            .thenComparing(NodeHealth::id, Comparator.reverseOrder()));
    return nodes.stream().limit(nodes.size() - size).map(NodeHealth::id).sorted().toList();
  }

  /** Removes nodes from the members. Stops them and deletes their data, if their host can. */
  void remove(List<NodeId> nodes, long graceMillis) {
    if (nodes.size() >= cluster.state().nodes().size()) {
      throw ClusterException.usage(
          "at least one node must stay; mqctl cluster down stops the whole cluster.");
    }
    removeMembers(nodes);
    if (cluster.host().can(Ability.DELETE_DATA)) {
      new NodeProcesses(cluster, progress).stop(nodes, graceMillis);
      cluster.deleteData(nodes, progress);
    }
    cluster.folder().write(cluster.state().without(nodes));
  }

  /** Removes nodes from the members only. Moves leadership to another node first. */
  void removeMembers(List<NodeId> nodes) {
    NodeHealth leader = cluster.leader();
    if (nodes.contains(leader.id())) {
      Optional<NodeId> target = transferTarget(leader.state().orElseThrow(), nodes);
      if (target.isPresent()) {
        NodeHealth next = cluster.transferLeader(target, timeoutMillis);
        progress.node(next.id(), "is the new leader instead of " + leader.id());
      }
    }
    request("remove " + ClusterState.names(nodes), node -> admin.removeMembers(node, nodes));
    nodes.forEach(node -> progress.node(node, "is no longer a member"));
  }

  /** The remaining voter with the most complete log. */
  private static Optional<NodeId> transferTarget(AdminState leader, List<NodeId> leaving) {
    return leader.followers().stream()
        .filter(AdminState.Follower::active)
        .sorted(Comparator.comparingLong(AdminState.Follower::matchIndex).reversed())
        .flatMap(follower -> NodeId.parse(follower.node()).stream())
        .filter(node -> !leaving.contains(node))
        .filter(node -> leader.suffrage(node.toString()).equals("voter"))
        .findFirst();
  }

  /** Sends a request to the current leader until it succeeds or is refused for good. */
  private void request(String action, Request request) {
    String reason = "there is no leader";
    do {
      Optional<NodeHealth> leader = cluster.health().leader();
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
