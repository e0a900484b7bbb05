package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.change.Membership.Scaled;
import io.mq.shared.id.NodeId;
import java.util.List;

/**
 * How the members change on one kind of host; {@link Membership} describes the operations. An
 * object serves one command, and callers hold the cluster's lock.
 */
interface MemberChanges {

  /** Adds nodes, and returns the new voters. */
  List<NodeId> add(int count);

  void remove(List<NodeId> nodes);

  Scaled scale(int size);

  /** Replaces a node by a new one with an empty disk, and returns the new one. */
  NodeId rejoin(NodeId node);

  /** Completes a change that was interrupted, and returns the new voters. */
  List<NodeId> resume();
}
