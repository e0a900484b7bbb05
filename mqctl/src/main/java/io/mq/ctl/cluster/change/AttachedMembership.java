package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.NodeFinder.Found;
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

/** Changes the members of an attached cluster, whose operator starts and stops the nodes. */
final class AttachedMembership extends NodeByNodeMembership {

  AttachedMembership(Cluster cluster, long timeoutMillis, Progress progress) {
    super(cluster, timeoutMillis, progress);
  }

  @Override
  List<NodeRecord> place(ClusterState state, List<NodeId> ids) {
    throw ClusterException.usage(
        ("cannot start new nodes: cluster %s is attached; start %s with mqnode --join, then run"
                + " mqctl cluster add with its URL.")
            .formatted(state.name(), ids.getFirst()));
  }

  @Override
  List<NodeId> admit(List<NodeRecord> nodes) {
    return change().admit(nodes);
  }

  @Override
  void discard(List<NodeId> nodes) {}

  /** Adds the nodes that wait at these URLs. Takes the cluster's lock once it has found them. */
  List<NodeId> join(List<String> urls) {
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
      List<NodeId> added = change().admit(nodes);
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

  /** Replaces a node by the new one that waits at its address. */
  @Override
  public NodeId rejoin(NodeId node) {
    ClusterState state = cluster.state();
    NodeRecord old = state.node(node);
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
            .orElseThrow(() ->
                ClusterException.usage(
                    ("cluster %s is attached, so start the successor of %s yourself: at the"
                            + " same address, with the name n%d, --join and an empty data"
                            + " directory; then run this command again.")
                        .formatted(state.name(), old.id(), state.lastNumber() + 1)));
    MembershipChange change = change();
    change.removeMembers(List.of(old.id()));
    change.admit(List.of(successor));
    save(List.of(old.id()), List.of(successor));
    return successor.id();
  }
}
