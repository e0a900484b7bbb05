package io.mq.ctl.cluster;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.state.AddressMapping.Address;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Makes the records of nodes that mqctl has not started from what they report. */
public final class AttachedMembers {

  private AttachedMembers() {}

  /** Returns the record of a member; empty if its addresses are unknown or invalid. */
  public static Optional<NodeRecord> record(AdminState.Member member) {
    Optional<NodeId> id = NodeId.parse(member.node());
    Optional<Address> clients = Optional.ofNullable(member.clientUrl()).flatMap(Address::ofUrl);
    Optional<Address> peers = Optional.ofNullable(member.peerUrl()).flatMap(Address::ofUrl);
    if (id.isEmpty() || clients.isEmpty() || peers.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new NodeRecord(
            id.get(),
            peers.get().urlHost(),
            clients.get().port(),
            peers.get().port(),
            Optional.empty()));
  }

  /** Returns the voters and learners that a node knows. */
  public static List<NodeRecord> of(AdminState state) {
    return state.members().stream()
        .filter(member -> !member.suffrage().equals("none"))
        .flatMap(member -> record(member).stream())
        .toList();
  }

  /**
   * Returns a state with the members of the leader, and the nodes that are about to join. A node
   * keeps an address at which it answers, because the leader may reach it at another one.
   */
  static ClusterState follow(ClusterState saved, ClusterHealth health) {
    List<NodeRecord> members =
        health.leader().flatMap(NodeHealth::state).map(AttachedMembers::of).orElse(List.of());
    if (members.isEmpty()) {
      return saved;
    }
    Map<NodeId, NodeRecord> next = new TreeMap<>();
    members.forEach(member -> next.put(member.id(), member));
    for (NodeHealth node : health.nodes()) {
      NodeRecord known = node.node();
      NodeRecord member = next.get(node.id());
      if (member == null) {
        if (known.joins()) {
          next.put(node.id(), known);
        }
      } else if (node.condition() == Condition.UP || new Address(member.ip(), 0).isWildcard()) {
        next.put(
            node.id(),
            new NodeRecord(
                node.id(), known.ip(), known.port(), known.internalPort(), known.process()));
      }
    }
    return saved.withNodes(List.copyOf(next.values()));
  }
}
