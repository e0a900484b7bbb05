package io.mq.shared.check.raft;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that a leader has the entries that were committed in earlier terms (section 5.4 of the
 * Raft paper). Only terms matter here, and not times: a deposed leader may answer long after its
 * successors, and rightly lacks their entries.
 */
final class LeaderCompleteness {

  /** The commits of one term that say most, by node. */
  private record Commits(Map<String, RaftState> highest, Map<String, RaftState> atEndOfLog) {

    Commits() {
      this(new TreeMap<>(), new TreeMap<>());
    }

    Stream<RaftState> all() {
      return Stream.concat(highest.values().stream(), atEndOfLog.values().stream());
    }
  }

  /**
   * A leader, and the earliest state of its process in its term. Within a term, only that term's
   * leader changes a log. So a candidate already has the log with which it wins, and shows it
   * before new entries hide what is missing.
   */
  private record Elected(RaftState leader, RaftState earliest) {}

  private final Latest<Commits> commitsByTerm = new Latest<>(Latest.TERMS);
  private final Latest<Elected> leadersByTerm = new Latest<>(Latest.TERMS);
  private final Map<String, RaftState> firstInTerm = new HashMap<>();
  private final Map<String, Long> highestTerms = new HashMap<>();
  private final EarlyCommits early = new EarlyCommits();

  Optional<Contradiction> see(RaftState state) {
    if (state.term() <= 0) {
      return Optional.empty();
    }
    return Stream.concat(asLeader(state).stream(), asCommit(state).stream())
        .max(Comparator.comparingLong(it -> it.other().commit()))
        .or(() -> early.confirm(state));
  }

  private List<Contradiction> asLeader(RaftState state) {
    if (!state.knowsLog()) {
      return List.of();
    }
    RaftState earliest =
        firstInTerm.merge(
            state.node(),
            state,
            (old, next) -> old.isOfSameProcess(next) && old.term() == next.term() ? old : next);
    Elected elected = new Elected(state, earliest);
    if (!state.leads() || leadersByTerm.putIfAbsent(state.term(), elected).isPresent()) {
      return List.of();
    }
    return commitsByTerm.below(state.term()).stream()
        .flatMap(Commits::all)
        .flatMap(commit -> compare(commit, elected).stream())
        .toList();
  }

  private List<Contradiction> asCommit(RaftState state) {
    // While a node replays its log, it may report the terms of old entries.
    long term =
        highestTerms.merge(state.node(), Math.max(state.term(), state.lastTerm()), Math::max);
    if (state.commit() <= 0) {
      return List.of();
    }
    Commits commits = commitsByTerm.getOrAdd(term, new Commits());
    commits
        .highest()
        .merge(state.node(), state, (old, next) -> next.commit() > old.commit() ? next : old);
    if (state.endsAtCommit()) {
      commits
          .atEndOfLog()
          .merge(state.node(), state, (old, next) -> next.lastTerm() > old.lastTerm() ? next : old);
    }
    return leadersByTerm.above(term).stream()
        .flatMap(elected -> compare(state, elected).stream())
        .toList();
  }

  private Optional<Contradiction> compare(RaftState commit, Elected elected) {
    return Stream.of(elected.leader(), elected.earliest())
        .filter(it -> it.lacksCommitOf(commit))
        .findFirst()
        .map(it -> new Contradiction(RaftRule.LEADER_COMPLETENESS, it, commit))
        .flatMap(it -> early.weigh(it, commit, elected.leader()));
  }
}
