package io.mq.node.replica.snapshot;

import io.mq.node.queue.FrozenState;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Takes, sends and receives snapshots in the background. All methods return at once. Results are
 * reported to the replica as {@link SnapshotEvent}s later, never during the call.
 */
public interface SnapshotPort {

  /**
   * Takes a snapshot. Reports {@code Taken}, {@code NotTaken} or {@code Postponed}.
   *
   * @param entries the entries of the log since the last snapshot
   */
  void take(SnapshotPoint point, FrozenState state, List<Entry> entries);

  /** Sends the newest snapshot to a follower. Reports {@code Sent}. */
  void send(NodeId to, Term term);

  /** Aborts all sending without reporting it, because this node is no longer the leader. */
  void stopSending();

  /** Handles a snapshot message. Reports {@code Received} when a snapshot is complete. */
  void received(NodeId from, ByteBuffer message);

  /** Sends or drops a message about disks. */
  void tell(NodeId to, RepairMessage message);

  /** Sets the peers that can send the entries of damaged files. */
  void repairFrom(List<NodeId> peers);
}
