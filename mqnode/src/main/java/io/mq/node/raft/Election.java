package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Election timeouts, pre-votes, votes, and stepping down (Raft §5.2). */
final class Election {

  /** Number of quick election attempts after the link to the leader breaks. */
  private static final int QUICK_ATTEMPTS = 4;

  /** Ticks by which nodes stagger their first quick attempts; doubles with each attempt. */
  private static final int QUICK_TICKS = 5;

  /** The last contact with a follower that does not count towards the quorum. */
  private static final long NEVER = Long.MIN_VALUE / 2;

  private static final String MAY_NOT_VOTE = "its disk is new or under repair";

  private final ReplicaState state;
  private final Replication replication;

  private long timerStartTick;
  private int timeoutTicks;
  private int quickAttempt = QUICK_ATTEMPTS;
  private int quickRank;
  private Term deferredIn = Term.ZERO;

  Election(ReplicaState state, Replication replication) {
    this.state = state;
    this.replication = replication;
    restartTimer();
  }

  void tick() {
    switch (state.role) {
      case Role.Leader leader -> tickLeader(leader);
      case Role.Candidate _ when state.diskIsStalled() -> follow(Optional.empty());
      case Role.Follower _, Role.PreCandidate _, Role.Candidate _ -> {
        if (state.hardStatePending() && !state.diskIsStalled()) {
          timerStartTick++; // Time spent on this node's own disk does not count.
        }
        if (state.nowTick - timerStartTick >= timeoutTicks) {
          timeout();
        }
      }
    }
  }

  private void tickLeader(Role.Leader leader) {
    if (state.diskIsStalled() || hasLostQuorum(leader)) {
      follow(Optional.empty());
    }
  }

  private boolean hasLostQuorum(Role.Leader leader) {
    return state.rules.lostQuorum(state.nowTick - quorumHeardAtTick(leader), state.settings);
  }

  private long quorumHeardAtTick(Role.Leader leader) {
    return state
        .quorum()
        .agreed(node ->
            node.equals(state.self) ? state.nowTick : heardAtTick(leader.followers.get(node)));
  }

  /** Returns the ticks until this leader steps down if it hears from no follower. */
  long ticksUntilQuorumIsLost(Role.Leader leader) {
    return quorumHeardAtTick(leader) + state.settings.electionTicksMax() - state.nowTick;
  }

  /** Returns the ticks until the election timeout expires. */
  long ticksUntilTimeout() {
    return timerStartTick + timeoutTicks - state.nowTick;
  }

  private long heardAtTick(Progress follower) {
    return state.rules.counts(follower.isRepairing()) ? follower.heardAtTick() : NEVER;
  }

  private void timeout() {
    noteTimeout();
    quickAttempt = Math.min(quickAttempt + 1, QUICK_ATTEMPTS);
    restartTimer();
    if (mayCampaign()) {
      state.role = new Role.PreCandidate(new Role.Ballot(), votes());
      noteAsked(state.term().next(), "pre-votes");
      others().forEach(this::askForPreVote);
      countPreVotes();
    } else if (state.leader().isPresent()) {
      state.role = new Role.Follower(Optional.empty(), state.nowTick);
    }
  }

  private void noteTimeout() {
    switch (state.role) {
      case Role.Follower follower when follower.leader.isPresent() && follower.leaderReachable -> {
        long millis = (state.nowTick - follower.heardAtTick) * state.settings.tickMillis();
        state.out.note(
            "has not heard from leader " + follower.leader.get() + " for " + millis + "ms");
      }
      case Role.PreCandidate(Role.Ballot ballot, _) ->
          noteNoMajority(state.term().next(), "pre-votes", ballot);
      case Role.Candidate(Role.Ballot ballot) -> noteNoMajority(state.term(), "votes", ballot);
      case Role.Follower _, Role.Leader _ -> {}
    }
  }

  private void noteNoMajority(Term term, String votes, Role.Ballot ballot) {
    String granted =
        ballot.granted().isEmpty()
            ? "no " + votes + " from others"
            : votes + " only from " + names(ballot.granted());
    state.out.note("has no majority for " + term + " yet: " + granted);
  }

