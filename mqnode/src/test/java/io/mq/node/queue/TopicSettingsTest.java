package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.DeadLetters;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the settings of a topic do to its messages. */
class TopicSettingsTest {

  private final QueueState state = new QueueState();
  private final PutBodies bodies = new PutBodies();
  private long index;
  private long now = 1_000;

  @Test
  void a_delayed_message_comes_when_its_time_has_come_and_holds_up_no_other() {
    create("t", Map.of("delayMillis", "500"));
    put("t", message("default"), delayed("later", 2_000), delayed("at once", 0));

    assertEquals(List.of("at once"), take("t"));
    assertEquals(OptionalLong.of(1_500), state.nextReadyMillis("t"));
    assertEquals(Optional.of(refused(Refusal.QUEUE_EMPTY)), preview(new Command.Get("t", 1), 499));
    assertEquals(Optional.empty(), preview(new Command.Get("t", 1), 500));
    now += 500;
    assertEquals(List.of("default"), take("t"));
    now += 1_500;
    assertEquals(List.of("later"), take("t"));
    assertEquals(OptionalLong.empty(), state.nextReadyMillis("t"));
  }

  @Test
  void messages_disappear_after_their_time_to_live_but_not_while_they_are_on_lease() {
    create("t", Map.of("timeToLiveMillis", "1000"));
    put("t", message("leased"), message("old"));
    apply(new Command.Lease("t", 1, 1_500));
    now += 900;
    put("t", message("young"));
    now += 100;

    assertEquals(List.of("young"), take("t"));
    assertEquals(1, info("t").leased());
    now += 500;
    assertEquals(List.of(), take("t"));
    assertEquals(0, state.messageCount());
  }

  @Test
  void a_retried_lease_gets_the_same_message_for_five_minutes() {
    create("t", Map.of());
    put("t", message("a"));
    Command lease = new Command.Lease("t", 1, 600_000).withRequestId("first");
    Result first = apply(lease);

    now += 299_999;
    assertEquals(Optional.empty(), preview(lease, 0));
    assertEquals(first, apply(lease));
    now += 1;
    assertEquals(refused(Refusal.QUEUE_EMPTY), apply(lease));
  }

  @Test
  void a_time_to_live_that_is_set_later_counts_from_then() {
    create("t", Map.of());
    put("t", message("a"));
    now += 10_000;
    change("t", Map.of("timeToLiveMillis", "1000"));
    now += 999;
    assertEquals(1, delivered(bodies.in(state.query(new Query.Peek("t", 9), now))).size());
    now += 1;

    assertEquals(List.of(), take("t"));
  }

  @Test
  void expired_messages_of_unused_topics_are_removed_when_the_leader_asks_for_it() {
    create("t", Map.of("timeToLiveMillis", "1000"));
    put("t", message("a"));
    Command removal = new Command.RemoveExpired();

    assertTrue(preview(removal, 999).isPresent(), "nothing to do yet");
    assertEquals(Optional.empty(), preview(removal, 1_000));
    now += 1_000;
    apply(removal);

    assertEquals(0, state.messageCount());
  }

  @Test
  void expired_messages_of_unused_topics_are_removed_after_their_lease_or_delay() {
    create("t", Map.of("timeToLiveMillis", "1000"));
    put("t", message("leased"), delayed("delayed", 2_000));
    lease("t", 1);
    now += 2_000;

    assertEquals(Optional.empty(), preview(new Command.RemoveExpired(), 0));
    apply(new Command.RemoveExpired());

    assertEquals(0, state.messageCount());
  }

  @Test
  void a_message_that_is_never_acknowledged_becomes_a_dead_letter_and_can_be_redriven() {
    create("failed", Map.of());
    create("t", Map.of("deadLetterTopic", "failed", "maxDeliveries", "2"));
    put("t", message("poison"), message("good"));
    for (int i = 0; i < 2; i++) {
      assertEquals(List.of("poison"), lease("t", 1));
      now += 100;
    }

    assertEquals(List.of("good"), lease("t", 1));
    assertEquals(Set.of("failed"), state.filledTopics());
    Delivered dead = leased("failed", 1).getFirst();
    assertEquals(Optional.of(new DeadLetter("t", 1, 2)), dead.deadLetter());
    assertEquals(1_000, dead.stored().putMillis());
    assertEquals(new Result.Counted(0), redrive("failed"), "it is on lease");
    now += 100;
    assertEquals(new Result.Counted(1), redrive("failed"));
    assertEquals(List.of("good", "poison"), take("t"));
  }

