package io.mq.shared.check.raft;

import java.util.Optional;

/** Checks that a term has at most one leader (section 5.2 of the Raft paper). */
public final class ElectionSafety {

  private final Latest<RaftState> leaders = new Latest<>(Latest.TERMS);

  /** Takes any state. A term of 0 is that of a system without terms. */
  public Optional<Contradiction> see(RaftState state) {
    if (!state.leads() || state.term() <= 0) {
      return Optional.empty();
    }
    Optional<RaftState> first = leaders.putIfAbsent(state.term(), state);
    return first
        .filter(it -> !it.node().equals(state.node()))
        .map(it -> new Contradiction(RaftRule.ELECTION_SAFETY, state, it));
  }
}
