package io.mq.shared.check.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Holds back breaches that rest on a commit which may never have happened.
 *
 * <p>A leader may count its own copy of an entry before it has synced it, if it tells no peer or
 * client until then. Its status may tell us all the same, and if it dies at that moment, a later
 * leader rightly replaces the entry. While its process lives, it still has the entry, and refuses
 * its vote to any node that lacks it.
 */
final class EarlyCommits {

  private record Suspicion(Contradiction breach, RaftState commit, RaftState successor) {}

  private final Map<String, Suspicion> byNode = new HashMap<>();

  /**
   * Returns a breach, unless it has to wait for {@link #confirm}.
   *
   * @param commit the state that has committed or applied an entry
   * @param successor a state from after the election that has dropped that entry
   */
  Optional<Contradiction> weigh(Contradiction breach, RaftState commit, RaftState successor) {
    if (commit.stored() || !commit.leads() || successor.term() <= commit.term()) {
      return Optional.of(breach);
    }
    byNode.merge(
        commit.node(),
        new Suspicion(breach, commit, successor),
        (old, next) -> old.commit().isOfSameProcess(commit) ? old : next);
    return Optional.empty();
  }

  /** Returns a breach if a state shows that the process of its commit has outlived the election. */
  Optional<Contradiction> confirm(RaftState state) {
    return Optional.ofNullable(byNode.get(state.node()))
        .filter(it -> state.isOfSameProcess(it.commit()) && state.isAfter(it.successor()))
        .map(Suspicion::breach);
  }
}
