package io.mq.node.queue;

import static io.mq.node.queue.Queues.inGroup;
import static io.mq.node.queue.Queues.plain;
import static io.mq.node.queue.Queues.withId;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.backup.BackupReader;
import io.mq.shared.backup.BackupWriter;
import io.mq.shared.wire.Formats;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the queues take for the same message, group or request, also across an upgrade. */
class RetriesTest {

  // These two have the same 64-bit hash.
  private static final String ONE = "\u0001";
  private static final String TWIN = "\0\0";

  private static final Command TAKE = new Command.Get("t", 100);
  private static final Command UPGRADE = new Command.ChangeFormat(Formats.STRONG_HASHES);

  private final Queues queues = new Queues(Formats.NEWEST);
  private final Queues old = new Queues(Formats.RETRIED_LEASES);

  @Test
  void different_bodies_and_ids_are_no_duplicates() {
    queues.create("t", "deduplication=BY_CONTENT");
    queues.put("t", plain(ONE), withId(ONE, "a"));
    queues.put("t", plain(TWIN), withId(TWIN, "b"), plain(ONE), withId(TWIN, "c"));

    assertEquals(List.of(ONE, "a", TWIN, "b"), queues.texts(TAKE));
  }

  @Test
  void before_the_upgrade_replicas_decide_as_the_older_version_does() {
    old.create("t", "deduplication=BY_CONTENT");
    old.put("t", plain(ONE), plain(TWIN));

    assertEquals(List.of(ONE), old.texts(TAKE));
  }

  @Test
  void different_groups_do_not_hold_each_other_back() throws DamagedException {
    queues.create("t", "ordered=true");
    queues.put("t", inGroup(ONE, "a"), inGroup(TWIN, "b"), inGroup(ONE, "c"));
    Command lease = new Command.Lease("t", 1, 1_000);

    assertEquals(List.of("a"), queues.texts(lease));
    queues.restart();
    assertEquals(List.of("b"), queues.texts(lease));
    assertEquals(List.of(), queues.texts(lease));
  }

  @Test
  void different_requests_get_different_leases() throws DamagedException {
    queues.create("t");
    queues.put("t", plain("a"), plain("b"));
    Command.Lease lease = new Command.Lease("t", 1, 1_000);

    assertEquals(List.of("a"), queues.texts(lease.withRequestId(ONE)));
    queues.restart();
    assertEquals(List.of("b"), queues.texts(lease.withRequestId(TWIN)));
    assertEquals(List.of("a"), queues.texts(lease.withRequestId(ONE)));
  }

  @Test
  void ids_groups_and_requests_from_before_the_upgrade_still_count() throws DamagedException {
    old.create("t", "ordered=true", "deduplication=BY_CONTENT");
    old.put("t", inGroup("g", "first"), withId("17", "pay"));
    Command.Lease lease = new Command.Lease("t", 1, 1_000).withRequestId("r");
    assertEquals(List.of("first"), old.texts(lease.inFormat(Formats.RETRIED_LEASES)));

    old.apply(UPGRADE);
    old.put("t", inGroup("g", "second"), inGroup("g", "first"), withId("17", "pay again"));
    old.restart();

    assertEquals(List.of("first"), old.texts(lease));
    assertEquals(List.of("pay"), old.texts(TAKE), "the second waits for the first");
    old.pass(1_000);
    assertEquals(List.of("first", "second"), old.texts(TAKE));
  }

  @Test
  void ids_are_found_for_exactly_five_minutes_while_their_number_rises_and_falls()
      throws DamagedException {
    SplittableRandom random = new SplittableRandom(1);
    queues.create("t", "deduplication=BY_ID", "publishesOnly=true");
    Map<String, Long> putMillis = new HashMap<>();
    long now = 0;
    for (int step = 0; step < 20_000; step++) {
      long pause = random.nextLong(step / 2_000 % 2 == 0 ? 200 : 20_000);
      now += pause;
      queues.pass(pause);
      String id = "" + random.nextInt(step / 2_000 % 2 == 0 ? 3_000 : 40);
      boolean isRecent = putMillis.containsKey(id) && putMillis.get(id) + 300_000 > now;

      Result.Appended put = (Result.Appended) queues.put("t", withId(id, "m"));

      assertEquals(isRecent, !put.duplicates().isEmpty(), "step " + step);
      if (!isRecent) {
        putMillis.put(id, now);
      }
      if (step % 1_500 == 0) {
        queues.restart();
      }
    }
  }

