package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.identity.Standings;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A single replica with 1 MB for its queues, whose disk finishes only when a test says so. */
class AdmissionTest {

  private static final int LIMIT = 1_000_000;
  private static final NodeId SELF = new NodeId(1);
  private static final Map<String, String> ORDERED_COPY = Map.of("source", "t", "ordered", "true");

  private final List<Answer> answers = new ArrayList<>();
  private final QueueState queues = new QueueState();
  private Replica replica;
  private long written;
  private int names;

  private final class Environment extends BareEnvironment {
    @Override
    public void write(Output.Write write) {
      written = write.sequence();
    }
  }

  @Test
  void a_put_whose_copies_can_never_fit_is_too_large() {
    start(List.of());
    run(create("t", Map.of()));
    IntStream.range(0, 30).forEach(i -> run(create("s" + i, ORDERED_COPY)));

    assertEquals(ErrorCode.TOO_LARGE, code(run(put("t", 1_000))));
    assertEquals(0, queues.messageCount());
    assertInstanceOf(Answer.Done.class, run(put("t", 10)));
  }

  @Test
  void puts_count_before_they_are_applied() {
    start(List.of());
    run(create("t", Map.of("ordered", "true")));
    answers.clear();

    IntStream.range(0, 100).forEach(_ -> submit(put("t", 100)));
    commit();

    assertTrue(queues.messageCount() >= 1_000, "some fit: " + queues.messageCount());
    assertTrue(queues.memoryBytes() <= 1.05 * LIMIT, queues.memoryBytes() + " bytes");
    assertEquals(ErrorCode.BUSY, code(answers.getFirst()));
    assertInstanceOf(Answer.Done.class, run(put("t", 100)), "what they did not use is free again");
  }

  @Test
  void a_put_counts_its_copies_in_topics_that_are_not_created_yet() {
    start(List.of());
    submit(create("t", Map.of()));
    IntStream.range(0, 30).forEach(i -> submit(create("s" + i, ORDERED_COPY)));

    submit(put("t", 1_000));
    commit();
    commit();

    assertEquals(32, answers.size());
    assertEquals(0, queues.messageCount());
  }

  @Test
  void a_new_leader_counts_the_entries_that_it_has_not_applied_yet() {
    queues.apply(create("t", Map.of("ordered", "true")), 0, 0);
    start(List.of(put("t", 1_000)));

    submit(put("t", 1_000));
    commit();

    assertEquals(ErrorCode.BUSY, code(answers.getFirst()));
    assertEquals(1_000, queues.messageCount());
  }

  @Test
  void tags_are_refused_when_the_queues_are_full_but_can_be_removed() {
    start(List.of());
    Map<String, String> tags = Map.of("attribute.tag", "x".repeat(20_000));
    run(create("plain", Map.of()));
    run(create("tagged", tags));
    fill(() -> create("t" + names++, tags));
    TopicSettings tagged = TopicSettings.ofTexts(new TreeMap<>(tags));

    assertEquals(
        ErrorCode.QUEUES_FULL,
        code(run(new Command.ChangeSettings("plain", TopicSettings.DEFAULT, tagged))));
    assertEquals(
        new Answer.Done(new Result.TopicChanged()),
        run(new Command.ChangeSettings("tagged", tagged, TopicSettings.DEFAULT)));
  }

  @Test
  void consumers_can_empty_queues_that_are_far_beyond_the_limit() {
    queues.apply(create("t", Map.of("ordered", "true")), 0, 0);
    start(List.of(put("t", 3_000))); // As after a restart with a smaller heap.
    commit();
    long session = ((Result.SessionOpened) result(run(new Command.OpenSession(60_000)))).session();

    for (long sequence = 1; queues.messageCount() > 0; sequence += 2) {
      Result.Messages leased =
          assertInstanceOf(
              Result.Messages.class,
              result(run(inSession(session, sequence, new Command.Lease("t", 256, 60_000)))));
      Command.Acknowledge all =
          new Command.Acknowledge(
              "t", leased.messages().stream().map(Result.Delivered::receipt).toList());
      assertInstanceOf(
          Result.ReceiptsChecked.class, result(run(inSession(session, sequence + 1, all))));
    }
  }

