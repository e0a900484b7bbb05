package io.mq.node.replica;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.identity.Decision;
import io.mq.node.storage.Damage;
import io.mq.node.storage.Divergence;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * An event worth logging. One that an observer reacts to has a record of its own. The others are
 * notes, which are only shown.
 */
public sealed interface ReplicaEvent {

  /** Returns a short description for logs and traces. */
  String describe();

  /** A step in an election, or a leader's lost or regained connection to a follower. */
  record ElectionNote(String describe) implements ReplicaEvent {}

  /** A note about what this node receives from a peer, or sends to one. */
  record PeerNote(String describe) implements ReplicaEvent {}

  /** A note about this node's disk, log, snapshots or queues. */
  record StorageNote(String describe) implements ReplicaEvent {}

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

  /** A leader has restored the data that this node had lost. The node can vote again. */
  record Repaired(Term term, LogIndex index) implements ReplicaEvent {
    @Override
    public String describe() {
      return "repaired in " + term + " up to " + index + "; back in the quorum";
    }
  }

  /** A decision on this node's right to count. The observer hands it to the admission at once. */
  record Decided(Decision decision) implements ReplicaEvent {
    @Override
    public String describe() {
      return decision.describe();
    }
  }

  /** This node's queues differ from those of other nodes, and it does not serve. */
  record Diverged(Divergence divergence) implements ReplicaEvent {
    @Override
    public String describe() {
      return "DIVERGED: " + divergence.text();
    }
  }

  /** Damage was found in a file. */
  record FileDamaged(Damage damage) implements ReplicaEvent {
    @Override
    public String describe() {
      return "DAMAGED: " + damage.describe();
    }
  }

  /** A damaged file was written again, or is no longer needed. */
  record FileRepaired(String file) implements ReplicaEvent {
    @Override
    public String describe() {
      return "replaced the damaged file " + file;
    }
  }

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
}