  @Test
  void a_backup_keeps_the_ids_even_of_messages_that_were_taken() throws IOException {
    old.create("t", "deduplication=BY_CONTENT");
    old.put("t", withId("before", "a"));
    old.apply(UPGRADE);
    old.put("t", withId("after", "b"), plain("c"));
    old.apply(new Command.Get("t", 2));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    BackupWriter writer = new BackupWriter(file, Instant.EPOCH, false);
    old.state().freeze().writeTo(writer, old.bodies()::read);
    writer.finish();

    BackupLoader<RuntimeException> loader = new BackupLoader<>((_, _, _) -> {});
    BackupReader.read(new ByteArrayInputStream(file.toByteArray()), loader);
    QueueState restored = loader.finish();

    Command again =
        new Command.Put("t", List.of(withId("before", "x"), withId("after", "y"), plain("c")));
    assertEquals(
        Map.of(0, 1L, 1, 2L, 2, 3L),
        ((Result.Appended) restored.apply(again, 100, 299_999)).duplicates());
    assertEquals(new Result.Appended(4, 3), restored.apply(again, 101, 300_000));
  }

  @Test
  void in_a_session_a_put_succeeds_once_there_is_room_and_only_once() {
    queues.create("t", "maxMessages=1");
    queues.put("t", plain("first"));
    Command put =
        new Command.InSession(
            queues.openSession(),
            1,
            0,
            Long.MAX_VALUE,
            new Command.Put("t", List.of(plain("second"))));

    assertEquals(new Result.Refused(Refusal.TOPIC_FULL), queues.apply(put));
    assertEquals(List.of("first"), queues.texts(TAKE));
    assertEquals(new Result.Appended(2, 1), queues.apply(put));
    assertEquals(new Result.Appended(2, 1), queues.apply(put));
    assertEquals(List.of("second"), queues.texts(TAKE));
  }

  @Test
  void in_a_session_a_change_of_settings_that_lost_a_race_can_be_retried() {
    queues.create("t");
    long session = queues.openSession();
    TopicSettings other = TopicSettings.ofTexts(new TreeMap<>(Map.of("delayMillis", "1")));
    Command.TopicCommand stale = new Command.ChangeSettings("t", other, other);
    Command.TopicCommand fresh = new Command.ChangeSettings("t", TopicSettings.DEFAULT, other);

    assertEquals(
        new Result.Refused(Refusal.SETTINGS_CHANGED),
        queues.apply(new Command.InSession(session, 1, 0, Long.MAX_VALUE, stale)));
    assertEquals(
        new Result.TopicChanged(),
        queues.apply(new Command.InSession(session, 1, 0, Long.MAX_VALUE, fresh)));
  }

  @Test
  void retriable_puts_take_no_memory_from_the_queues_and_the_oldest_make_room()
      throws DamagedException {
    queues.create("t", "deduplication=BY_ID", "publishesOnly=true");
    long empty = queues.state().memoryBytes();
    for (int i = 1; i <= 1_000; i++) {
      assertEquals(new Result.Appended(i, 1), queues.apply(send("r" + i)));
    }
    queues.restart();

    assertEquals(empty, queues.state().memoryBytes());
    assertTrue(queues.state().memoryUse().retriablePuts() <= 10_000);
    assertEquals(new Result.Appended(900, 1), queues.apply(send("r900")));
    assertEquals(new Result.Appended(1_001, 1), queues.apply(send("r1")));
    queues.pass(300_000);
    assertEquals(0, queues.state().memoryUse().retriablePuts());
  }

  @Test
  void a_retriable_put_finds_its_first_attempt_from_before_the_upgrade() {
    old.create("t", "deduplication=BY_ID");
    old.apply(send("r").put());
    old.apply(UPGRADE);

    assertEquals(1, ((Result.Appended) old.apply(send("r"))).messageId(0));
    assertEquals(List.of("m"), old.texts(TAKE));
  }

  private static Command.RetriablePut send(String request) {
    return new Command.RetriablePut(10_000, new Command.Put("t", List.of(withId(request, "m"))));
  }
}
