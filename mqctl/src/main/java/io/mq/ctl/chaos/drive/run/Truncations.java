package io.mq.ctl.chaos.drive.run;

import io.mq.shared.check.raft.RaftState;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Sees in the last entries that nodes report when a log has lost its end. For one thread. */
final class Truncations {

  private static final int MAX_TERMS = 1_000;

  private final Map<String, RaftState> latest = new HashMap<>();

  /** By its term, the lowest index at which any node has reported an entry. */
  private final NavigableMap<Long, Long> firstIndexes = new TreeMap<>();

  /**
   * Takes the next state, and returns true if its node has replaced an entry since its last one.
   */
  boolean isShownBy(RaftState state) {
    if (state.lastIndex() <= 0 || state.lastTerm() <= 0) {
      return false;
    }
    long first = firstIndexes.merge(state.lastTerm(), state.lastIndex(), Math::min);
    if (firstIndexes.size() > MAX_TERMS) {
      firstIndexes.pollFirstEntry();
    }
    RaftState before = latest.put(state.node(), state);
    return before != null && state.lastTerm() > before.lastTerm() && first <= before.lastIndex();
  }
}