  @Test
  void every_kind_of_state_together_stays_within_a_quarter_above_the_limit() {
    start(List.of());
    run(create("t", Map.of("ordered", "true")));
    fill(() -> put("t", 10));
    fill(() -> new Command.Lease("t", 10, 60_000));
    List<Long> sessions = new ArrayList<>();
    while (run(new Command.OpenSession(60_000))
        instanceof Answer.Done(Result.SessionOpened(long session), _)) {
      sessions.add(session);
    }
    for (int sequence = 1; sequence <= Command.InSession.WINDOW; sequence++) {
      for (long session : sessions) {
        run(new Command.InSession(session, sequence, 0, Long.MAX_VALUE, new Command.Purge("none")));
      }
    }

    assertTrue(sessions.size() > 50, sessions.size() + " sessions");
    assertTrue(queues.memoryBytes() <= 1.25 * LIMIT, queues.memoryBytes() + " bytes");
  }

  @Test
  void the_deduplication_ids_of_one_topic_leave_room_for_the_others() {
    start(List.of());
    run(create("busy", Map.of("deduplication", "BY_ID", "publishesOnly", "true")));
    fill(() -> put("busy", 100));

    assertTrue(queues.memoryUse().ids() > LIMIT / 2, queues.memoryUse().toString());
    assertInstanceOf(Answer.Done.class, run(create("t", Map.of("deduplication", "BY_ID"))));
    assertInstanceOf(Answer.Done.class, run(put("t", 100)));
  }

  @Test
  void retriable_puts_are_never_refused_for_their_ids() {
    start(List.of());
    run(create("t", Map.of("deduplication", "BY_ID", "publishesOnly", "true")));

    for (int i = 0; i < 5_000; i++) {
      assertInstanceOf(Answer.Done.class, run(new Command.RetriablePut(put("t", 5))));
    }

    assertTrue(queues.memoryUse().retriablePuts() <= LIMIT / 5, queues.memoryUse().toString());
  }

  /** Starts a leader whose log has these commands from an earlier term. */
  private void start(List<Command> unapplied) {
    queues.apply(new Command.ChangeFormat(Formats.NEWEST), 0, 0);
    List<Entry> log = new ArrayList<>();
    for (Command command : unapplied) {
      LogIndex index = new LogIndex(log.size() + 1);
      log.add(Entry.of(index, new Term(1), Entry.Kind.COMMAND, 0, CommandCodec.encode(command)));
    }
    Restored restored =
        new Restored(
            new HardState(new Term(1), Optional.empty()),
            SnapshotPoint.initial(Configuration.of(List.of(SELF))),
            log);
    ReplicaSettings settings = ReplicaSettings.DEFAULT.withQueuesUpTo(LIMIT);
    replica =
        new Replica(
            SELF,
            settings,
            restored,
            Standings.member(),
            queues,
            new Random(1),
            new Environment(),
            Rules.SOUND);
    while (replica.core().role() != RoleName.LEADER) {
      replica.persisted(written);
      if (replica.core().role() != RoleName.LEADER) {
        replica.tick();
      }
    }
  }

  private void submit(Command command) {
    replica.execute(command, AnswerMemory.UNLIMITED, answers::add);
  }

  private void commit() {
    for (int round = 0; round < 3; round++) {
      replica.endBatch();
      replica.persisted(written);
    }
  }

  private Answer run(Command command) {
    answers.clear();
    submit(command);
    commit();
    return answers.getFirst();
  }

  private void fill(Supplier<Command> commands) {
    Answer answer = run(commands.get());
    for (int left = 10_000; left > 0 && answer instanceof Answer.Done; left--) {
      answer = run(commands.get());
    }
    assertEquals(ErrorCode.QUEUES_FULL, code(answer));
  }

  private static Command inSession(long session, long sequence, Command.TopicCommand command) {
    return new Command.InSession(session, sequence, sequence - 1, Long.MAX_VALUE, command);
  }

  private static Command create(String topic, Map<String, String> settings) {
    return new Command.CreateTopic(topic, TopicSettings.ofTexts(new TreeMap<>(settings)));
  }

  /** Returns a put of messages that all have a new group and a new id. */
  private Command.Put put(String topic, int count) {
    List<Message> messages = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Optional<String> name = Optional.of("n" + names++);
      messages.add(new Message(name, name, OptionalLong.empty(), new TreeMap<>(), Body.of("m")));
    }
    return new Command.Put(topic, messages);
  }

  private static Result result(Answer answer) {
    return assertInstanceOf(Answer.Done.class, answer).result();
  }

  private static ErrorCode code(Answer answer) {
    return assertInstanceOf(Answer.Failed.class, answer).code();
  }
}
