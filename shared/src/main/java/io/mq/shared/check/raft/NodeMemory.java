package io.mq.shared.check.raft;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the states of one node with its earlier ones: its term, its vote and its committed
 * entries are the persistent state in figure 2 of the Raft paper.
 */
final class NodeMemory {

  private Optional<RaftState> latest = Optional.empty();

  // The states with the highest term, with the latest vote, and with the most committed entries.
  private Optional<RaftState> term = Optional.empty();
  private Optional<RaftState> vote = Optional.empty();
  private Optional<RaftState> commit = Optional.empty();
  private Optional<RaftState> commitAtEndOfLog = Optional.empty();

  /** Returns what the node has forgotten, whether or not it has restarted since. */
  List<Contradiction> see(RaftState state) {
    // Of two answers that overlap, either may describe the earlier moment.
    if (isStarting(state) || latest.filter(it -> !state.isAfter(it)).isPresent()) {
      return List.of();
    }
    latest = Optional.of(state);
    return Stream.of(seeTerm(state), seeVote(state), seeLog(state))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Many servers answer with zeros until they have loaded their files. */
  private static boolean isStarting(RaftState state) {
    return state.term() <= 0 && state.lastIndex() <= 0;
  }

  private Optional<Contradiction> seeTerm(RaftState state) {
    if (state.term() == RaftState.UNKNOWN) {
      return Optional.empty();
    }
    Optional<RaftState> higher = term.filter(it -> it.term() > state.term());
    term = Optional.of(state);
    return higher.map(it -> new Contradiction(RaftRule.RISING_TERMS, state, it));
  }

  private Optional<Contradiction> seeVote(RaftState state) {
    if (state.term() <= 0 || state.vote().isEmpty()) {
      return Optional.empty();
    }
    Optional<RaftState> other =
        vote.filter(it -> it.term() == state.term() && !it.vote().equals(state.vote()));
    vote = Optional.of(state).filter(RaftState::hasVoted);
    return other.map(it -> new Contradiction(RaftRule.ONE_VOTE_PER_TERM, state, it));
  }

  private Optional<Contradiction> seeLog(RaftState state) {
    Optional<RaftState> lost =
        commit
            .filter(state::isShorterThanCommitOf)
            .or(() -> commitAtEndOfLog.filter(state::isOlderThanCommitOf));
    if (lost.isPresent()) {
      commit = Optional.empty();
      commitAtEndOfLog = Optional.empty();
    }
    // A node may know of a commit beyond its log, and its own last entries may then be others.
    if (state.commit() > 0
        && state.commit() <= state.lastIndex()
        && commit.filter(it -> it.commit() > state.commit()).isEmpty()) {
      commit = Optional.of(state);
    }
    if (state.endsAtCommit()) {
      commitAtEndOfLog = Optional.of(state);
    }
    return lost.map(it -> new Contradiction(RaftRule.DURABLE_COMMITS, state, it));
  }
}
