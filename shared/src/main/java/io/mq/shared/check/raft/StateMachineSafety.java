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
  private final RaftRule rule;
  private int comparisons;

  /** Takes the rule that two different hashes break, which depends on what was hashed. */
  public StateMachineSafety(RaftRule rule) {
    this.rule = rule;
  }

  /** Takes any state. A node that has applied nothing may not have loaded its state yet. */
  public Optional<Contradiction> see(RaftState state) {
    if (state.applied() <= 0 || state.hash().isEmpty()) {
      return early.confirm(state);
    }
    Optional<RaftState> first = firstByIndex.putIfAbsent(state.applied(), state);
    comparisons += first.isPresent() && !first.get().isOfSameProcess(state) ? 1 : 0;
    return first
        .filter(it -> !it.hash().equals(state.hash()))
        .flatMap(it -> weigh(state, it))
        .or(() -> early.confirm(state));
  }

  private Optional<Contradiction> weigh(RaftState state, RaftState first) {
    Contradiction breach = new Contradiction(rule, state, first);
    return first.term() <= state.term()
        ? early.weigh(breach, first, state)
        : early.weigh(breach, state, first);
  }

  /** Takes a state whose hash is not certain. It still shows that its process lives. */
  Optional<Contradiction> confirm(RaftState state) {
    return early.confirm(state);
  }

  /** Returns how often two processes were seen at the same index. */
  int comparisons() {
    return comparisons;
  }
}
