package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.raft.Output.Envelope;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutputHandlerTest {

  private final List<Long> sent = new ArrayList<>();
  private Message lastSent;
  private final OutputHandler handler = new OutputHandler(new Recorder());

  @Test
  void given_no_pending_write_then_messages_are_sent_at_once() {
    handler.handle(votes(1));
    assertEquals(List.of(1L), sent);
  }

  @Test
  void given_a_pending_write_then_messages_wait_for_it_but_not_for_later_ones() {
    handler.handle(writeAndVotes(1, 1));
    handler.handle(writeAndVotes(2, 2));
    assertEquals(List.of(), sent);

    handler.forced(1);
    assertEquals(List.of(1L), sent);

    handler.forced(2);
    assertEquals(List.of(1L, 2L), sent);
  }

  @Test
  void given_one_force_for_many_writes_then_all_their_messages_are_sent_in_order() {
    handler.handle(writeAndVotes(1, 1));
    handler.handle(writeAndVotes(2, 2, 3));

    handler.forced(2);

    assertEquals(List.of(1L, 2L, 3L), sent);
  }

  @Test
  void given_a_hung_disk_then_only_the_newest_messages_are_kept() {
    handler.handle(writeAndVotes(1));
    for (long term = 1; term <= OutputHandler.MAX_HELD + 3; term++) {
      handler.handle(votes(term));
    }

    handler.forced(1);

    assertEquals(OutputHandler.MAX_HELD, sent.size());
    assertEquals(4L, sent.getFirst());
  }

  @Test
  void given_one_force_for_many_appends_then_only_the_last_is_acknowledged() {
    Message last = new Message.AppendAccepted(new Term(7), new LogIndex(3), 1);
    handler.handle(writeAndReplies(1, new Message.AppendAccepted(new Term(7), new LogIndex(2), 1)));
    handler.handle(writeAndReplies(2, last));

    handler.forced(2);

    assertEquals(List.of(7L), sent);
    assertEquals(last, lastSent);
  }

  private static Output votes(long... terms) {
    return output(Optional.empty(), terms);
  }

  private static Output writeAndVotes(long sequence, long... terms) {
    return output(Optional.of(new Output.Write(sequence, Optional.empty(), List.of())), terms);
  }

  private static Output output(Optional<Output.Write> write, long... terms) {
    return output(
        write,
        LongStream.of(terms)
            .mapToObj(term -> new Message.VoteReply(new Term(term), true))
            .toArray(Message[]::new));
  }

  private static Output writeAndReplies(long sequence, Message... replies) {
    return output(Optional.of(new Output.Write(sequence, Optional.empty(), List.of())), replies);
  }

  private static Output output(Optional<Output.Write> write, Message... replies) {
    return new Output(
        Optional.empty(),
        write,
        List.of(),
        Stream.of(replies).map(reply -> new Envelope(new NodeId(2), reply)).toList(),
        List.of(),
        List.of(),
        false,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        false,
        List.of());
  }

  private final class Recorder implements OutputHandler.Effects {
    @Override
    public void restore(SnapshotPoint snapshot) {}

    @Override
    public void write(Output.Write write) {}

    @Override
    public void repaired() {}

    @Override
    public void send(Envelope envelope) {
      sent.add(envelope.message().term().value());
      lastSent = envelope.message();
    }

    @Override
    public void sendSnapshot(NodeId follower) {}

    @Override
    public void apply(Entry entry) {}

    @Override
    public void answer(Output.ReadAnswer answer) {}
  }
}
