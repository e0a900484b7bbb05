package io.mq.shared.check.raft;

import java.util.Optional;

/**
 * Checks that nodes have the same state after the same entry, whenever each of them got there
 * (section 5.4.3 of the Raft paper).
 */
public final class StateMachineSafety {

  private static final int MAX_INDEXES = 100_000;

  private final Latest<RaftState> firstByIndex = new Latest<>(MAX_INDEXES);
  private final EarlyCommits early = new EarlyCommits();
  private boolean hasCompared;

  /** Takes any state. A node that has applied nothing may not have loaded its state yet. */
  public Optional<Contradiction> see(RaftState state) {
    if (state.applied() <= 0 || state.hash().isEmpty()) {
      return early.confirm(state);
    }
    Optional<RaftState> first = firstByIndex.putIfAbsent(state.applied(), state);
    hasCompared |= first.isPresent() && !first.get().isOfSameProcess(state);
    return first
        .filter(it -> !it.hash().equals(state.hash()))
        .flatMap(it -> weigh(state, it))
        .or(() -> early.confirm(state));
  }

  private Optional<Contradiction> weigh(RaftState state, RaftState first) {
    Contradiction breach = new Contradiction(RaftRule.STATE_MACHINE_SAFETY, state, first);
    return first.term() <= state.term()
        ? early.weigh(breach, first, state)
        : early.weigh(breach, state, first);
  }

  /** Returns true if two processes were seen at the same index. */
  boolean hasCompared() {
    return hasCompared;
  }
}
