package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.random.RandomGenerator;

/**
 * Raft as a pure state machine: each {@link Input} yields an {@link Output}, which an {@link
 * OutputHandler} carries out (see the package's description for the contract).
 *
 * <p>The same inputs and random numbers give the same outputs. Not thread-safe.
 */
public final class RaftCore {

  private final ReplicaState state;
  private final Replication replication;
  private final Election election;
  private final AppendHandler appendHandler;
  private final Membership membership;

  /**
   * Creates a replica that has just started.
   *
   * @param random draws election timeouts; must differ between replicas
   * @param rules {@link Rules#SOUND}, except in tests that plant a bug
   * @param eligibility {@link Eligibility#ALL} gives the Raft of the paper
   * @throws IllegalStateException if the restored state contradicts itself
   */
  public RaftCore(
      NodeId self,
      RaftSettings settings,
      Restored restored,
      RandomGenerator random,
      Rules rules,
      Eligibility eligibility) {
    this.state = new ReplicaState(self, settings, restored, random, rules, eligibility);
    this.replication = new Replication(state);
    this.election = new Election(state, replication);
    this.appendHandler = new AppendHandler(state);
    this.membership = new Membership(state, replication, election);
  }

  /**
   * Handles one input.
   *
   * @throws IllegalStateException if an invariant is violated; the replica must not be used again
   */
  public Output step(Input input) {
    state.out = new Output.Builder();
    switch (input) {
      case Input.Tick _ -> tick();
      case Input.Receive(NodeId from, Message message) -> receive(from, message);
      case Input.Persisted persisted -> persisted(persisted);
      case Input.StartElection _ -> election.start();
      case Input.Compact(LogIndex upTo) -> state.compact(upTo);
      case Input.InstallSnapshot install -> install(install);
      case Input.Propose _,
          Input.Read _,
          Input.LinkUp _,
          Input.LinkDown _,
          Input.TransferLeadership _,
          Input.ChangeMembership _,
          Input.SnapshotSent _ -> {
        if (state.role instanceof Role.Leader leader) {
          stepLeader(leader, input);
        } else {
          stepOther(input);
        }
      }
    }
    if (state.role instanceof Role.Leader leader) {
      membership.advance(leader);
    }
    // The leader may have resigned.
    if (state.role instanceof Role.Leader leader) {
      replication.confirmReads(leader);
    }
    return state.out.finish(state);
  }

  /** Returns true if a write has taken so long that this node must not lead. */
  public boolean diskIsStalled() {
    return state.diskIsStalled();
  }

  private void tick() {
    state.tick();
    election.tick();
    if (state.role instanceof Role.Leader leader) {
      replication.tick(leader);
    }
  }

  /**
   * Enters a later term before handling the message (Raft §5.1). Exceptions: pre-votes never change
   * the term, and vote requests only if this node does not hear from a leader.
   */
  private void receive(NodeId from, Message message) {
    if (from.equals(state.self) || !state.eligibility.hears(from)) {
      return;
    }
    switch (message) {
      case Message.PreVoteRequest request -> election.receive(from, request);
      case Message.PreVoteReply reply -> election.receive(from, reply);
      case Message.VoteRequest request -> election.receive(from, request);
      case Message.AppendRequest request when request.term().isBefore(state.term()) ->
          appendHandler.rejectOldTerm(from, request);
      case Message.AppendRequest request -> {
        enterLaterTerm(message, Optional.of(from));
        election.heard(from);
        state.eligibility.follows(from);
        appendHandler.receive(from, request);
        state.followTime(request.timeMillis());
      }
      case Message.Repaired repaired -> {
        enterLaterTerm(message, Optional.empty());
        if (state.repair.end(repaired)) {
          state.eligibility.repaired();
          state.out.repaired();
        }
      }
      case Message.VoteReply _,
          Message.AppendAccepted _,
          Message.AppendRejected _,
          Message.Repairing _,
          Message.TimeoutNow _ -> {
        enterLaterTerm(message, Optional.empty());
        if (message.term().equals(state.term())) {
          receiveInTerm(from, message);
        }
      }
    }
  }

  private void enterLaterTerm(Message message, Optional<NodeId> leader) {
    if (message.term().isAfter(state.term())) {
      election.enterTerm(message.term(), leader);
    }
  }

