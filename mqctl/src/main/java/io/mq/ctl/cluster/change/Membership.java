package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.NodeProcesses;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;

/** Adds, removes and replaces the nodes of a running cluster of mqnode. */
public final class Membership {

  private final Cluster cluster;

  public Membership(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Adds nodes, and completes earlier additions that were interrupted. Returns when all are voters.
   *
   * @return the new voters
   * @throws ClusterException if there is no leader, or a node does not catch up in time; the same
   *     call continues then
   */
  public List<NodeId> add(int count, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      MembershipChange change = change(timeoutMillis, progress);
      cluster.leader();
      change.plan(count);
      return change.complete();
    }
  }

  /**
   * Removes nodes and deletes their data.
   *
   * @throws ClusterException if there is no leader or the removal is refused
   */
  public void remove(List<NodeId> nodes, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      change(timeoutMillis, progress).remove(nodes, graceMillis);
    }
  }

  /** The result of {@link #scale}. */
  public record Scaled(List<NodeId> added, List<NodeId> removed) {}

  /** Adds or removes nodes. Removes nodes that are down first, then those with high numbers. */
  public Scaled scale(int size, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      cluster.leader();
      int missing = size - cluster.state().nodes().size();
      List<NodeId> removed = List.of();
      if (missing < 0) {
        MembershipChange change = change(timeoutMillis, progress);
        removed = change.surplus(size);
        change.remove(removed, graceMillis);
      }
      MembershipChange change = change(timeoutMillis, progress);
      if (missing > 0) {
        change.plan(missing);
      }
      return new Scaled(change.complete(), removed);
    }
  }

  /**
   * Replaces a node by a new one with an empty disk and a new number (lesson 26).
   *
   * @return the new node
   */
  public NodeId rejoin(NodeId node, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      NodeRecord record = cluster.state().node(node);
      if (cluster.state().nodes().size() == 1) {
        throw ClusterException.usage(
            node + " is the only node, so no other node could restore its data.");
      }
      change(timeoutMillis, progress).removeMembers(List.of(node));
      new NodeProcesses(cluster, progress).stop(List.of(node), graceMillis);
      cluster.deleteData(List.of(node), progress);
      MembershipChange change = change(timeoutMillis, progress);
      NodeId replacement = change.planReplacement(record);
      change.complete();
      return replacement;
    }
  }

  /**
   * Continues a {@link #rejoin} that timed out.
   *
   * @param node the old node, which is no longer part of the cluster
   * @return the new node; empty if there is nothing to continue
   */
  public Optional<NodeId> resumeRejoin(NodeId node, long timeoutMillis, Progress progress) {
    if (node.number() > cluster.state().lastNumber()
        || cluster.state().nodes().stream().anyMatch(record -> record.id().equals(node))) {
      return Optional.empty();
    }
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      return change(timeoutMillis, progress).complete().stream().findFirst();
    }
  }

  private MembershipChange change(long timeoutMillis, Progress progress) {
    cluster.requireMqnode("add or remove nodes");
    return new MembershipChange(cluster, cluster.admin(), timeoutMillis, progress);
  }
}
