package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The decisions on which Raft's safety and liveness depend, one method each, to be read beside the
 * paper. Tests override a method to plant a bug and check that the simulator detects it; nodes
 * always run {@link #SOUND}. Stateless.
 */
public class Rules {

  /** Raft without planted bugs. */
  public static final Rules SOUND = new Rules();

  /** A candidate's log must be at least as complete as the voter's (Raft §5.4.1). */
  public boolean isUpToDate(
      Term candidateLastTerm, LogIndex candidateLastIndex, Term lastTerm, LogIndex lastIndex) {
    if (!candidateLastTerm.equals(lastTerm)) {
      return candidateLastTerm.isAfter(lastTerm);
    }
    return !candidateLastIndex.isBefore(lastIndex);
  }

  /** Pre-votes apply the same check as votes (lesson 6). */
  public boolean isUpToDateForPreVote(
      Term candidateLastTerm, LogIndex candidateLastIndex, Term lastTerm, LogIndex lastIndex) {
    return isUpToDate(candidateLastTerm, candidateLastIndex, lastTerm, lastIndex);
  }

  /** One vote per term (Raft §5.2). */
  public boolean mayVoteFor(Optional<NodeId> vote, NodeId candidate) {
    return vote.isEmpty() || vote.get().equals(candidate);
  }

  /** Replies wait until term and vote are durable (lesson 10). */
  public boolean replyWaitsForHardState(boolean hardStatePending) {
    return hardStatePending;
  }

  /** Only entries of the current term are committed by counting (Raft §5.4.2, lesson 2). */
  public boolean mayCommitByCounting(Term entryTerm, Term leaderTerm) {
    return entryTerm.equals(leaderTerm);
  }

  /** A leader counts only the durable part of its own log (lesson 12). */
  public LogIndex ownMatch(LogIndex durableIndex, LogIndex lastIndex) {
    return durableIndex;
  }

  /** A follower acknowledges only entries that the request covered (lesson 19). */
  public LogIndex acknowledged(Message.AppendRequest request, LogIndex lastIndex) {
    return request.lastIndex();
  }

  /** An acknowledgement waits until its entries are durable. */
  public boolean acknowledgementWaits(LogIndex acknowledged, LogIndex durableIndex) {
    return acknowledged.isAfter(durableIndex);
  }

  /** A follower commits only entries that the request has matched (lesson 20). */
  public LogIndex followerCommit(Message.AppendRequest request, LogIndex lastIndex) {
    return LogIndex.min(request.commit(), request.lastIndex());
  }

  /** The log is truncated only on a conflict of terms (lesson 18). */
  public boolean conflicts(Term existing, Term received) {
    return !existing.equals(received);
  }

  /** Reads require a committed entry of the current term (lesson 3). */
  public boolean mayServeReads(Term termAtCommit, Term leaderTerm) {
    return termAtCommit.equals(leaderTerm);
  }

  /** Membership changes require a committed entry of the current term (lesson 1). */
  public boolean mayChangeMembership(Term termAtCommit, Term leaderTerm) {
    return termAtCommit.equals(leaderTerm);
  }

  /** A majority of the voters, during a change of both the old and the new ones (Raft §6). */
  public Quorum quorum(Configuration configuration) {
    return configuration.quorum();
  }

  /** A leader steps down once a change that removes its vote is committed (Raft §6). */
  public boolean resigns(boolean isVoter) {
    return !isVoter;
  }

  /** One membership change at a time. */
  public boolean changeIsUnderWay(boolean joint, boolean committed) {
    return joint || !committed;
  }

  /** A majority of the new voters must be reachable before a change starts. */
  public boolean couldAgree(Quorum next, Predicate<NodeId> answers) {
    return next.has(answers);
  }

  /** A learner must have caught up before it becomes a voter (lesson 31). */
  public boolean hasCaughtUp(LogIndex match, LogIndex lastIndex, long maxLagEntries) {
    return lastIndex.value() - match.value() <= maxLagEntries;
  }

  /** Entries after a snapshot are kept if the log contains its last entry (lessons 21 and 22). */
  public boolean snapshotIsContained(Optional<Term> termInLog, Term snapshotTerm) {
    return termInLog.isPresent() && termInLog.get().equals(snapshotTerm);
  }

  /** A read round is confirmed by a quorum (lesson 3). */
  public long confirmedRound(Quorum quorum, ToLongFunction<NodeId> ackedRound) {
    return quorum.agreed(ackedRound);
  }

  /** A node with a damaged disk does not vote or campaign. */
  public boolean mayVote(boolean repairing) {
    return !repairing;
  }

  /** A follower with a damaged disk does not count towards a quorum. */
  public boolean counts(boolean repairing) {
    return !repairing;
  }

  /** A repair ends when the barrier is committed and the follower has it. */
  public boolean isRepaired(LogIndex match, LogIndex barrier, LogIndex commit) {
    return !match.isBefore(barrier) && !commit.isBefore(barrier);
  }

  /** A node that hears from a leader rejects vote requests (Raft thesis §4.2.3). */
  public boolean refusesForLiveLeader(boolean hearsLeader, boolean transfer) {
    return hearsLeader && !transfer;
  }

  /** A leader steps down if it has not heard from a quorum for an election timeout. */
  public boolean lostQuorum(long ticksSinceQuorum, RaftSettings settings) {
    return ticksSinceQuorum >= settings.electionTicksMax();
  }

  /**
   * A node with a stalled disk does not lead (lesson 9).
   *
   * @param pendingTicks duration of the current force so far
   * @param forceTicks duration of the previous force
   */
  public boolean diskIsStalled(long pendingTicks, long forceTicks, RaftSettings settings) {
    return pendingTicks > settings.electionTicksMax() + forceTicks;
  }

  /** A follower adopts its leader's log time (lesson 32). */
  public long followedLogTime(long ownTimeMillis, long leaderTimeMillis) {
    return leaderTimeMillis;
  }

  /** Log time never runs backwards (lesson 32). */
  public long raisedLogTime(long logTimeMillis, long entryTimeMillis) {
    return Math.max(logTimeMillis, entryTimeMillis);
  }
}