  private void noteAsked(Term term, String votes) {
    if (!others().isEmpty()) {
      state.out.note("asks for " + votes + " for " + term);
    }
  }

  private void noteAnswer(NodeId candidate, String vote, Term term, Optional<String> refusal) {
    String verb = refusal.isEmpty() ? "grants " : "refuses ";
    String reason = refusal.orElse(candidate + "'s log is up to date");
    state.out.note(verb + candidate + " " + vote + " for " + term + ": " + reason);
  }

  private static String names(Collection<NodeId> nodes) {
    return String.join(", ", nodes.stream().map(NodeId::toString).toList());
  }

  private void askForPreVote(NodeId node) {
    state.out.sendNow(
        node,
        new Message.PreVoteRequest(
            state.term().next(), state.log.lastIndex(), state.log.lastTerm()));
  }

  /** Only voters that can persist a vote, and cannot have lost one, may become candidates. */
  private boolean mayCampaign() {
    return state.configurations.mayCampaign(state.self, state.log.commitIndex())
        && !state.diskIsStalled()
        && state.mayVote(state.log.lastTerm());
  }

  private void campaign(boolean transfer) {
    state.enterTerm(state.term().next());
    state.voteFor(state.self);
    state.role = new Role.Candidate(new Role.Ballot());
    restartTimer();
    Message.VoteRequest request =
        new Message.VoteRequest(
            state.term(), state.log.lastIndex(), state.log.lastTerm(), transfer);
    noteAsked(state.term(), "votes");
    others().forEach(node -> state.reply(node, request));
    countVotes();
  }

  private List<NodeId> others() {
    return votersWithout(state.self);
  }

  private List<NodeId> votersWithout(NodeId excluded) {
    return state.configuration().members().stream()
        .filter(node -> !node.equals(excluded) && state.configuration().isVoter(node))
        .toList();
  }

  /**
   * Repeats a pre-vote request that was lost because the link was down, as happens when nodes start
   * at the same time.
   */
  void linkUp(NodeId peer) {
    if (state.role instanceof Role.PreCandidate(Role.Ballot ballot, _)
        && others().contains(peer)
        && !ballot.hasVoteOf(peer)) {
      askForPreVote(peer);
    }
  }

  /** Prepares a quick election if the link to the leader breaks. */
  void linkDown(NodeId peer) {
    if (state.role instanceof Role.Follower follower
        && follower.leaderReachable
        && follower.leader.equals(Optional.of(peer))) {
      state.out.note("lost the connection to leader " + peer);
      follower.leaderReachable = false;
      quickAttempt = 0;
      quickRank = rankWithout(peer);
      restartTimer();
    }
  }

  /** Answers a pre-vote request without changing term or role (Raft thesis §9.6). */
  void receive(NodeId from, Message.PreVoteRequest request) {
    Optional<String> refusal = refusal(from, request);
    noteAnswer(from, "a pre-vote", request.term(), refusal);
    boolean granted = refusal.isEmpty();
    if (granted) {
      deferTo(request.term());
    }
    state.reply(from, new Message.PreVoteReply(granted ? request.term() : state.term(), granted));
  }

  /** Returns why this node refuses, in words in which "it" is this node. */
  private Optional<String> refusal(NodeId candidate, Message.PreVoteRequest request) {
    if (state.rules.refusesForLiveLeader(hearsLeader(), false)) {
      return Optional.of(liveLeader());
    }
    if (!request.term().isAfter(state.term())) {
      return Optional.of(laterTerm());
    }
    if (!state.mayVote(request.lastTerm())) {
      return Optional.of(MAY_NOT_VOTE);
    }
    return state.rules.isUpToDateForPreVote(
            request.lastTerm(), request.lastIndex(), state.log.lastTerm(), state.log.lastIndex())
        ? Optional.empty()
        : Optional.of(behind(candidate, request.lastTerm(), request.lastIndex()));
  }

