package io.mq.shared.check.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that a leader can have had the votes of a majority (section 5.2 of the Raft paper). It
 * cannot if too many nodes were seen with another vote in its term.
 */
final class MajorityOfVotes {

  /** What was seen of one term: its first leader, and the votes, by voter and candidate. */
  private static final class Election {
    Optional<RaftState> leader = Optional.empty();
    final Map<String, RaftState> votes = new TreeMap<>();
  }

  private final Latest<Election> byTerm = new Latest<>(Latest.TERMS);
  private final int nodes;

  MajorityOfVotes(int nodes) {
    this.nodes = nodes;
  }

  Optional<Contradiction> see(Sample sample) {
    RaftState state = sample.now();
    if (!sample.showsVote() || !state.hasVoted()) {
      return Optional.empty();
    }
    Election election = byTerm.getOrAdd(state.term(), new Election());
    // A node may store the leader as its vote later on, but it has not elected it then.
    election.votes.put(state.node() + " " + state.vote().orElseThrow(), state);
    // If a leader seems to have voted for another node, its client may number the nodes
    // differently.
    if (election.leader.isEmpty() && sample.leads() && hasVotedFor(state, state)) {
      election.leader = Optional.of(state);
    }
    return election.leader.flatMap(leader -> count(leader, election.votes.values()));
  }

  /**
   * A node that dies before it has synced a vote has not cast it, and may vote for the winner after
   * its restart. It cannot have done that if it still reports the other vote after the election.
   */
  private Optional<Contradiction> count(RaftState leader, Collection<RaftState> votes) {
    Map<String, RaftState> against = new TreeMap<>();
    for (RaftState vote : votes) {
      if (!hasVotedFor(vote, leader) && (vote.stored() || vote.isAfter(leader))) {
        against.put(vote.node(), vote);
      }
    }
    return 2 * (nodes - against.size()) > nodes
        ? Optional.empty()
        : Optional.of(
            new Contradiction(RaftRule.MAJORITY_OF_VOTES, leader, List.copyOf(against.values())));
  }

  private static boolean hasVotedFor(RaftState voter, RaftState candidate) {
    return voter.vote().equals(Optional.of(candidate.node()));
  }
}
