package io.mq.node.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Entry;
import io.mq.node.replica.snapshot.LogExcerpt.Summary;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogExcerptTest {

  private static Summary summary(Body... bodies) {
    Command put = new Command.RetriablePut(Command.Put.of("t", List.of(bodies)));
    Entry entry =
        Entry.of(new LogIndex(1), new Term(2), Entry.Kind.COMMAND, 0, CommandCodec.encode(put));
    return new LogExcerpt(new LogIndex(0), List.of(entry)).summaries(1).getFirst();
  }

  @Test
  void a_message_is_cut_between_two_characters() {
    assertEquals(
        new Summary(2, "put", "a".repeat(39), "t", 2, true, false),
        summary(Body.of("a".repeat(39) + "🍎"), Body.of("b")));
  }

  @Test
  void only_bytes_that_are_no_text_are_binary() {
    assertEquals(
        new Summary(2, "put", "\ufffd", "t", 1, false, true), summary(Body.of(new byte[] {-1})));
    assertEquals(new Summary(2, "put", "\ufffd", "t", 1, false, false), summary(Body.of("\ufffd")));
  }
}
