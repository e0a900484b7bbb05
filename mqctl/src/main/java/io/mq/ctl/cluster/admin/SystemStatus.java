package io.mq.ctl.cluster.admin;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The status of all nodes of any system, sorted by id. */
public record SystemStatus(List<NodeStatus> nodes) {

  /** Returns that of a cluster. */
  public static SystemStatus of(ClusterHealth health) {
    return new SystemStatus(
        health.nodes().stream()
            .map(node -> new NodeStatus(node.id(), node.condition(), node.replication()))
            .toList());
  }

  /** Returns the leader: of the nodes that claim to lead, the one with the highest term. */
  public Optional<NodeStatus> leader() {
    return nodes.stream()
        .filter(NodeStatus::claimsToLead)
        .max(Comparator.comparingLong(NodeStatus::term));
  }
}
