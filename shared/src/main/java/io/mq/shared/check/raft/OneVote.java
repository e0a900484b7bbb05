package io.mq.shared.check.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that a node keeps its vote within a term (section 5.2 of the Raft paper).
 *
 * <p>A status shows what a node has stored, and not what it has granted. Once a term has a leader,
 * no other node can win it, and sound libraries use that: openraft stores the leader as its vote,
 * and Kafka's KRaft drops its vote. So a second vote counts only if it is not for the term's
 * leader, and a missing one only if the node had kept it while it followed that leader.
 */
final class OneVote {

  /** A node's vote in its latest term. */
  private record Ballot(RaftState first, RaftState latest, boolean isKept) {}

  /** What was seen of one term: its first leader, and the first change of each node's vote. */
  private static final class Election {
    Optional<String> leader = Optional.empty();
    final Map<String, Contradiction> changes = new TreeMap<>();
  }

  private final Map<String, Ballot> ballots = new HashMap<>();
  private final Latest<Election> byTerm = new Latest<>(Latest.TERMS);

  Optional<Contradiction> see(Sample sample) {
    RaftState now = sample.now();
    Election election = byTerm.getOrAdd(now.term(), new Election());
    if (sample.leads() && election.leader.isEmpty()) {
      election.leader = Optional.of(now.node());
    }
    Optional<Contradiction> dropped =
        sample.showsVote() ? vote(sample, election) : Optional.empty();
    if (dropped.isPresent() || election.leader.isEmpty()) {
      return dropped;
    }
    Optional<Contradiction> second =
        election.changes.values().stream()
            .filter(it -> !it.accused().vote().equals(election.leader))
            .findFirst();
    // One at a time, because a change in a restart may be excused where another is not.
    second.ifPresent(it -> election.changes.remove(it.accused().node()));
    return second;
  }

  /** Returns a breach if the node has dropped a vote that it had kept. */
  private Optional<Contradiction> vote(Sample sample, Election election) {
    RaftState now = sample.now();
    Ballot known = ballots.get(now.node());
    // Of two answers that overlap, either may describe the earlier moment.
    if (known != null && !now.isAfter(known.latest())) {
      return Optional.empty();
    }
    if (known != null && known.first().term() == now.term()) {
      if (known.first().vote().equals(now.vote())) {
        boolean isKept = known.isKept() || sample.both(it -> follows(it, known.first()));
        ballots.put(now.node(), new Ballot(known.first(), now, isKept));
        return Optional.empty();
      }
      Contradiction change = new Contradiction(RaftRule.ONE_VOTE_PER_TERM, now, known.latest());
      if (!now.hasVoted()) {
        return known.isKept() ? Optional.of(change) : Optional.empty();
      }
      election.changes.putIfAbsent(now.node(), change);
    }
    if (now.hasVoted()) {
      ballots.put(now.node(), new Ballot(now, now, sample.both(it -> follows(it, now))));
    }
    return Optional.empty();
  }

  /** Returns true if a state has news from the leader of its term, since it had that vote. */
  private static boolean follows(RaftState state, RaftState voted) {
    if (state.vote().equals(Optional.of(state.node())) && !state.leads()) {
      return false;
    }
    return state.lastTerm() == state.term()
        || (state.isOfSameProcess(voted) && voted.commit() > 0 && state.commit() > voted.commit());
  }

  /** Returns a second vote in a term whose leader was never seen. */
  Optional<Contradiction> unexplained() {
    return byTerm.above(0).stream()
        .filter(it -> it.leader.isEmpty())
        .flatMap(it -> it.changes.values().stream())
        .findFirst();
  }
}