  /** Applies to a request of the current term. */
  private Optional<String> refusal(NodeId candidate, Message.VoteRequest request) {
    if (!state.mayVote(request.lastTerm())) {
      return Optional.of(MAY_NOT_VOTE);
    }
    if (!state.rules.mayVoteFor(state.vote(), candidate)) {
      NodeId vote = state.vote().orElse(state.self);
      return Optional.of(
          "it has voted for " + (vote.equals(state.self) ? "itself" : vote.toString()));
    }
    return state.rules.isUpToDate(
            request.lastTerm(), request.lastIndex(), state.log.lastTerm(), state.log.lastIndex())
        ? Optional.empty()
        : Optional.of(behind(candidate, request.lastTerm(), request.lastIndex()));
  }

  private String laterTerm() {
    return "its own term is already " + state.term();
  }

  private String liveLeader() {
    NodeId leader = state.leader().orElse(state.self);
    return leader.equals(state.self) ? "it is the leader" : "it still hears leader " + leader;
  }

  /** The candidate's last entry is older than that of this node (Raft §5.4.1). */
  private String behind(NodeId candidate, Term lastTerm, LogIndex lastIndex) {
    return "%s's log is behind (entry %s of %s, against its own %s of %s)"
        .formatted(candidate, lastIndex, lastTerm, state.log.lastIndex(), state.log.lastTerm());
  }

  /**
   * Gives a candidate time to force its own vote before it requests others. Without this, all nodes
   * with slow disks become candidates in the same term. Happens once per term, so that a candidate
   * that cannot hear the answers does not delay the others for long.
   */
  private void deferTo(Term term) {
    if (term.isAfter(deferredIn)) {
      deferredIn = term;
      timerStartTick += 2 * state.forceTicks();
    }
  }

  /** Counts a pre-vote, or enters the later term of a rejection. */
  void receive(NodeId from, Message.PreVoteReply reply) {
    if (!reply.granted() && reply.term().isAfter(state.term())) {
      enterTerm(reply.term(), Optional.empty());
    } else if (state.role instanceof Role.PreCandidate(Role.Ballot ballot, _)
        && (!reply.granted() || reply.term().equals(state.term().next()))) {
      ballot.add(from, reply.granted());
      countPreVotes();
    }
  }

  /** Answers a vote request (Raft §5.2, §5.4.1). */
  void receive(NodeId from, Message.VoteRequest request) {
    Optional<String> refusal;
    if (state.rules.refusesForLiveLeader(hearsLeader(), request.transfer())) {
      refusal = Optional.of(liveLeader());
    } else if (request.term().isBefore(state.term())) {
      refusal = Optional.of(laterTerm());
    } else {
      if (request.term().isAfter(state.term())) {
        enterTerm(request.term(), Optional.empty());
      }
      refusal = refusal(from, request);
    }
    noteAnswer(from, "its vote", request.term(), refusal);
    boolean granted = refusal.isEmpty();
    if (granted) {
      state.voteFor(from);
      follow(Optional.empty());
    }
    state.reply(from, new Message.VoteReply(state.term(), granted));
  }

  /** Counts a vote of the current term. */
  void receive(NodeId from, Message.VoteReply reply) {
    votes().ifPresent(ballot -> ballot.add(from, reply.granted()));
    countVotes();
  }

  /** Returns the votes of this term if this node is or was a candidate in it. */
  private Optional<Role.Ballot> votes() {
    return switch (state.role) {
      case Role.Candidate(Role.Ballot votes) -> Optional.of(votes);
      case Role.PreCandidate(_, Optional<Role.Ballot> votes) -> votes;
      case Role.Follower _, Role.Leader _ -> Optional.empty();
    };
  }

  /** Starts an election at the leader's request (Raft thesis §3.10). */
  void receive(NodeId from, Message.TimeoutNow message) {
    if (state.leader().equals(Optional.of(from)) && mayCampaign()) {
      state.out.note("starts an election at the request of leader " + from);
      campaign(true);
    }
  }

  /** Starts an election at an operator's request, even if there is a leader. */
  void start() {
    if (state.role instanceof Role.Leader) {
      state.out.answer(new Output.AdminAnswer.Refused("this node is already the leader"));
    } else if (!mayCampaign()) {
      state.out.answer(
          new Output.AdminAnswer.Refused(
              "this node cannot vote: it is not a voter, or its disk is stalled or damaged"));
    } else {
      state.out.note("starts an election at the request of an operator");
      campaign(true);
      state.out.answer(new Output.AdminAnswer.Started());
    }
  }

