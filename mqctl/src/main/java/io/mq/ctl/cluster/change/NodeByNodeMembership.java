package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.MissedFaults;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.change.Membership.Scaled;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Changes the members on hosts where any node can come and go, in any order. */
abstract class NodeByNodeMembership implements MemberChanges {

  final Cluster cluster;
  final long timeoutMillis;
  final Progress progress;

  NodeByNodeMembership(Cluster cluster, long timeoutMillis, Progress progress) {
    cluster.requireMqnode("add or remove nodes");
    this.cluster = cluster;
    this.timeoutMillis = timeoutMillis;
    this.progress = progress;
  }

  /** Returns the records of nodes that are about to join. */
  abstract List<NodeRecord> place(ClusterState state, List<NodeId> ids);

  /** Starts nodes that are about to join, unless the operator does, and makes them voters. */
  abstract List<NodeId> admit(List<NodeRecord> nodes);

  /** Stops former members and deletes their data, unless the operator does. */
  abstract void discard(List<NodeId> nodes);

  /** Returns the requests to the leader, with a timeout that starts now. */
  final MembershipChange change() {
    return new MembershipChange(cluster, cluster.admin(), timeoutMillis, progress);
  }

  @Override
  public final List<NodeId> add(int count) {
    cluster.leader();
    plan(count);
    return resume();
  }

  /** Saves new nodes. {@link #resume} starts them and makes them members. */
  private void plan(int count) {
    ClusterState state = cluster.state();
    int size = state.nodes().size() + count;
    if (size > ClusterFile.MAX_NODES) {
      throw ClusterException.usage(
          "a cluster has at most %s nodes; this one would have %s."
              .formatted(ClusterFile.MAX_NODES, size));
    }
    List<NodeId> ids =
        IntStream.rangeClosed(1, count).mapToObj(i -> new NodeId(state.lastNumber() + i)).toList();
    cluster.folder().write(state.plus(place(state, ids)));
  }

  /** Makes all saved nodes voters, and returns those that were no voters before. */
  @Override
  public final List<NodeId> resume() {
    AdminState leader = cluster.leader().state().orElseThrow();
    List<NodeRecord> added =
        cluster.state().nodes().stream()
            .filter(node -> !leader.suffrage(node.id().toString()).equals("voter"))
            .toList();
    return added.isEmpty() ? List.of() : admit(added);
  }

  @Override
  public final void remove(List<NodeId> nodes) {
    if (nodes.size() >= cluster.state().nodes().size()) {
      throw ClusterException.usage(
          "at least one node must stay; mqctl cluster down stops the whole cluster.");
    }
    cluster.actions().record(Verb.REMOVE, nodes);
    change().removeMembers(nodes);
    discard(nodes);
    cluster.folder().write(cluster.state().without(nodes));
    MissedFaults.afterRemoval(cluster);
  }

  @Override
  public final Scaled scale(int size) {
    cluster.leader();
    int missing = size - cluster.state().nodes().size();
    List<NodeId> removed = List.of();
    if (missing < 0) {
      removed = surplus(size);
      remove(removed);
    } else if (missing > 0) {
      plan(missing);
    }
    return new Scaled(resume(), removed);
  }

  /**
   * Returns the nodes to remove: first those that are down, then those with the highest numbers.
   */
  private List<NodeId> surplus(int size) {
    List<NodeHealth> nodes = new ArrayList<>(cluster.health().nodes());
    nodes.sort(
        Comparator.comparing((NodeHealth node) -> node.condition() == Condition.UP)
            .thenComparing(NodeHealth::id, Comparator.reverseOrder()));
    return nodes.stream().limit(nodes.size() - size).map(NodeHealth::id).sorted().toList();
  }
}
