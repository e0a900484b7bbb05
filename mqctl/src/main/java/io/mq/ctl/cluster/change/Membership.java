package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.host.Host.Scaling;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Adds, removes and replaces the nodes of a running cluster of mqnode.
 *
 * @param startMillis lets a caller with short timeouts wait longer for a new node's process on this
 *     machine; if it is empty, that start is part of the change's timeout
 */
public record Membership(Cluster cluster, OptionalLong startMillis) {

  /** For changes that stop no node. */
  private static final long NO_GRACE = 0;

  public Membership(Cluster cluster) {
    this(cluster, OptionalLong.empty());
  }

  /**
   * Adds nodes, and completes earlier additions that were interrupted. Returns when all are voters.
   *
   * @return the new voters
   * @throws ClusterException if there is no leader, or a node does not catch up in time; the same
   *     call continues then
   */
  public List<NodeId> add(int count, long timeoutMillis, Progress progress) {
    var _ = cluster.currentState();
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      return changes(NO_GRACE, timeoutMillis, progress).add(count);
    }
  }

  /**
   * Adds nodes that the operator has started with {@code --join} to an attached cluster. Returns
   * when all are voters.
   *
   * @throws ClusterException like {@link #add}, or if no new node of this cluster answers at a URL
   */
  public List<NodeId> join(List<String> urls, long timeoutMillis, Progress progress) {
    if (cluster.host().scaling() != Scaling.BY_OPERATOR) {
      throw ClusterException.usage(
          "mqctl starts the nodes of cluster %s itself; give their number with -n, not URLs."
              .formatted(cluster.folder().name()));
    }
    return new AttachedMembership(cluster, timeoutMillis, progress).join(urls);
  }

  /**
   * Removes nodes, and deletes their data unless the cluster is attached.
   *
   * @throws ClusterException if there is no leader or the removal is refused
   */
  public void remove(List<NodeId> nodes, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      changes(graceMillis, timeoutMillis, progress).remove(nodes);
    }
  }

  /** The result of {@link #scale}. */
  public record Scaled(List<NodeId> added, List<NodeId> removed) {}

  /**
   * Adds or removes nodes. Removes nodes that are down first, then those with high numbers; on
   * Kubernetes, those of the last pods.
   */
  public Scaled scale(int size, long graceMillis, long timeoutMillis, Progress progress) {
    var _ = cluster.currentState();
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      return changes(graceMillis, timeoutMillis, progress).scale(size);
    }
  }

  /**
   * Replaces a node by a new one with an empty disk and a new number (lesson 26).
   *
   * @return the new node
   */
  public NodeId rejoin(NodeId node, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      var _ = cluster.state().node(node); // Rejects an unknown node.
      if (cluster.state().nodes().size() == 1) {
        throw ClusterException.usage(
            node + " is the only node, so no other node could restore its data.");
      }
      MemberChanges changes = changes(graceMillis, timeoutMillis, progress);
      cluster.actions().record(Verb.REJOIN, List.of(node));
      return changes.rejoin(node);
    }
  }

  /**
   * Continues a {@link #rejoin} that timed out.
   *
   * @param node the old node, which is no longer part of the cluster
   * @return the new node; empty if there is nothing to continue
   */
  public Optional<NodeId> resumeRejoin(NodeId node, long timeoutMillis, Progress progress) {
    if (node.number() > cluster.currentState().lastNumber()
        || cluster.state().nodes().stream().anyMatch(record -> record.id().equals(node))) {
      return Optional.empty();
    }
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      return changes(NO_GRACE, timeoutMillis, progress).resume().stream().findFirst();
    }
  }

  private MemberChanges changes(long graceMillis, long timeoutMillis, Progress progress) {
    return switch (cluster.host().scaling()) {
      case BY_MQCTL ->
          new LocalMembership(cluster, graceMillis, startMillis, timeoutMillis, progress);
      case BY_STATEFUL_SET -> new PodMembership(cluster, timeoutMillis, progress);
      case BY_OPERATOR -> new AttachedMembership(cluster, timeoutMillis, progress);
    };
  }
}
