package io.mq.node.replica;

import io.mq.node.raft.Entry;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;

/** Clients that wait for their proposed entries to be applied, ordered by log index. */
final class PendingProposals {

  private record Pending(LogIndex index, Term term, Consumer<Answer> client) {}

  private final ArrayDeque<Pending> waiting = new ArrayDeque<>();

  int size() {
    return waiting.size();
  }

  void add(LogIndex index, Term term, Consumer<Answer> client) {
    waiting.addLast(new Pending(index, term, client));
  }

  /** Returns the client that waits for this entry. Fails clients whose entries were replaced. */
  Optional<Consumer<Answer>> take(Entry entry) {
    while (!waiting.isEmpty() && !waiting.peekFirst().index().isAfter(entry.index())) {
      Pending head = waiting.removeFirst();
      if (head.index().equals(entry.index()) && head.term().equals(entry.term())) {
        return Optional.of(head.client());
      }
      // Another entry at this index means that the proposal was not committed (Raft §5.4.3). If a
      // snapshot skipped the index, the outcome is unknown.
      boolean replaced = head.index().equals(entry.index());
      fail(head, replaced ? ErrorCode.NO_LEADER : ErrorCode.OUTCOME_UNKNOWN);
    }
    return Optional.empty();
  }

  /**
   * Fails all proposals with an unknown outcome: a new leader may still commit them (lesson 36).
   */
  void abandon() {
    while (!waiting.isEmpty()) {
      fail(waiting.removeFirst(), ErrorCode.OUTCOME_UNKNOWN);
    }
  }

  private static void fail(Pending pending, ErrorCode code) {
    pending.client().accept(Answer.failed(code));
  }
}
