package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The state of a replica between two steps.
 *
 * @param logTimeMillis the log time, which never runs backwards (lesson 32)
 * @param pendingWriteTicks age of the oldest write that is not durable, 0 without one
 * @param slowForceMillis how long a force takes if that is too long for elections, otherwise 0
 * @param handingOver target of a leadership transfer in progress
 * @param settled true if no membership change is in progress
 * @param followers the leader's view of the other members, ordered by id; empty on other nodes
 * @param repairing true if this node repairs a damaged disk and does not count towards a quorum
 */
public record RaftStatus(
    NodeId self,
    RoleName role,
    Term term,
    Optional<NodeId> vote,
    Optional<NodeId> leader,
    LogIndex firstIndex,
    LogIndex lastIndex,
    Term lastTerm,
    LogIndex durableIndex,
    LogIndex commitIndex,
    LogIndex appliedIndex,
    long logTimeMillis,
    long pendingWriteTicks,
    long slowForceMillis,
    Optional<NodeId> handingOver,
    Configuration configuration,
    boolean settled,
    List<FollowerStatus> followers,
    boolean repairing) {

  /** The role of a replica. */
  public enum RoleName {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
  }

  /**
   * Replication progress of a follower.
   *
   * @param matchIndex last index known to be durable on the follower
   * @param nextIndex next index to send
   * @param mode {@code probe}, {@code replicate} or {@code snapshot}
   * @param inflightBytes size of the entries sent but not acknowledged
   * @param active true if the follower has replied within the longest election timeout
   * @param silentTicks time since its last reply
   * @param repairing true if the follower repairs a damaged disk
   */
  public record FollowerStatus(
      NodeId node,
      LogIndex matchIndex,
      LogIndex nextIndex,
      String mode,
      long inflightBytes,
      boolean active,
      long silentTicks,
      boolean repairing) {

    /** Returns true if the follower gets new entries at once: its log is known to match. */
    public boolean isReplicating() {
      return mode.equals("replicate");
    }

    /** Returns the short form for logs and traces. */
    public String describe() {
      return "%s %s match %s next %s%s%s%s"
          .formatted(
              node,
              mode,
              matchIndex,
              nextIndex,
              inflightBytes == 0 ? "" : " inflight " + inflightBytes + " bytes",
              active ? "" : " silent",
              repairing ? " repairing" : "");
    }
  }

  /** Returns {@code voter}, {@code learner}, {@code joining} or {@code removed}. */
  public String membership() {
    if (configuration.isVoter(self)) {
      return "voter";
    }
    if (configuration.learners().contains(self)) {
      return "learner";
    }
    return configuration.isOutside(self) ? "removed" : "joining";
  }

  /** Returns the role in lower case, such as {@code pre-candidate}. */
  public String roleText() {
    return role.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the short form for logs and traces. */
  public String describe() {
    return self
        + (" " + roleText() + " " + term)
        + vote.map(node -> " vote " + node).orElse("")
        + leader.map(node -> " leader " + node).orElse("")
        + (" last " + lastTerm.value() + "/" + lastIndex + " durable " + durableIndex)
        + (" commit " + commitIndex + " applied " + appliedIndex)
        + (pendingWriteTicks == 0 ? "" : " write pending for " + pendingWriteTicks + " ticks")
        + handingOver.map(node -> " handing over to " + node).orElse("")
        + (repairing ? " repairing" : "");
  }
}
