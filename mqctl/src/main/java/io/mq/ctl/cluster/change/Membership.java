package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.NodeProcesses;
import io.mq.ctl.cluster.change.NodeFinder.Found;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.PodHost;
import io.mq.ctl.cluster.state.AddressMapping.Address;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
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
    var _ = cluster.currentState();
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      if (cluster.host() instanceof PodHost host) {
        PodMembership pods = new PodMembership(cluster, host, timeoutMillis, progress);
        return pods.resize(pods.size() + count, List.of()).added();
      }
      MembershipChange change = change(timeoutMillis, progress);
      cluster.leader();
      change.plan(count);
      return change.complete();
    }
  }

  /**
   * Adds nodes that somebody else has started with {@code --join} to an attached cluster. Returns
   * when all are voters.
   *
   * @throws ClusterException like {@link #add}, or if no new node of this cluster answers at a URL
   */
  public List<NodeId> join(List<String> urls, long timeoutMillis, Progress progress) {
    if (cluster.host().can(Ability.PROCESSES)) {
      throw ClusterException.usage(
          "mqctl starts the nodes of cluster %s itself; give their number with -n, not URLs."
              .formatted(cluster.folder().name()));
    }
    ClusterState state = cluster.currentState();
    NodeFinder finder = new NodeFinder(state.access(), state.adminToken());
    List<NodeRecord> nodes = new ArrayList<>();
    for (Address address : urls.stream().map(finder::address).distinct().toList()) {
      try {
        nodes.add(requireJoining(finder.find(address), state));
      } catch (IOException e) {
        throw ClusterException.unreachable("cannot add a node: " + e.getMessage() + ".");
      }
    }
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      cluster.folder().save(cluster.state().with(finder.access()));
      List<NodeId> added = change(timeoutMillis, progress).admit(nodes);
      save(added, nodes);
      return added;
    }
  }

  /** A node that was started without {@code --join} has a log of its own, which would be lost. */
  private static NodeRecord requireJoining(Found found, ClusterState cluster) {
    AdminState node = found.state();
    if (!node.clusterId().equals(cluster.clusterId())) {
      throw ClusterException.usage(
          "%s belongs to cluster %s; start it with the cluster_id %s and an empty data directory."
              .formatted(node.node(), node.clusterId(), cluster.clusterId()));
    }
    if (!node.membership().equals("joining") && !cluster.nodeIds().contains(found.record().id())) {
      throw ClusterException.usage(
          node.node()
              + " does not wait to join; start it with --join and an empty data directory.");
    }
    return found.record();
  }

  private void save(List<NodeId> gone, List<NodeRecord> added) {
    ClusterState state = cluster.state().without(gone).plus(added);
    cluster
        .folder()
        .save(
            state.withNodes(
                state.nodes().stream().sorted(Comparator.comparing(NodeRecord::id)).toList()));
  }

  /** Replaces a node of an attached cluster by the new one that waits at its address. */
  private NodeId replace(NodeRecord old, long timeoutMillis, Progress progress) {
    ClusterState state = cluster.state();
    NodeFinder finder = new NodeFinder(state.access(), state.adminToken());
    Optional<Found> there;
    try {
      there = Optional.of(finder.find(new Address(old.ip(), old.internalPort())));
    } catch (IOException e) {
      there = Optional.empty();
    }
    NodeRecord successor =
        there
            .filter(found -> found.record().id().number() > state.lastNumber())
            .map(found -> requireJoining(found, state))
            .orElseThrow(
                () ->
                    ClusterException.usage(
                        ("cluster %s is attached, so start the successor of %s yourself: at the"
                                + " same address, with the name n%d, --join and an empty data"
                                + " directory; then run this command again.")
                            .formatted(state.name(), old.id(), state.lastNumber() + 1)));
    MembershipChange change = change(timeoutMillis, progress);
    change.removeMembers(List.of(old.id()));
    change.admit(List.of(successor));
    save(List.of(old.id()), List.of(successor));
    return successor.id();
  }

  /**
   * Removes nodes, and deletes their data unless the cluster is attached.
   *
   * @throws ClusterException if there is no leader or the removal is refused
   */
  public void remove(List<NodeId> nodes, long graceMillis, long timeoutMillis, Progress progress) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      if (cluster.host() instanceof PodHost host) {
        new PodMembership(cluster, host, timeoutMillis, progress).remove(nodes);
      } else {
        change(timeoutMillis, progress).remove(nodes, graceMillis);
      }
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
      if (cluster.host() instanceof PodHost host) {
        return new PodMembership(cluster, host, timeoutMillis, progress).resize(size, List.of());
      }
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
      if (cluster.host() instanceof PodHost host) {
        return new PodMembership(cluster, host, timeoutMillis, progress).rejoin(node);
      }
      if (!cluster.host().can(Ability.PROCESSES)) {
        return replace(record, timeoutMillis, progress);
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
    if (node.number() > cluster.currentState().lastNumber()
        || cluster.state().nodes().stream().anyMatch(record -> record.id().equals(node))) {
      return Optional.empty();
    }
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      if (cluster.host() instanceof PodHost host) {
        PodMembership pods = new PodMembership(cluster, host, timeoutMillis, progress);
        return pods.resize(pods.size(), List.of()).added().stream().findFirst();
      }
      return change(timeoutMillis, progress).complete().stream().findFirst();
    }
  }

  private MembershipChange change(long timeoutMillis, Progress progress) {
    cluster.requireMqnode("add or remove nodes");
    return new MembershipChange(cluster, cluster.admin(), timeoutMillis, progress);
  }
}
