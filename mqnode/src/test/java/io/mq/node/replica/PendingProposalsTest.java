package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Result;
import io.mq.node.raft.Entry;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {

  private final PendingProposals proposals = new PendingProposals();
  private final List<Answer> answers = new ArrayList<>();

  @Test
  void given_the_proposed_entry_is_applied_then_its_client_is_found() {
    proposals.add(new LogIndex(7), new Term(3), answers::add);
    Answer done = new Answer.Done(new Result.TopicChanged());

    proposals.take(entry(7, 3)).orElseThrow().accept(done);

    assertEquals(List.of(done), answers);
    assertEquals(0, proposals.size());
  }

  @Test
  void given_the_entry_was_replaced_then_the_proposal_fails() {
    proposals.add(new LogIndex(7), new Term(3), answers::add);

    assertTrue(proposals.take(entry(7, 4)).isEmpty());

    assertTrue(failure().isDefinite());
  }

  @Test
  void given_a_snapshot_skipped_the_index_then_the_outcome_is_unknown() {
    proposals.add(new LogIndex(7), new Term(3), answers::add);

    assertTrue(proposals.take(entry(9, 4)).isEmpty());

    assertFalse(failure().isDefinite());
  }

  @Test
  void given_earlier_entries_are_applied_then_the_proposal_keeps_waiting() {
    proposals.add(new LogIndex(7), new Term(3), answers::add);

    assertTrue(proposals.take(entry(6, 2)).isEmpty());

    assertEquals(1, proposals.size());
    assertEquals(List.of(), answers);
  }

  @Test
  void given_leadership_was_lost_then_the_outcome_is_unknown() {
    proposals.add(new LogIndex(7), new Term(3), answers::add);

    proposals.abandon();

    assertFalse(failure().isDefinite());
    assertEquals(0, proposals.size());
  }

  private ErrorCode failure() {
    assertEquals(1, answers.size());
    return ((Answer.Failed) answers.getFirst()).code();
  }

  private static Entry entry(long index, long term) {
    return Entry.of(
        new LogIndex(index), new Term(term), Entry.Kind.NO_OP, 0, ByteBuffer.allocate(0));
  }

  @Test
  void given_no_proposals_then_take_returns_nothing() {
    assertEquals(Optional.empty(), proposals.take(entry(1, 1)));
  }
}