  @Test
  void without_its_topic_a_dead_letter_is_delivered_again() {
    create("t", Map.of("deadLetterTopic", "failed", "maxDeliveries", "1"));
    put("t", message("a"));
    lease("t", 1);
    now += 100;

    assertEquals(List.of("a"), lease("t", 1));
  }

  @Test
  void a_duplicate_gets_the_id_of_the_first_message_for_five_minutes() {
    create("t", Map.of("deduplication", "BY_ID"));
    put("t", identified("a", "1"));
    now += 299_999;

    Result.Appended repeated =
        (Result.Appended)
            put("t", identified("b", "2"), identified("c", "1"), identified("d", "2"));

    assertEquals(List.of(2L, 1L, 2L), ids(repeated));
    assertEquals(List.of("a", "b"), take("t"));
    now += 1;
    assertEquals(List.of(3L), ids((Result.Appended) put("t", identified("e", "1"))));
  }

  @Test
  void messages_can_be_duplicates_by_their_content() {
    create("t", Map.of("deduplication", "BY_CONTENT"));
    put("t", message("a"), message("a"), identified("a", "1"), message("b"));

    assertEquals(List.of("a", "a", "b"), take("t"));
  }

  @Test
  void recent_ids_count_as_memory_until_they_are_forgotten() {
    create("t", Map.of("deduplication", "BY_ID"));
    long empty = state.memoryBytes();
    put("t", identified("a", "1"));
    take("t");
    assertTrue(state.memoryBytes() >= empty + 100, "the id is remembered");
    now += 300_000;

    apply(new Command.RemoveExpired());

    assertEquals(empty, state.memoryBytes());
  }

  @Test
  void a_message_on_lease_holds_back_its_group_and_a_delayed_one_does_not() {
    create("t", Map.of("ordered", "true"));
    put(
        "t",
        grouped("a1", "a"),
        grouped("a2", "a"),
        grouped("b1", "b"),
        new Message(
            Optional.of("b"),
            Optional.empty(),
            OptionalLong.of(5_000),
            new TreeMap<>(),
            Body.of("b2")),
        grouped("b3", "b"));

    assertEquals(List.of("a1"), lease("t", 1));
    Delivered b1 = leased("t", 1).getFirst();
    assertEquals("b1", b1.body().text());
    assertEquals(List.of(), lease("t", 9), "both groups wait");
    apply(new Command.Acknowledge("t", List.of(b1.receipt())));
    assertEquals(List.of("b3"), lease("t", 9));
    now += 100;
    assertEquals(List.of("a1", "a2", "b3"), lease("t", 9), "one client may get several");
  }

  @Test
  void a_full_topic_refuses_messages_or_drops_the_oldest() {
    create("refuses", Map.of("maxMessages", "2"));
    create("drops", Map.of("maxBytes", "2", "dropsOldest", "true"));
    for (String topic : List.of("refuses", "drops")) {
      put(topic, message("a"), message("b"));
    }

    assertEquals(refused(Refusal.TOPIC_FULL), put("refuses", message("c")));
    assertEquals(
        Optional.of(refused(Refusal.TOPIC_FULL)),
        preview(new Command.Put("refuses", List.of(message("c"))), 0));
    put("drops", message("c"));

    assertEquals(List.of("a", "b"), take("refuses"));
    assertEquals(List.of("b", "c"), take("drops"));
  }

  @Test
  void a_full_topic_also_drops_messages_that_are_delayed_or_wait_for_their_group() {
    create("t", Map.of("maxMessages", "3", "dropsOldest", "true", "ordered", "true"));
    put("t", grouped("leased", "g"), grouped("waits", "g"), delayed("later", 5_000));
    lease("t", 1);

    put("t", message("a"));
    assertEquals(List.of("a"), take("t"));
    assertEquals(2, state.messageCount(), "the leased and the delayed message");
    put("t", message("b"), message("c"), message("d"));

    assertEquals(List.of("c", "d"), take("t"));
    assertEquals(1, state.messageCount(), "the leased message");
  }

