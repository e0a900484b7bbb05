package io.mq.node.replica;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.ElectionNote;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.identity.Decision;
import io.mq.node.storage.Damage;
import io.mq.node.storage.Divergence;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/** An event worth logging. */
public sealed interface ReplicaEvent {

  /** Returns a short description for logs and traces. */
  String describe();

  /** An event between this node and its peers. */
  sealed interface OfPeers extends ReplicaEvent {
    @Override
    default String describe() {
      return switch (this) {
        case ElectionStep(ElectionNote note) -> note.describe();
        case FollowerLinkChanged(NodeId follower, boolean isUp) ->
            (isUp ? "is connected again to " : "lost the connection to ") + "follower " + follower;
        case EntriesDropped(LogIndex first, LogIndex last) ->
            first.equals(last)
                ? "drops its uncommitted entry " + first.value()
                : "drops its uncommitted entries " + first.value() + " to " + last.value();
        case Decided(Decision decision) -> decision.describe();
        case Diverged(Divergence divergence) -> "DIVERGED: " + divergence.text();
        case Confirmed() -> "a majority has the same queues as this node; serving again";
        case MessageUnreadable(NodeId from, String why) ->
            "unreadable message from " + from + ": " + why;
      };
    }
  }

  /** An event about damage or space on this node's disk. */
  sealed interface OfDisk extends ReplicaEvent {
    @Override
    default String describe() {
      return switch (this) {
        case Repaired(Term term, LogIndex index) ->
            "repaired in " + term + " up to " + index + "; back in the quorum";
        case RepairStalled() ->
            "under repair, but there is no leader: an election needs a majority of nodes with"
                + " undamaged disks; start the other nodes, or start a new cluster from a backup"
                + " (mqctl cluster up --from)";
        case DiskSpaceChanged(boolean hasRoom) ->
            hasRoom
                ? "the disk has room again"
                : "the disk is nearly full: new messages are refused until there is room";
        case FileDamaged(Damage damage) -> "DAMAGED: " + damage.describe();
        case FileRepaired(String file) -> "replaced the damaged file " + file;
        case HandingOver(NodeId to, boolean isDamaged) ->
            "handing over to "
                + to
                + ", because this disk "
                + (isDamaged ? "has shown damage" : "is nearly full");
      };
    }
  }

  /** An event about a snapshot. */
  sealed interface OfSnapshot extends ReplicaEvent {
    @Override
    default String describe() {
      return switch (this) {
        case SnapshotTaken(LogIndex index) -> "snapshot up to " + index;
        case SnapshotNotTaken() -> "not enough disk space for a snapshot; will retry";
        case SnapshotSending(NodeId to) -> "sending the snapshot to " + to;
        case SnapshotSent(NodeId to, LogIndex index, boolean complete) ->
            "snapshot up to " + index + " to " + to + (complete ? " sent" : " given up");
        case SnapshotUnusable(NodeId from, String what) ->
            "the snapshot from " + from + " cannot be used: " + what;
        case SnapshotInstalled(NodeId from, SnapshotPoint point) ->
            "installed snapshot " + point.describe() + " from " + from;
      };
    }
  }

  /**
   * The role, the term or the known leader changed.
   *
   * @param stepDown the reason, if this node was the leader until now
   */
  record RoleChanged(RoleName role, Term term, Optional<NodeId> leader, Optional<String> stepDown)
      implements ReplicaEvent {
    @Override
    public String describe() {
      String text = role.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-') + " " + term;
      return role == RoleName.LEADER || leader.isEmpty() ? text : text + " of " + leader.get();
    }
  }

  /** This node has taken a step in an election. */
  record ElectionStep(ElectionNote note) implements OfPeers {}

  /** This leader has lost its connection to a follower, or has it again. */
  record FollowerLinkChanged(NodeId follower, boolean isUp) implements OfPeers {}

  /** This node has dropped the end of its log, because the leader's log differs from it. */
  record EntriesDropped(LogIndex first, LogIndex last) implements OfPeers {}

  /** A leader has restored the data that this node had lost. The node can vote again. */
  record Repaired(Term term, LogIndex index) implements OfDisk {}

  /** A decision on this node's right to count. The observer hands it to the admission at once. */
  record Decided(Decision decision) implements OfPeers {}

