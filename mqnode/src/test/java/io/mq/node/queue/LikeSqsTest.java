package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the queues do from format 9 on, so that they can behave like those of Amazon SQS. */
final class LikeSqsTest {
  private final Queues queues = new Queues(Formats.NEWEST);

  private Result.Reference lease(String topic) {
    Command lease = new Command.Lease(topic, 1, 1_000);
    return ((Result.References) queues.state().apply(lease, 0, 0)).messages().getFirst();
  }

  private List<String> take(String topic) {
    return queues.texts(new Command.Get(topic, 10));
  }

  private void change(String topic, String setting, Object value) {
    TopicSettings before =
        ((Result.TopicInfo) queues.state().query(new Query.ShowTopic(topic), 0)).settings();
    queues.apply(new Command.ChangeSettings(topic, before, before.with(setting, value)));
  }

  private static Result refused(Result.Refusal reason) {
    return new Result.Refused(reason);
  }

  @Test
  void a_receipt_of_a_deleted_topic_stays_stale_even_when_the_name_is_forgotten() throws Exception {
    for (int others : List.of(0, DeletedTopics.MAX_TOPICS)) {
      String topic = "t" + others;
      queues.create(topic);
      queues.put(topic, Queues.plain("old"));
      List<Receipt> old = List.of(lease(topic).receipt());
      queues.apply(new Command.DeleteTopic(topic));
      for (int i = 0; i < others; i++) {
        queues.create("other" + i);
        queues.put("other" + i, Queues.plain("m"));
        queues.apply(new Command.DeleteTopic("other" + i));
      }
      queues.restart();
      queues.create(topic);
      queues.put(topic, Queues.plain("new"));
      lease(topic);

      assertEquals(
          new Result.ReceiptsChecked(List.of(), old),
          queues.apply(new Command.Acknowledge(topic, old)));
    }
  }

  @Test
  void a_shorter_delay_keeps_the_order_of_a_group() throws Exception {
    queues.create("t", "ordered=true", "delayMillis=600000");
    queues.put("t", Queues.inGroup("g", "1"));
    queues.restart();
    change("t", "delayMillis", 0);
    queues.put("t", Queues.inGroup("g", "2"));

    assertEquals(List.of("1", "2"), take("t"));
  }

  @Test
  void a_dead_letter_keeps_its_first_lease_and_if_wanted_its_age() throws Exception {
    queues.create("dead", "timeToLiveMillis=10000", "deadLettersKeepAge=true");
    queues.create("t", "timeToLiveMillis=60000", "deadLetterTopic=dead", "maxDeliveries=1");
    queues.put("t", Queues.plain("old"), Queues.plain("older than it looks"));
    queues.pass(5_000);
    lease("t");
    lease("t");
    queues.pass(2_000);
    queues.put("dead", Queues.plain("young"));
    take("t");
    queues.restart();
    queues.pass(2_000);
    lease("dead");
    assertEquals(new MessageTimes(MessageTimes.NEVER, 5_000, 9_000), lease("dead").times());

    queues.pass(1_000);
    assertEquals(List.of("young"), take("dead"));
  }

  @Test
  void a_repeated_purge_or_deletion_has_one_effect() throws Exception {
    queues.create("t");
    queues.put("t", Queues.plain("before"));
    Command purge = new Command.Once("1", new Command.Purge("t"));
    queues.apply(purge);
    queues.put("t", Queues.plain("after"));
    queues.restart();
    assertEquals(new Result.Counted(1), queues.apply(purge));
    assertEquals(List.of("after"), take("t"));

    Command delete = new Command.Once("2", new Command.DeleteTopic("t"));
    queues.apply(delete);
    queues.create("t");
    queues.put("t", Queues.plain("successor"));
    assertEquals(new Result.TopicChanged(), queues.apply(delete));
    assertEquals(List.of("successor"), take("t"));
  }

  @Test
  void a_sequence_number_serves_one_request() throws Exception {
    queues.create("t");
    long session = queues.openSession();
    Command.InSession first =
        new Command.InSession(
            session, 1, 0, Long.MAX_VALUE, new Command.Put("t", List.of(Queues.plain("a"))));
    Result answer = queues.apply(first);
    queues.restart();

    assertEquals(
        refused(Result.Refusal.SEQUENCE_REUSED),
        queues.apply(first.with(new Command.Put("t", List.of(Queues.plain("b"))))));
    assertEquals(
        refused(Result.Refusal.SEQUENCE_REUSED), queues.apply(first.with(new Command.Get("t", 1))));
    assertEquals(answer, queues.apply(first));
  }

