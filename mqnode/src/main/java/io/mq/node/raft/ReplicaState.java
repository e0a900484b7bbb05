package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** State shared by the parts of the core: figure 2 of the Raft paper, time, and the output. */
final class ReplicaState {

  final NodeId self;
  final RaftSettings settings;
  final Rules rules;
  final RandomGenerator random;
  final RaftLog log;
  final Durability durability;
  final Configurations configurations;
  final Repair repair;
  final Eligibility eligibility;

  Role role;
  long nowTick;
  Output.Builder out = new Output.Builder();

  private Term term;
  private Optional<NodeId> vote;
  private long logTimeMillis;

  /** The latest log time received from this term's leader. */
  private long leaderTimeMillis;

  ReplicaState(
      NodeId self,
      RaftSettings settings,
      Restored restored,
      RandomGenerator random,
      Rules rules,
      Eligibility eligibility) {
    this.self = self;
    this.settings = settings;
    this.rules = rules;
    this.random = random;
    // A crash may leave a snapshot on disk but not yet the term in which it was committed. No vote
    // in that term can have been sent then.
    boolean behindSnapshot = restored.hardState().term().isBefore(restored.snapshot().term());
    this.term = behindSnapshot ? restored.snapshot().term() : restored.hardState().term();
    this.vote = behindSnapshot ? Optional.empty() : restored.hardState().vote();
    this.log = new RaftLog(restored.snapshot(), restored.entries());
    this.durability = new Durability(log.lastIndex());
    this.repair = new Repair(restored.repair());
    this.eligibility = eligibility;
    this.configurations = new Configurations(restored.snapshot());
    this.logTimeMillis = restored.snapshot().timeMillis();
    for (Entry entry : restored.entries()) {
      configurations.appended(entry);
      logTimeMillis = rules.raisedLogTime(logTimeMillis, entry.timeMillis());
    }
    Check.that(
        !log.lastTerm().isAfter(term), "the hard state is not behind the log", log.lastTerm());
    this.role = new Role.Follower(Optional.empty(), 0);
  }

  Term term() {
    return term;
  }

  Optional<NodeId> vote() {
    return vote;
  }

  long logTimeMillis() {
    return logTimeMillis;
  }

  HardState hardState() {
    return new HardState(term, vote);
  }

  Configuration configuration() {
    return configurations.current();
  }

  Quorum quorum() {
    return rules.quorum(configuration());
  }

  boolean isConfigurationCommitted() {
    return !configurations.currentIndex().isAfter(log.commitIndex());
  }

  void tick() {
    nowTick++;
    logTimeMillis += settings.tickMillis();
  }

  /**
   * Sets a follower's log time to the leader's; its own clock only fills the gaps between messages.
   * Otherwise a node with a fast clock would expire leases and sessions early once it leads. Log
   * time is never behind the log.
   */
  void followTime(long timeMillis) {
    if (timeMillis >= leaderTimeMillis) { // Ignore reordered messages.
      leaderTimeMillis = timeMillis;
      logTimeMillis = rules.followedLogTime(logTimeMillis, timeMillis);
      logTimeMillis = rules.raisedLogTime(logTimeMillis, log.timeMillisAt(log.lastIndex()));
    }
  }

  /** Enters a later term and clears the vote. */
  void enterTerm(Term later) {
    Check.that(later.isAfter(term), "the term does not fall", later);
    term = later;
    vote = Optional.empty();
    leaderTimeMillis = 0;
    out.hardStateChanged();
  }

  boolean mayVote(Term candidateLastTerm) {
    return eligibility.mayVote(rules.mayVote(repair.isUnderWay()), candidateLastTerm);
  }

  void voteFor(NodeId candidate) {
    if (eligibility.isBlank()) {
      repair.cancel();
      out.repaired();
    }
    eligibility.voted();
    if (!vote.equals(Optional.of(candidate))) {
      vote = Optional.of(candidate);
      out.hardStateChanged();
    }
  }

  boolean hardStatePending() {
    return out.isHardStateChanged() || durability.hardStatePending();
  }

  boolean diskIsStalled() {
    return rules.diskIsStalled(durability.pendingTicks(nowTick), forceTicks(), settings);
  }

  /** Returns how long a force takes if that is too long for elections, otherwise 0. */
  long slowForceMillis() {
    long ticks = Math.max(durability.forceTicks(), durability.pendingTicks(nowTick));
    return ticks > settings.maxForceTicks() ? ticks * settings.tickMillis() : 0;
  }

  /** Returns how long the next force may take, judging by the last one. */
  long forceTicks() {
    return Math.min(durability.forceTicks(), settings.maxForceTicks());
  }

  /** Returns true if a follower has replied within the longest election timeout. */
  boolean isActive(Progress follower) {
    return nowTick - follower.heardAtTick() < settings.electionTicksMax();
  }

  /** Creates and appends an entry as leader. */
  Entry append(Entry.Kind kind, ByteBuffer payload) {
    Entry entry = Entry.of(log.lastIndex().next(), term, kind, logTimeMillis, payload);
    append(entry);
    return entry;
  }

  /** Appends a received entry. */
  void append(Entry entry) {
    log.append(entry);
    configurations.appended(entry);
    logTimeMillis = rules.raisedLogTime(logTimeMillis, entry.timeMillis());
    out.write(entry);
  }

  /** Removes the log from {@code from} on. */
  void truncate(LogIndex from) {
    log.truncate(from);
    durability.truncated(from);
    configurations.truncated(from);
  }

  void compact(LogIndex upTo) {
    if (upTo.isAfter(log.snapshot().index())) {
      log.compact(pointAt(upTo));
      configurations.compacted(upTo);
    }
  }

  /** Replaces the log with a snapshot. */
  void restart(SnapshotPoint installed) {
    log.restart(installed);
    durability.restarted(installed.index());
    configurations.restarted(installed);
    logTimeMillis = rules.raisedLogTime(logTimeMillis, installed.timeMillis());
    out.restore(installed);
  }

  /** Describes a snapshot up to {@code index}. */
  SnapshotPoint pointAt(LogIndex index) {
    return new SnapshotPoint(
        index, log.termAt(index), log.timeMillisAt(index), configurations.at(index));
  }

  /** Replies as soon as the current term and vote are durable (lesson 10). */
  void reply(NodeId to, Message message) {
    if (rules.replyWaitsForHardState(hardStatePending())) {
      out.sendAfterPersist(to, message);
    } else {
      out.sendNow(to, message);
    }
  }

  /** Returns the leader of this term, if known. */
  Optional<NodeId> leader() {
    if (role instanceof Role.Follower follower) {
      return follower.leader;
    }
    return role instanceof Role.Leader ? Optional.of(self) : Optional.empty();
  }
}