  @Test
  void a_put_reaches_all_bound_topics_and_each_treats_its_copy_in_its_own_way() {
    create("slow", Map.of("source", "t", "delayMillis", "500"));
    create("t", Map.of("deduplication", "BY_ID"));
    create("fast", Map.of("source", "t"));
    create("other", Map.of("source", "fast"));
    put("t", identified("a", "1"), identified("repeated", "1"), identified("b", "2"));

    assertEquals(Set.of("slow", "fast"), state.filledTopics());
    assertEquals(List.of("a", "b"), take("t"));
    assertEquals(List.of("a", "b"), take("fast"));
    assertEquals(List.of(), take("slow"));
    assertEquals(List.of(), take("other"), "copies are not copied again");
    now += 500;
    assertEquals(List.of("a", "b"), take("slow"));
  }

  @Test
  void a_topic_that_only_publishes_keeps_nothing() {
    create("news", Map.of("publishesOnly", "true"));
    create("t", Map.of());
    put("news", message("too early"));
    change("t", Map.of("source", "news"));
    put("news", message("a"));
    change("t", Map.of());
    put("news", message("too late"));

    assertEquals(List.of("a"), take("t"));
    assertEquals(0, state.messageCount());
    assertEquals(4, info("news").nextMessageId());
  }

  @Test
  void a_full_bound_topic_refuses_the_put_for_all_or_drops_its_oldest() {
    create("t", Map.of());
    create("refuses", Map.of("source", "t", "maxMessages", "2"));
    create("drops", Map.of("source", "t", "maxMessages", "1", "dropsOldest", "true"));
    put("t", message("a"), message("b"));

    assertEquals(refused(Refusal.TOPIC_FULL), put("t", message("c")));
    assertEquals(
        Optional.of(refused(Refusal.TOPIC_FULL)),
        preview(new Command.Put("t", List.of(message("c"))), 0));

    assertEquals(List.of("a", "b"), take("t"));
    assertEquals(List.of("b"), take("drops"));
  }

  @Test
  void a_lease_can_be_extended_and_ended() {
    create("t", Map.of());
    put("t", message("a"));
    Receipt receipt = leased("t", 1).getFirst().receipt();
    now += 99;
    apply(new Command.Extend("t", List.of(receipt), 500));
    now += 499;
    assertEquals(List.of(), lease("t", 1));

    apply(new Command.Extend("t", List.of(receipt), 0));

    assertEquals(List.of("a"), lease("t", 1));
  }

  @Test
  void an_expired_receipt_counts_until_the_next_delivery_if_the_topic_says_so() {
    create("strict", Map.of());
    create("lenient", Map.of("acceptsExpired", "true"));
    for (String topic : List.of("strict", "lenient")) {
      put(topic, message("a"));
      Receipt receipt = leased(topic, 1).getFirst().receipt();
      now += 100;
      apply(new Command.Acknowledge(topic, List.of(receipt)));
    }

    assertEquals(List.of("a"), take("strict"));
    assertEquals(List.of(), take("lenient"));
  }

  @ParameterizedTest
  @ValueSource(ints = {Formats.FIRST, Formats.LIKE_SQS})
  void queues_behave_like_sqs_only_once_the_format_says_so(int format) {
    boolean isLikeSqs = format == Formats.LIKE_SQS;
    apply(new Command.ChangeFormat(format));
    create("groups", Map.of("ordered", "true"));
    put("groups", grouped("a1", "a"), grouped("b1", "b"), grouped("a2", "a"), grouped("b2", "b"));
    create("ids", Map.of("deduplication", "BY_ID"));
    put("ids", identified("a", "1"));
    create("lenient", Map.of("acceptsExpired", "true"));
    put("lenient", message("a"));
    List<Receipt> expired = List.of(leased("lenient", 1).getFirst().receipt());
    now += 100;

    assertEquals(
        isLikeSqs ? List.of("a1", "a2", "b1") : List.of("a1", "b1", "a2"), lease("groups", 3));
    apply(new Command.Purge("ids"));
    put("ids", identified("b", "1"));
    assertEquals(isLikeSqs ? List.of("b") : List.of(), take("ids"));
    apply(new Command.Extend("lenient", expired, 500));
    assertEquals(isLikeSqs ? List.of() : List.of("a"), take("lenient"));
  }