  /** Ignores replies to a leader that arrive after the role has changed (lesson 7). */
  private void receiveInTerm(NodeId from, Message message) {
    switch (message) {
      case Message.VoteReply reply -> election.receive(from, reply);
      case Message.TimeoutNow timeoutNow -> election.receive(from, timeoutNow);
      default -> {
        if (state.role instanceof Role.Leader leader) {
          replication.receive(leader, from, message);
        }
      }
    }
  }

  private void stepLeader(Role.Leader leader, Input input) {
    switch (input) {
      case Input.Propose propose -> replication.propose(leader, propose.payloads());
      case Input.Read(long readId) -> replication.read(leader, readId);
      case Input.LinkUp(NodeId peer) -> replication.linkChanged(leader, peer, true);
      case Input.LinkDown(NodeId peer) -> replication.linkChanged(leader, peer, false);
      case Input.TransferLeadership(NodeId target) -> replication.transfer(leader, target);
      case Input.ChangeMembership change -> membership.change(leader, change);
      case Input.SnapshotSent sent -> replication.snapshotSent(leader, sent);
      default -> throw new IllegalStateException("the same in every role: " + input);
    }
  }

  private void stepOther(Input input) {
    switch (input) {
      case Input.Propose _ -> state.out.answer(new Output.Proposal.NotLeader(state.leader()));
      case Input.Read(long readId) ->
          state.out.answer(new Output.ReadAnswer.NotLeader(readId, state.leader()));
      case Input.LinkUp(NodeId peer) -> election.linkUp(peer);
      case Input.LinkDown(NodeId peer) -> election.linkDown(peer);
      case Input.TransferLeadership _, Input.ChangeMembership _ ->
          state.out.answer(new Output.AdminAnswer.NotLeader(state.leader()));
      case Input.SnapshotSent _ -> {}
      default -> throw new IllegalStateException("the same in every role: " + input);
    }
  }

  private void persisted(Input.Persisted persisted) {
    state.durability.persisted(persisted.sequence(), state.nowTick);
    election.persisted();
    if (state.role instanceof Role.Leader leader) {
      replication.persisted(leader);
    }
  }

  /** Ignores snapshots of earlier terms, like any other message. */
  private void install(Input.InstallSnapshot install) {
    if (!state.eligibility.hears(install.from())) {
      return;
    }
    if (install.term().isAfter(state.term())) {
      election.enterTerm(install.term(), Optional.of(install.from()));
    }
    if (install.term().equals(state.term())) {
      election.heard(install.from());
      state.eligibility.follows(install.from());
      appendHandler.install(install.from(), install.snapshot());
    }
  }

  /**
   * Describes a snapshot of the state after {@code applied}.
   *
   * @param applied an index that was applied and is still in the log
   */
  public SnapshotPoint snapshotPoint(LogIndex applied) {
    return state.pointAt(applied);
  }

  /**
   * Returns how many upcoming ticks may be delivered late, all at once, because no timer expires
   * during them. Any other input ends that period. At most the time between two heartbeats.
   */
  public int quietTicks() {
    if (state.durability.pendingTicks(state.nowTick + 1) > 0
        || state.log.appliedIndex().isBefore(state.log.commitIndex())
        || state.repair.isUnderWay()) {
      return 0;
    }
    long due =
        state.role instanceof Role.Leader leader
            ? Math.min(replication.ticksUntilDue(leader), election.ticksUntilQuorumIsLost(leader))
            : election.ticksUntilTimeout();
    return Math.clamp(due - 1, 0, state.settings.heartbeatTicks());
  }

  /** Counts up to {@link #quietTicks} ticks at once. */
  public void passQuietTicks(int ticks) {
    Check.that(ticks <= quietTicks(), "ticks on which a timer expires are delivered", ticks);
    for (int i = 0; i < ticks; i++) {
      state.tick();
    }
  }

  /** Returns the ticks until this node starts an election unless it hears from a leader. */
  public long ticksUntilElection() {
    return election.ticksUntilTimeout();
  }

  /** Returns an entry that is still in the log. */
  public Entry entry(LogIndex index) {
    return state.log.at(index);
  }

  /** Returns the entries from {@code first} on that are still in the log, for inspection. */
  public List<Entry> entriesFrom(LogIndex first) {
    return state.log.slice(
        LogIndex.max(first, state.log.firstIndex()), state.log.lastIndex(), Long.MAX_VALUE);
  }

  /** Returns up to {@code max} entries from {@code first} on that are still in the log. */
  public List<Entry> entriesFrom(LogIndex first, int max) {
    LogIndex from = LogIndex.max(first, state.log.firstIndex());
    LogIndex to = LogIndex.min(from.plus(max - 1), state.log.lastIndex());
    return state.log.slice(from, to, Long.MAX_VALUE);
  }

