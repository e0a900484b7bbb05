package io.mq.ctl.chaos.drive.system;

import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Set;

/**
 * Changes the members of a system that offers {@link Need#WIPE} or {@link Need#MEMBERS}. Methods
 * throw a {@code ClusterException} if they fail. A fault that ends calls them again until they
 * succeed.
 */
public interface Members {

  /** Why {@link #add} works only for mqnode. */
  String NO_NEW_NODES =
      "another program has no spare node to add; use change: remove, which adds the node again"
          + " when the fault ends";

  /** Kills nodes and deletes their data. */
  void wipe(List<NodeId> nodes);

  /** Returns the nodes that were wiped and have not rejoined. */
  Set<NodeId> wiped();

  /**
   * Returns the nodes that wait for a command of the cluster file, or for their first answer after
   * it. The system is not to blame while they are missing.
   */
  default Set<NodeId> absent() {
    return Set.of();
  }

  /** Returns true if the removal of an absent node has not been confirmed. */
  default boolean mayBeMember(NodeId node) {
    return false;
  }

  /** Lets a wiped node rejoin, possibly under a new name. Does nothing if it has. */
  void rejoin(NodeId node);

  /** Adds a node, or completes an addition that failed. */
  NodeId add();

  /** Removes a node for good. Does nothing if it has been removed. */
  void remove(NodeId node);

  /** Adds a node for one that was removed, unless that has been done. */
  void replace(NodeId removed);
}
