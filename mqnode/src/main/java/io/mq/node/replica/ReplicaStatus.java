package io.mq.node.replica;

import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.raft.RaftStatus;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;

/**
 * Immutable snapshot of a replica's state.
 *
 * @param raft status of the protocol
 * @param appliedIndex index of the last applied entry
 * @param stateHash hash of the queues at {@code appliedIndex}
 * @param logTimeMillis log time of the last applied entry
 * @param pendingRequests number of requests waiting for an answer
 * @param messages number of messages in the queues
 * @param messagesPut number of messages ever put into the existing topics
 * @param queueBytes approximate heap size of the queues
 * @param logBytes approximate heap size of the log
 * @param maxLogBytes size at which the log is full, which depends on what the queues leave free
 * @param formats the format of the queues, and the newest that this node supports
 * @param refuses why this node, as leader, would reject new messages; empty if it accepts them
 * @param disk the damage found in its files
 * @param catchUp how far the cluster has come
 * @param divergence why it does not serve, if its queues differ from those of other nodes
 * @param awaitsOrder whether its directory is empty, and founds a cluster only on an order
 * @param identity that of the queues at {@code appliedIndex}
 * @param ignored the peers whose disks do not count for this node
 */
public record ReplicaStatus(
    RaftStatus raft,
    LogIndex appliedIndex,
    long stateHash,
    long logTimeMillis,
    int pendingRequests,
    long messages,
    long messagesPut,
    long queueBytes,
    long logBytes,
    long maxLogBytes,
    Formats formats,
    Optional<ErrorCode> refuses,
    DiskStatus disk,
    CatchUpStatus catchUp,
    Optional<String> divergence,
    boolean awaitsOrder,
    ClusterIdentity identity,
    List<NodeId> ignored) {

  /** What clients and probes are told while the node {@link #awaitsOrder}. */
  public static final String AWAITS_ORDER =
      "the data directory of this node is empty; if the cluster is new, found it with mqctl cluster"
          + " init, and if not, mount the disks or start the other nodes";

  /**
   * Returns true if snapshots and kept entries from a peer may be stored. They replace this node's
   * own before the Raft core sees them.
   */
  public boolean takesSnapshotsFrom(NodeId peer) {
    return divergence.isEmpty() && !ignored.contains(peer);
  }
}
