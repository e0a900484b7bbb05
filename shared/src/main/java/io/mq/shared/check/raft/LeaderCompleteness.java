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
 * Raft paper). It is not enough that a commit was seen first: a deposed leader may answer long
 * after its successors, and rightly lacks their entries.
 */
final class LeaderCompleteness {

  /** How far an answer about a commit can be trusted, although it may be torn. */
  private enum Proof {
    /** Its commit may be of a later term than its own. */
    INDEX,
    /** A later answer has confirmed its term. */
    INDEX_AND_TERM,
    /** Two answers have ended at their commit, so the term of a committed entry is known, too. */
    ENTRY
  }

  private record Commit(RaftState state, Proof proof) {

    /** Returns how much it says, compared with others of the same proof. */
    long weight() {
      return proof == Proof.ENTRY ? state.lastTerm() : state.commit();
    }
  }

  /**
   * A leader. Within a term, only that term's leader changes a log. So a candidate already has the
   * log with which it wins, and shows it before new entries hide what is missing.
   *
   * @param earliest the first sample of its process that lies wholly in its term
   * @param unelected the last answer of its process from an earlier term
   */
  private record Elected(Sample leader, Sample earliest, Optional<RaftState> unelected) {}

  /** The commits of each term that say most, by node and proof. */
  private final Latest<Map<String, Commit>> commitsByTerm = new Latest<>(Latest.TERMS);

  private final Latest<Elected> leadersByTerm = new Latest<>(Latest.TERMS);
  private final Map<String, Sample> firstInTerm = new HashMap<>();
  private final Map<String, RaftState> lastOfEarlierTerm = new HashMap<>();
  private final Map<String, RaftState> lastAtEndOfLog = new HashMap<>();
  private final Map<String, Long> highestTerms = new HashMap<>();
  private final EarlyCommits early = new EarlyCommits();

  Optional<Contradiction> see(Sample sample) {
    if (sample.now().term() <= 0) {
      return Optional.empty();
    }
    return Stream.concat(asLeader(sample).stream(), asCommits(sample).stream())
        .max(Comparator.comparingLong(it -> it.other().commit()))
        .or(() -> early.confirm(sample.now()));
  }

  private List<Contradiction> asLeader(Sample sample) {
    RaftState now = sample.now();
    sample
        .before()
        .filter(it -> it.term() > 0 && it.term() < now.term())
        .ifPresent(it -> lastOfEarlierTerm.put(now.node(), it));
    if (!sample.both(it -> it.knowsLog() && it.isOfSameProcess(now))) {
      return List.of();
    }
    Sample earliest =
        firstInTerm.merge(
            now.node(),
            sample,
            (old, next) -> old.now().isOfSameProcess(now) && isOfTerm(old, now) ? old : next);
    Optional<RaftState> unelected =
        Optional.ofNullable(lastOfEarlierTerm.get(now.node()))
            .filter(it -> it.isOfSameProcess(now) && it.term() < now.term());
    Elected elected = new Elected(sample, earliest, unelected);
    if (!sample.leads() || leadersByTerm.putIfAbsent(now.term(), elected).isPresent()) {
      return List.of();
    }
    return commitsByTerm.below(now.term()).stream()
        .flatMap(it -> it.values().stream())
        .flatMap(commit -> compare(commit, elected).stream())
        .toList();
  }

  private static boolean isOfTerm(Sample sample, RaftState state) {
    return sample.now().term() == state.term();
  }

  private List<Contradiction> asCommits(Sample sample) {
    RaftState now = sample.now();
    // While a node replays its log, it may report the terms of old entries.
    long term = highestTerms.merge(now.node(), Math.max(now.term(), now.lastTerm()), Math::max);
    Stream.Builder<Commit> commits = Stream.<Commit>builder().add(new Commit(now, Proof.INDEX));
    sample
        .before()
        .filter(it -> it.isOfSameProcess(now) || it.term() == now.term())
        .ifPresent(it -> commits.add(new Commit(it, Proof.INDEX_AND_TERM)));
    if (now.endsAtCommit()) {
      // Under load, a log seldom ends at its commit in two successive answers.
      RaftState last = lastAtEndOfLog.put(now.node(), now);
      if (Stream.concat(sample.before().stream(), Stream.ofNullable(last))
          .anyMatch(it -> endsAlike(it, now))) {
        commits.add(new Commit(now, Proof.ENTRY));
      }
    }
    return commits.build().flatMap(it -> asCommit(it, term).stream()).toList();
  }

  private static boolean endsAlike(RaftState earlier, RaftState now) {
    return earlier.endsAtCommit()
        && earlier.term() == now.term()
        && earlier.lastTerm() == now.lastTerm()
        && (earlier.equals(now) || now.isAfter(earlier));
  }

  private List<Contradiction> asCommit(Commit commit, long term) {
    if (commit.state().commit() <= 0) {
      return List.of();
    }
    commitsByTerm
        .getOrAdd(term, new TreeMap<>())
        .merge(
            commit.state().node() + commit.proof(),
            commit,
            (old, next) -> next.weight() > old.weight() ? next : old);
    return leadersByTerm.above(term).stream()
        .flatMap(elected -> compare(commit, elected).stream())
        .toList();
  }

  private Optional<Contradiction> compare(Commit commit, Elected elected) {
    RaftState committed = commit.state();
    // Whatever its term, a commit that was reported before the election has begun precedes it.
    if (commit.proof() == Proof.INDEX
        && elected.unelected().filter(it -> it.isAfter(committed)).isEmpty()) {
      return Optional.empty();
    }
    return Stream.of(elected.leader(), elected.earliest())
        .filter(sample -> sample.both(it -> lacks(it, commit)))
        .findFirst()
        .map(it -> new Contradiction(RaftRule.LEADER_COMPLETENESS, it.now(), committed))
        .flatMap(it -> early.weigh(it, committed, elected.leader().now()));
  }

  /**
   * hashicorp/raft keeps its old entries when it installs a snapshot. Until it appends another one,
   * its log then ends before what it has applied, and says nothing about what it has.
   */
  private static boolean lacks(RaftState leader, Commit commit) {
    if (leader.lastIndex() < Math.max(leader.applied(), leader.commit())
        && leader.lastTerm() != leader.term()) {
      return false;
    }
    return leader.isShorterThanCommitOf(commit.state())
        || (commit.proof() == Proof.ENTRY && leader.isOlderThanCommitOf(commit.state()));
  }
}
