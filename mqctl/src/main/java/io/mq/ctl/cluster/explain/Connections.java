package io.mq.ctl.cluster.explain;

import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.fault.Partition;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tells which nodes can reach each other, from the state of their links and their faults. */
public final class Connections {

  private final Map<NodeId, List<AdminState.Link>> answering = new TreeMap<>();
  private final Map<NodeId, List<FaultView>> faults;

  /** Uses the status and the active faults of the nodes. */
  public Connections(List<NodeHealth> nodes, Map<NodeId, List<FaultView>> faults) {
    nodes.stream()
        .filter(NodeHealth::answers)
        .forEach(node ->
            answering.put(node.id(), node.state().map(AdminState::links).orElse(List.of())));
    this.faults = faults;
  }

  /** Returns true if two nodes can reach each other. */
  public boolean connected(NodeId one, NodeId other) {
    return passes(one, other) && passes(other, one);
  }

  /** Returns true if a node can send messages to another. */
  public boolean passes(NodeId from, NodeId to) {
    return answering.containsKey(from)
        && answering.containsKey(to)
        && linkIsUp(from, to)
        && !isBlocked(from, to);
  }

  private boolean isBlocked(NodeId from, NodeId to) {
    return blocks(from, Direction.OUT, to) || blocks(to, Direction.IN, from);
  }

  /** A connection carries messages both ways, whichever of the two nodes has opened it. */
  private boolean linkIsUp(NodeId from, NodeId to) {
    return answering.get(from).stream()
        .filter(link -> link.peer().equals(to.toString()))
        .allMatch(link -> link.outgoing() || link.incoming());
  }

  private boolean blocks(NodeId node, Direction way, NodeId peer) {
    return faults.getOrDefault(node, List.of()).stream()
        .map(FaultView::spec)
        .anyMatch(fault -> fault.cutsAllTraffic() && fault.touches(way, peer));
  }

  /**
   * Returns true if the faults leave more than half of so many nodes together. Links that are down
   * do not count, because those between running nodes come up by themselves.
   */
  public boolean allowMajorityOf(int nodes) {
    return Partition.of(answering.keySet(), (a, b) -> !isBlocked(a, b) && !isBlocked(b, a))
        .groups()
        .stream()
        .anyMatch(group -> 2 * group.size() > nodes);
  }

  /** Returns the groups of nodes that can reach each other, directly or not. */
  List<List<NodeId>> groups() {
    return Partition.of(answering.keySet(), this::connected).groups();
  }
}