  @Test
  void another_change_with_a_used_sequence_number_is_refused_but_a_late_retry_is_not() {
    queues.create("t");
    TopicSettings delayed = TopicSettings.DEFAULT.with("delayMillis", 1);
    TopicSettings limited = delayed.with("maxMessages", 9);
    Command.InSession first =
        new Command.InSession(
            queues.openSession(),
            1,
            0,
            Long.MAX_VALUE,
            new Command.ChangeSettings("t", TopicSettings.DEFAULT, delayed));
    queues.apply(first);

    assertEquals(
        refused(Result.Refusal.SEQUENCE_REUSED),
        queues.apply(first.with(new Command.ChangeSettings("t", delayed, limited))));
    change("t", "maxMessages", 9);
    assertEquals(
        new Result.TopicChanged(),
        queues.apply(first.with(new Command.ChangeSettings("t", limited, limited))));
  }

  @Test
  void beside_nodes_of_format_8_ids_start_again_and_nothing_new_is_recorded() {
    Queues older = new Queues(Formats.OF_ALL_RELEASES);
    older.create("t");
    older.put("t", Queues.plain("old"));
    older.apply(new Command.DeleteTopic("t"));
    older.create("t");
    older.put("t", Queues.plain("new"));

    Result leased = older.state().apply(new Command.Lease("t", 1, 1_000), 0, 0);

    Result.Reference message = ((Result.References) leased).messages().getFirst();
    assertEquals(new Receipt(1, 1), message.receipt());
    assertEquals(MessageTimes.NONE, message.times());
    for (Command command :
        List.of(
            new Command.Once("1", new Command.Purge("t")),
            new Command.Redrive("t", Optional.of("u"), 1, true),
            new Command.CreateTopic("u", TopicSettings.DEFAULT.with("faithfulSeed", 1)),
            new Command.InSession(
                1,
                1,
                0,
                Long.MAX_VALUE,
                new Command.ChangeSettings(
                    "t",
                    TopicSettings.DEFAULT,
                    TopicSettings.DEFAULT.with("deadLettersKeepAge", true))))) {
      assertEquals(Formats.MESSAGE_TIMES, command.feature().format(), command.describe());
    }
  }

  @Test
  void a_faithful_topic_reorders_and_repeats_by_its_seed_but_loses_nothing() {
    List<Integer> received = consume("a", 7);

    List<Integer> sent = IntStream.range(0, 100).boxed().toList();
    assertEquals(sent, received.stream().distinct().sorted().toList());
    assertNotEquals(sent, received.stream().distinct().toList());
    assertTrue(received.size() > sent.size(), "some come twice");
    assertEquals(received, consume("b", 7));
    assertNotEquals(received, consume("c", 8));
    assertEquals(sent, consume("d", 0));
  }

  private List<Integer> consume(String topic, long seed) {
    queues.create(topic, "faithfulSeed=" + seed);
    IntStream.range(0, 100).forEach(i -> queues.put(topic, Queues.plain("" + i)));
    List<Integer> received = new ArrayList<>();
    while (queues.apply(new Command.Lease(topic, 1, 1_000))
        instanceof Result.Messages(List<Result.Delivered> one)) {
      received.add(Integer.valueOf(one.getFirst().body().text()));
      queues.apply(new Command.Acknowledge(topic, List.of(one.getFirst().receipt())));
    }
    return received;
  }

  @Test
  void a_faithful_topic_waits_a_minute_after_a_purge_and_a_deletion() throws Exception {
    queues.create("t", "faithfulSeed=1");
    queues.apply(new Command.Purge("t"));
    queues.pass(59_999);
    queues.restart();
    assertEquals(refused(Result.Refusal.TOO_SOON), queues.apply(new Command.Purge("t")));
    queues.pass(1);
    assertEquals(new Result.Counted(0), queues.apply(new Command.Purge("t")));

    queues.apply(new Command.DeleteTopic("t"));
    queues.pass(59_999);
    queues.restart();
    assertEquals(refused(Result.Refusal.TOO_SOON), queues.apply(new Command.CreateTopic("t")));
    queues.pass(1);
    assertEquals(new Result.TopicChanged(), queues.apply(new Command.CreateTopic("t")));
  }
}
