package io.mq.shared.check.raft;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the states of one node with its earlier ones: its term and its committed entries are
 * persistent state in figure 2 of the Raft paper. {@link OneVote} checks the rest of that.
 */
final class NodeMemory {

  private Optional<RaftState> latest = Optional.empty();

  // The states with the highest term, and with the most committed entries.
  private Optional<RaftState> term = Optional.empty();
  private Optional<RaftState> commit = Optional.empty();
  private Optional<RaftState> commitAtEndOfLog = Optional.empty();

  /** Returns what the node has forgotten, whether or not it has restarted since. */
  List<Contradiction> see(Sample sample) {
    RaftState state = sample.now();
    // Of two answers that overlap, either may describe the earlier moment.
    if (isStarting(state) || latest.filter(it -> !state.isAfter(it)).isPresent()) {
      return List.of();
    }
    latest = Optional.of(state);
    return Stream.of(seeTerm(sample), seeLog(sample)).flatMap(Optional::stream).toList();
  }

  /** Many servers answer with zeros until they have loaded their files. */
  private static boolean isStarting(RaftState state) {
    return state.term() <= 0 && state.lastIndex() <= 0;
  }

  /** A term is a single field, so one answer shows it, unless that has been torn by the loading. */
  private Optional<Contradiction> seeTerm(Sample sample) {
    RaftState state = sample.now();
    if (state.term() < 0 || (state.term() == 0 && !sample.both(it -> !isStarting(it)))) {
      return Optional.empty();
    }
    Optional<RaftState> higher = term.filter(it -> it.term() > state.term());
    term = Optional.of(state);
    return higher.map(it -> new Contradiction(RaftRule.RISING_TERMS, state, it));
  }

  private Optional<Contradiction> seeLog(Sample sample) {
    RaftState state = sample.now();
    Optional<RaftState> lost =
        Stream.of(commit, commitAtEndOfLog)
            .flatMap(Optional::stream)
            .filter(known -> sample.both(it -> !isStarting(it) && hasLost(it, known)))
            .findFirst();
    if (lost.isPresent()) {
      commit = Optional.empty();
      commitAtEndOfLog = Optional.empty();
    }
    // A node may know of a commit beyond its log, and its own last entries may then be others.
    RaftState before = sample.before().orElse(state);
    if (sample.both(it -> before.commit() > 0 && before.commit() <= it.lastIndex())
        && commit.filter(it -> it.commit() > before.commit()).isEmpty()) {
      commit = Optional.of(before);
    }
    if (sample.both(RaftState::endsAtCommit) && sample.agreeOn(RaftState::lastTerm)) {
      commitAtEndOfLog = Optional.of(state);
    }
    return lost.map(it -> new Contradiction(RaftRule.DURABLE_COMMITS, state, it));
  }

  /**
   * While Ratis installs a snapshot, its log is empty, and its state machine still has the previous
   * snapshot. So a log may end before what is applied, unless newer entries stand in its place.
   */
  private boolean hasLost(RaftState state, RaftState known) {
    boolean isReplaced = known.lastTerm() > 0 && state.lastTerm() > known.lastTerm();
    if (state.lastIndex() < state.applied() && !isReplaced) {
      return false;
    }
    return state.isShorterThanCommitOf(known)
        || (commitAtEndOfLog.equals(Optional.of(known)) && state.isOlderThanCommitOf(known));
  }
}