  @Test
  void purge_removes_leased_and_delayed_messages_too() {
    create("t", Map.of());
    put("t", message("a"), message("b"), delayed("c", 100));
    lease("t", 1);

    assertEquals(new Result.Counted(3), apply(new Command.Purge("t")));

    assertEquals(0, state.messageCount());
    assertEquals(4, info("t").nextMessageId());
  }

  @Test
  void settings_change_only_if_they_are_the_expected_ones() {
    create("t", Map.of());
    TopicSettings one = settings(Map.of("delayMillis", "1"));
    TopicSettings other = settings(Map.of("ordered", "true"));
    put("t", message("a"));

    assertEquals(
        refused(Refusal.SETTINGS_CHANGED), apply(new Command.ChangeSettings("t", one, other)));
    assertEquals(
        refused(Refusal.TOPIC_NOT_EMPTY),
        apply(new Command.ChangeSettings("t", TopicSettings.DEFAULT, other)));
    take("t");
    apply(new Command.ChangeSettings("t", TopicSettings.DEFAULT, other));

    assertEquals(other, info("t").settings());
  }

  @Test
  void settings_are_the_same_after_a_round_trip_through_texts() {
    TopicSettings all =
        new TopicSettings(
            1,
            2,
            3,
            Optional.of(new DeadLetters("dead", 4)),
            new TopicSettings.Limits(5, 6, true),
            true,
            TopicSettings.Deduplication.BY_CONTENT,
            true,
            Optional.of("source"),
            true,
            true,
            7,
            new TreeMap<>(Map.of("a", "b")));

    assertEquals(all, TopicSettings.ofTexts(all.toTexts()));
    assertEquals(Map.of(), TopicSettings.DEFAULT.toTexts());
  }

  private static TopicSettings settings(Map<String, String> texts) {
    return TopicSettings.ofTexts(new TreeMap<>(texts));
  }

  private void create(String topic, Map<String, String> texts) {
    apply(new Command.CreateTopic(topic, settings(texts)));
  }

  private void change(String topic, Map<String, String> texts) {
    apply(new Command.ChangeSettings(topic, info(topic).settings(), settings(texts)));
  }

  private static Message message(String text) {
    return Message.of(Body.of(text));
  }

  private static Message delayed(String text, long millis) {
    return new Message(
        Optional.empty(),
        Optional.empty(),
        OptionalLong.of(millis),
        new TreeMap<>(),
        Body.of(text));
  }

  private static Message identified(String text, String id) {
    return new Message(
        Optional.empty(), Optional.of(id), OptionalLong.empty(), new TreeMap<>(), Body.of(text));
  }

  private static Message grouped(String text, String group) {
    return new Message(
        Optional.of(group), Optional.empty(), OptionalLong.empty(), new TreeMap<>(), Body.of(text));
  }

  private Result put(String topic, Message... messages) {
    return apply(new Command.Put(topic, List.of(messages)));
  }

  private Result redrive(String topic) {
    return apply(new Command.Redrive(topic, Optional.empty(), 9));
  }

  private static List<Long> ids(Result.Appended appended) {
    List<Long> ids = new ArrayList<>();
    for (int i = 0; i < appended.count(); i++) {
      ids.add(appended.messageId(i));
    }
    return ids;
  }

  private List<String> take(String topic) {
    return texts(delivered(apply(new Command.Get(topic, 9))));
  }

  private List<String> lease(String topic, int max) {
    return texts(leased(topic, max));
  }

  private List<Delivered> leased(String topic, int max) {
    return delivered(apply(new Command.Lease(topic, max, 100)));
  }

  private static List<Delivered> delivered(Result result) {
    return result instanceof Result.Messages(List<Delivered> messages) ? messages : List.of();
  }

  private static List<String> texts(List<Delivered> messages) {
    return messages.stream().map(message -> message.body().text()).toList();
  }

  private Result.TopicInfo info(String topic) {
    return (Result.TopicInfo) state.query(new Query.ShowTopic(topic), now);
  }

  private Optional<Result> preview(Command command, long laterMillis) {
    return state.preview(command, now + laterMillis);
  }

  private static Result refused(Refusal reason) {
    return new Result.Refused(reason);
  }

  private Result apply(Command command) {
    index++;
    return bodies.apply(state, command, index, now);
  }
}