  /** Returns the current role. */
  public RaftStatus.RoleName role() {
    return state.role.name();
  }

  /** Returns the current term. */
  public Term term() {
    return state.term();
  }

  /** Returns the leader of the current term, if known. */
  public Optional<NodeId> leader() {
    return state.leader();
  }

  /** Returns the leader unless the connection to it is lost; clients are redirected there. */
  public Optional<NodeId> reachableLeader() {
    return state.role instanceof Role.Follower follower && !follower.leaderReachable
        ? Optional.empty()
        : state.leader();
  }

  /** Returns the newest configuration in the log, committed or not (Raft §6). */
  public Configuration configuration() {
    return state.configuration();
  }

  /** Returns true if this node repairs a damaged disk and does not count towards a quorum. */
  public boolean isRepairing() {
    return state.repair.isUnderWay() && !state.eligibility.isBlank();
  }

  /** Returns the vote of this node in the current term. */
  public Optional<NodeId> vote() {
    return state.vote();
  }

  /** Returns the last index that is known to be on this node's disk. */
  public LogIndex durableIndex() {
    return state.durability.durableIndex();
  }

  /** Returns the commit index. */
  public LogIndex commitIndex() {
    return state.log.commitIndex();
  }

  /** Returns true if an entry of the current term is committed, and so all of earlier terms. */
  public boolean hasCommittedInTerm() {
    return state.log.termAt(state.log.commitIndex()).equals(state.term());
  }

  /** Returns the last index of the log. */
  public LogIndex lastIndex() {
    return state.log.lastIndex();
  }

  /** Returns the term of the last entry of the log. */
  public Term lastTerm() {
    return state.log.lastTerm();
  }

  /** Returns the term of the entry at {@link #logStart}; zero before the first compaction. */
  public Term logStartTerm() {
    return state.log.snapshot().term();
  }

  /** Returns the index before the first entry in memory. */
  public LogIndex logStart() {
    return state.log.snapshot().index();
  }

  /** Returns the approximate heap size of the log. */
  public long logMemoryBytes() {
    return state.log.memoryBytes();
  }

  /** Returns the target of a leadership transfer in progress. */
  public Optional<NodeId> handingOver() {
    return state.role instanceof Role.Leader leader
        ? leader.transfer.map(Role.Transfer::target)
        : Optional.empty();
  }

  /** Returns a counter that grows with each change of {@link #configuration()}. */
  public long configurationChanges() {
    return state.configurations.changes();
  }

  /** Returns true if no membership change is in progress. */
  public boolean isConfigurationSettled() {
    return !state.configuration().isJoint() && state.isConfigurationCommitted();
  }

  /** Returns the addresses of all members, including those being removed. */
  public SortedMap<NodeId, String> addresses() {
    return state.configurations.addresses(state.log.commitIndex());
  }

  /** Returns the log time in milliseconds (lesson 32). */
  public long logTimeMillis() {
    return state.logTimeMillis();
  }

  /** Returns the current state. */
  public RaftStatus status() {
    Optional<Role.Leader> leader =
        state.role instanceof Role.Leader role ? Optional.of(role) : Optional.empty();
    return new RaftStatus(
        state.self,
        state.role.name(),
        state.term(),
        state.vote(),
        state.leader(),
        state.log.firstIndex(),
        state.log.lastIndex(),
        state.log.lastTerm(),
        state.durability.durableIndex(),
        state.log.commitIndex(),
        state.log.appliedIndex(),
        state.logTimeMillis(),
        state.durability.pendingTicks(state.nowTick),
        state.slowForceMillis(),
        leader.flatMap(role -> role.transfer).map(Role.Transfer::target),
        state.configuration(),
        isConfigurationSettled(),
        leader.map(this::followers).orElse(List.of()),
        isRepairing());
  }

  private List<RaftStatus.FollowerStatus> followers(Role.Leader leader) {
    List<RaftStatus.FollowerStatus> followers = new ArrayList<>();
    leader.followers.forEach((node, progress) ->
        followers.add(
            new RaftStatus.FollowerStatus(
                node,
                progress.matchIndex(),
                progress.nextIndex(),
                progress.modeName(),
                progress.inflightBytes(),
                state.isActive(progress),
                state.nowTick - progress.heardAtTick(),
                progress.isRepairing())));
    return followers;
  }
}
