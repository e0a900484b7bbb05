package io.mq.node.queue;

import static io.mq.node.queue.Queues.inGroup;
import static io.mq.node.queue.Queues.plain;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class TopicDepthTest {

  private final Queues queues = new Queues(Formats.NEWEST);

  @Test
  void the_deepest_of_the_wanted_topics_are_selected_and_the_older_one_wins_a_tie() {
    List.of("a", "b", "c", "d").forEach(queues::create);
    queues.put("b", plain("1"));
    queues.put("c", plain("1"));
    queues.put("d", plain("1"), plain("2"));

    assertEquals(List.of(), deepest(0, _ -> true));
    assertEquals(List.of("b", "d"), deepest(2, _ -> true));
    assertEquals(List.of("b", "c"), deepest(2, name -> !name.equals("d")));
    assertEquals(List.of("a", "b", "c", "d"), deepest(9, _ -> true));
  }

  @Test
  void the_oldest_message_may_be_delayed_leased_or_ready() {
    queues.create("t", "ordered=true", "delayMillis=100");
    assertEquals(new Result.Refused(Result.Refusal.QUEUE_EMPTY), askForOldest());

    queues.put("t", inGroup("a", "1"), inGroup("a", "2"), inGroup("b", "3"));
    assertEquals(1, oldestId(), "delayed");

    queues.pass(100);
    queues.apply(new Command.Lease("t", 1, 1_000));
    assertEquals(1, oldestId(), "leased");

    queues.apply(new Command.Acknowledge("t", List.of(new Receipt(1, 1))));
    assertEquals(2, oldestId(), "ready");
  }

  private List<String> deepest(int max, Predicate<String> isWanted) {
    return queues.state().deepest(max, isWanted, 0).stream()
        .map(depth -> depth.info().topic())
        .sorted()
        .toList();
  }

  private Result askForOldest() {
    return queues.state().query(new Query.Oldest("t"), 0);
  }

  private long oldestId() {
    return ((Result.References) askForOldest()).messages().getFirst().receipt().messageId();
  }
}
