package io.mq.shared.check.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Pairs each answer of one node with an earlier one; see {@link Sample}. */
final class RecentAnswers {

  /** More answers than this are not under way at the same time. */
  private static final int MAX_ANSWERS = 8;

  /**
   * When a leader of Ratis 2 steps down, it raises its term, writes to its log, and only then
   * changes its role. Two quick answers may both fall between these steps.
   */
  private static final long STEP_DOWN_NANOS = 300_000_000;

  private final Deque<RaftState> answers = new ArrayDeque<>();

  /** Before this time, its role may be left over from an earlier term. */
  private long settledNanos = Long.MIN_VALUE;

  Sample add(RaftState state) {
    RaftState last = answers.peekFirst();
    if (!state.leads()) {
      settledNanos = Long.MIN_VALUE;
    } else if (last != null && last.leads() && last.term() != state.term()) {
      settledNanos = state.nanos() + STEP_DOWN_NANOS;
    }
    Optional<RaftState> before = answers.stream().filter(state::isAfter).findFirst();
    answers.addFirst(state);
    if (answers.size() > MAX_ANSWERS) {
      answers.removeLast();
    }
    boolean ledBefore = before.filter(it -> it.leads() && it.term() == state.term()).isPresent();
    return new Sample(
        before, state, state.leads() && ledBefore && state.askedNanos() >= settledNanos);
  }
}
