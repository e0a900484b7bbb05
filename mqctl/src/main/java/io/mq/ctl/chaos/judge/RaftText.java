package io.mq.ctl.chaos.judge;

import io.mq.shared.check.Sentence;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.check.raft.RaftState;

/** The words for the rules of Raft, and for the states that nodes report. */
public final class RaftText {

  public static final String NONE = "-";

  private RaftText() {}

  /** Returns the paper's name of a rule, or ours if it has none. */
  public static String name(RaftRule rule) {
    return switch (rule) {
      case ELECTION_SAFETY -> "Election Safety";
      case LEADER_COMPLETENESS -> "Leader Completeness";
      case STATE_MACHINE_SAFETY -> "State Machine Safety";
      case RISING_TERMS -> "Rising Terms";
      case ONE_VOTE_PER_TERM -> "One Vote per Term";
      case DURABLE_COMMITS -> "Durable Commits";
      case MAJORITY_OF_VOTES -> "Majority of Votes";
    };
  }

  private static String section(RaftRule rule) {
    return switch (rule) {
      case RISING_TERMS -> "5.1";
      case ELECTION_SAFETY, ONE_VOTE_PER_TERM, MAJORITY_OF_VOTES -> "5.2";
      case DURABLE_COMMITS -> "5.3";
      case LEADER_COMPLETENESS -> "5.4";
      case STATE_MACHINE_SAFETY -> "5.4.3";
    };
  }

  /** Returns what was wrong and which rule forbids it, without a full stop. */
  public static Sentence finding(Contradiction breach) {
    return clause(breach)
        .plus(" (%s, section %s of the Raft paper)", name(breach.rule()), section(breach.rule()));
  }

  /** Returns what was wrong, such as {@code term 4 had two leaders, n1 and n3}. */
  public static Sentence clause(Contradiction breach) {
    RaftState now = breach.accused();
    RaftState other = breach.other();
    Sentence node = Sentence.node(now.node());
    boolean isBack = !now.isOfSameProcess(other);
    return switch (breach.rule()) {
      case ELECTION_SAFETY ->
          Sentence.of(
              "term %d had two leaders, %s and %s", now.term(), Sentence.node(other.node()), node);
      case LEADER_COMPLETENESS ->
          Sentence.of(
              "%s became the leader of term %d without entries that %s had committed",
              node,
              now.term(),
              other.node().equals(now.node()) ? "it" : Sentence.node(other.node()));
      case STATE_MACHINE_SAFETY ->
          now.node().equals(other.node())
              ? Sentence.of("%s had two different states after entry %d", node, now.applied())
              : Sentence.of(
                  "%s and %s had different states after entry %d",
                  Sentence.node(other.node()), node, now.applied());
      case RISING_TERMS ->
          Sentence.of(
              isBack
                  ? "%s had been in term %d, and came back in term %d"
                  : "%s went back from term %d to term %d",
              node,
              other.term(),
              now.term());
      case ONE_VOTE_PER_TERM ->
          Sentence.of(
              "%s voted for %s in term %d, and %s with %s in the same term",
              node,
              vote(other),
              now.term(),
              isBack ? "came back" : "went on",
              now.hasVoted() ? Sentence.of("a vote for %s", vote(now)) : "no vote");
      case DURABLE_COMMITS ->
          Sentence.of(
              "%s %s entries that it had committed",
              node, isBack ? "came back without" : "dropped");
      case MAJORITY_OF_VOTES ->
          Sentence.of(
              "%s became the leader of term %d, although %s had voted for others",
              node,
              now.term(),
              Sentence.nodes(" and ", breach.others().stream().map(RaftState::node).toList()));
    };
  }

  public static Sentence vote(RaftState state) {
    return Sentence.node(state.vote().orElseThrow());
  }

  /** Returns the line of a story for one of the states of a breach, with the fields that matter. */
  public static Sentence reported(Contradiction breach, RaftState state) {
    Sentence fields =
        switch (breach.rule()) {
          case ELECTION_SAFETY, RISING_TERMS -> Sentence.EMPTY;
          case LEADER_COMPLETENESS, DURABLE_COMMITS ->
              Sentence.of(", last entry %s, commit %s", lastEntry(state), number(state.commit()));
          case STATE_MACHINE_SAFETY ->
              Sentence.of(", applied %d, hash %s", state.applied(), state.hash().orElseThrow());
          case ONE_VOTE_PER_TERM, MAJORITY_OF_VOTES ->
              state.hasVoted()
                  ? Sentence.of(", voted for %s", vote(state))
                  : Sentence.of(", no vote");
        };
    return Sentence.of(
        "%s reported%s: %s%s%s%s",
        Sentence.node(state.node()),
        side(breach, state),
        state.role(),
        state.term() == RaftState.UNKNOWN ? "" : " in term " + state.term(),
        fields,
        state.equals(breach.accused()) ? "  <- " + flaw(breach) : "");
  }

  /** A kill takes a moment, so the times in a story may not show which process has answered. */
  private static String side(Contradiction breach, RaftState state) {
    RaftState now = breach.accused();
    if (!now.node().equals(breach.other().node()) || now.isOfSameProcess(breach.other())) {
      return "";
    }
    return state.nanos() < breach.nanos() ? " before it went away" : " when it was back";
  }

  private static String flaw(Contradiction breach) {
    RaftState now = breach.accused();
    long commit = breach.other().commit();
    return switch (breach.rule()) {
      case LEADER_COMPLETENESS, DURABLE_COMMITS -> {
        if (!now.isShorterThanCommitOf(breach.other())) {
          yield "lacks the entry " + lastEntry(breach.other());
        }
        yield now.lastIndex() + 1 == commit
            ? "lacks the entry " + commit
            : "lacks the entries %d to %d".formatted(now.lastIndex() + 1, commit);
      }
      case ELECTION_SAFETY -> "a second leader";
      case STATE_MACHINE_SAFETY -> "another hash";
      case RISING_TERMS -> "an earlier term";
      case ONE_VOTE_PER_TERM -> now.hasVoted() ? "a second vote" : "the vote is gone";
      case MAJORITY_OF_VOTES -> "too few votes";
    };
  }

  public static String lastEntry(RaftState state) {
    return number(state.lastIndex()) + (state.lastTerm() > 0 ? " of t" + state.lastTerm() : "");
  }

  public static String number(long value) {
    return value == RaftState.UNKNOWN ? NONE : Long.toString(value);
  }
}
