package io.mq.node.replica.snapshot;

import io.mq.node.queue.QueueState;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.RepairMessage;
import io.mq.node.storage.Damage;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.List;

/** A result of the work that a {@link SnapshotPort} does in the background. */
public sealed interface SnapshotEvent {

  /**
   * A snapshot up to {@code index} is durable.
   *
   * @param leavesSparse whether it has left sparse files for the next one to rewrite
   */
  record Taken(LogIndex index, boolean leavesSparse) implements SnapshotEvent {}

  /** The disk had no space for the snapshot. */
  record NotTaken() implements SnapshotEvent {}

  /**
   * A newer snapshot was received, and the replica has not caught up with it. Try again later: its
   * present state may need entries that the newer one does not. Also reported if the snapshot has
   * come across damage, which the next one takes into account.
   */
  record Postponed() implements SnapshotEvent {}

  /** An event about damage and its repair. */
  sealed interface OfDisk extends SnapshotEvent {}

  /** These files are damaged now. Reported with every change; empty when all are repaired. */
  record Damaged(List<Damage> files) implements OfDisk {}

  /** A peer has sent entries for a damaged file, which a new snapshot can now replace. */
  record Fetched() implements OfDisk {}

  /** A peer has sent a message that only the replica can handle. */
  record Forwarded(NodeId from, RepairMessage message) implements OfDisk {}

  /** A snapshot up to {@code index} replaces the one that was being sent. */
  record Sending(NodeId to, LogIndex index) implements SnapshotEvent {}

  /** A snapshot up to {@code index} was sent completely, or sending it was aborted. */
  record Sent(NodeId to, LogIndex index, boolean complete) implements SnapshotEvent {}

  /** A received snapshot was unreadable and was dropped. */
  record Unusable(NodeId from, String what) implements SnapshotEvent {}

  /**
   * A received snapshot is durable.
   *
   * @param term the term in which it was sent
   * @param state verified; owned by the receiver of this event
   */
  record Received(NodeId from, Term term, SnapshotPoint point, QueueState state)
      implements SnapshotEvent {}
}