  /** Counts votes again: this node's own vote may have become durable (lesson 10). */
  void persisted() {
    countVotes();
  }

  private boolean hearsLeader() {
    return switch (state.role) {
      case Role.Follower follower ->
          follower.leader.isPresent()
              && follower.leaderReachable
              && state.nowTick - follower.heardAtTick < state.settings.electionTicksMin();
      case Role.PreCandidate _, Role.Candidate _ -> false;
      case Role.Leader _ -> true;
    };
  }

  private void countPreVotes() {
    if (state.role instanceof Role.PreCandidate(Role.Ballot ballot, _) && isWon(ballot, true)) {
      campaign(false);
    }
  }

  private void countVotes() {
    boolean ownVoteIsDurable = !state.rules.replyWaitsForHardState(state.hardStatePending());
    if (votes().filter(votes -> isWon(votes, ownVoteIsDurable)).isPresent()) {
      Collection<NodeId> granted = votes().orElseThrow().granted();
      String and =
          granted.isEmpty() ? "" : granted.size() == 1 ? " and that of " : " and those of ";
      state.out.note("wins " + state.term() + " with its own vote" + and + names(granted));
      lead();
    }
  }

  private boolean isWon(Role.Ballot ballot, boolean ownVote) {
    return state
        .quorum()
        .has(node -> node.equals(state.self) ? ownVote : ballot.granted().contains(node));
  }

  private void lead() {
    Role.Leader leader = new Role.Leader();
    state.role = leader;
    quickAttempt = QUICK_ATTEMPTS;
    replication.begin(leader);
  }

  /** Enters a later term that a message has shown. */
  void enterTerm(Term later, Optional<NodeId> leader) {
    state.enterTerm(later);
    leaveRole(leader);
  }

  /** Notes a message from this term's leader. */
  void heard(NodeId leader) {
    if (state.role instanceof Role.Follower follower
        && follower.leader.equals(Optional.of(leader))) {
      follower.heardAtTick = state.nowTick;
      if (follower.leaderReachable) {
        timerStartTick = state.nowTick;
        return;
      }
    }
    Check.that(!(state.role instanceof Role.Leader), "one leader per term", leader);
    follow(Optional.of(leader));
  }

  void stepDown() {
    follow(Optional.empty());
  }

  /** Becomes a follower and restarts the election timer. */
  private void follow(Optional<NodeId> leader) {
    leaveRole(leader);
    quickAttempt = QUICK_ATTEMPTS;
    restartTimer();
  }

  /**
   * Becomes a follower. The election timer keeps running, because a later term does not mean that
   * there is a leader; only a former leader, which had no timer, starts one.
   */
  private void leaveRole(Optional<NodeId> leader) {
    if (state.role instanceof Role.Leader old) {
      replication.end(old, leader);
      restartTimer();
    }
    state.role = new Role.Follower(leader, state.nowTick);
  }

  /**
   * When a leader dies, all followers notice at the same time. They first try in the order of their
   * ids to avoid split votes. Ranks alone can livelock (Raft §5.2), so that after a few attempts
   * the timeouts are random.
   */
  private void restartTimer() {
    timerStartTick = state.nowTick;
    if (quickAttempt < QUICK_ATTEMPTS) {
      timeoutTicks =
          quickRank * (QUICK_TICKS << quickAttempt) + draw(1 << quickAttempt, 2 << quickAttempt);
      if (timeoutTicks < state.settings.electionTicksMin()) {
        return;
      }
    }
    timeoutTicks = draw(state.settings.electionTicksMin(), state.settings.electionTicksMax());
  }

  private int rankWithout(NodeId lost) {
    return (int) votersWithout(lost).stream().takeWhile(node -> !node.equals(state.self)).count();
  }

  private int draw(int min, int max) {
    return state.random.nextInt(min, max + 1);
  }
}