  /**
   * This node's storage is new, and there is no leader.
   *
   * @param awaited the nodes without which it founds no cluster
   */
  record NotJoined(List<NodeId> awaited, boolean awaitsOrder) implements ReplicaEvent {
    @Override
    public String describe() {
      if (awaitsOrder) {
        return "this data directory is empty, so this node waits for a leader; if the cluster is"
            + " new, found it with mqctl cluster init; if not, mount the disk of this node";
      }
      return "this data directory is new and may replace a lost one, so it does not vote until the"
          + " other nodes have elected a leader, or "
          + (awaited.isEmpty()
              ? "a majority of them is new too"
              : "all are up and new; waiting for " + awaited)
          + "; if most disks are lost, start a new cluster from a backup";
    }
  }

  /** This node's queues differ from those of other nodes, and it does not serve. */
  record Diverged(Divergence divergence) implements OfPeers {}

  /** A quorum has confirmed this node's queues, which were in dispute. */
  record Confirmed() implements OfPeers {}

  /** This node is under repair, but there is no leader to repair it. */
  record RepairStalled() implements OfDisk {}

  /** The disk became too full for new messages, or has space again. */
  record DiskSpaceChanged(boolean hasRoom) implements OfDisk {}

  /** The queues reached their memory limit, or have room again. */
  record QueueMemoryChanged(boolean full, long memoryBytes) implements ReplicaEvent {
    @Override
    public String describe() {
      String size = (memoryBytes >> 20) + " MiB of memory";
      return full
          ? "the queues are full with " + size + ": new messages are refused until some are taken"
          : "the queues have room again, with " + size + " in use";
    }
  }

  /** Damage was found in a file. */
  record FileDamaged(Damage damage) implements OfDisk {}

  /** A damaged file was written again, or is no longer needed. */
  record FileRepaired(String file) implements OfDisk {}

  /** This leader transfers leadership because its disk is damaged, or else nearly full. */
  record HandingOver(NodeId to, boolean isDamaged) implements OfDisk {}

  /**
   * The cluster's configuration changed or was committed. Also reported once at startup.
   *
   * @param settled whether no change is in progress
   * @param addresses of all members, including those being removed
   */
  record MembersChanged(
      Configuration configuration, boolean settled, SortedMap<NodeId, String> addresses)
      implements ReplicaEvent {
    @Override
    public String describe() {
      if (configuration.voters().isEmpty()) {
        return "joining; no members known yet";
      }
      return (settled ? "members: " : "changing members to: ") + configuration.describe();
    }
  }

  /**
   * A block of entries was applied. All replicas must report the same hashes at the same index.
   *
   * @param index the last entry of the block
   * @param term the term of this entry
   * @param entries the number of entries in the block
   * @param entriesHash hash of these entries; empty if this replica applied only part of the block
   * @param stateHash hash of the queues after the block
   */
  record CheckpointReached(
      LogIndex index, Term term, int entries, OptionalLong entriesHash, long stateHash)
      implements ReplicaEvent {
    @Override
    public String describe() {
      HexFormat hex = HexFormat.of();
      String entries = entriesHash.isPresent() ? hex.toHexDigits(entriesHash.getAsLong()) : "?";
      return "checkpoint " + term + " " + index + " " + entries + " " + hex.toHexDigits(stateHash);
    }
  }

  /** A message from a peer could not be decoded and was dropped. */
  record MessageUnreadable(NodeId from, String why) implements OfPeers {}

  /** A snapshot up to {@code index} was taken. */
  record SnapshotTaken(LogIndex index) implements OfSnapshot {}

  /** The disk had no space for a snapshot. The replica will retry. */
  record SnapshotNotTaken() implements OfSnapshot {}

  /** A follower needs entries that were compacted, so the leader sends a snapshot. */
  record SnapshotSending(NodeId to) implements OfSnapshot {}

  /** A snapshot was sent completely, or sending it was aborted. */
  record SnapshotSent(NodeId to, LogIndex index, boolean complete) implements OfSnapshot {}

  /** A snapshot from the leader was unreadable and was dropped. The leader will send it again. */
  record SnapshotUnusable(NodeId from, String what) implements OfSnapshot {}

  /** A snapshot from the leader replaced the state. */
  record SnapshotInstalled(NodeId from, SnapshotPoint point) implements OfSnapshot {}
}
