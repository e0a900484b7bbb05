package io.mq.node.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.shared.wire.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replicas with 512 KiB of memory for queues. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FullQueuesIT {

  private static final int MAX_QUEUE_BYTES = 512 << 10;
  private static final Answer FULL = new Answer.Failed(ErrorCode.QUEUES_FULL, Optional.empty());

  private static final int TOGETHER = 1_500;

  private LocalCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new LocalCluster(directory, 3, LocalCluster.SETTINGS.withQueuesUpTo(MAX_QUEUE_BYTES));
    cluster.startAll();
    assertInstanceOf(Answer.Done.class, execute(new Command.CreateTopic("t")));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.stopAll();
  }

  @Test
  void given_full_queues_then_puts_fail_until_gets_make_room() throws Exception {
    int put = putUntilFull();

    assertTrue(put > 140, "a message takes about two bytes of 512 KiB: " + put + "000");
    assertEquals(FULL, execute(new Command.CreateTopic("another")), "a topic takes memory, too");
    awaitEvent("the queues are full with 0 MiB of memory");

    for (int i = 0; i < put; i++) {
      assertEquals("m" + i, text(execute(new Command.Get("t", TOGETHER))));
    }
    assertInstanceOf(Answer.Done.class, execute(message(put)));
    awaitEvent("the queues have room again, with 0 MiB of memory in use");
  }

  @Test
  void given_full_queues_then_leases_fail_until_some_end() throws Exception {
    int put = putUntilFull();
    Command lease = new Command.Lease("t", 10, 60_000);
    List<Receipt> leased = new ArrayList<>();
    Answer answer = execute(lease);
    while (answer instanceof Answer.Done(Result.Messages(List<Result.Delivered> messages), _)) {
      messages.forEach(message -> leased.add(message.receipt()));
      answer = execute(lease);
    }

    assertEquals(FULL, answer);
    assertTrue(leased.size() >= 10, "consumers can empty full queues");
    assertTrue(leased.size() < put * TOGETHER / 10, leased.size() + " leases in 512 KiB");
    assertInstanceOf(Answer.Done.class, execute(new Command.Acknowledge("t", leased)));
    assertInstanceOf(Answer.Done.class, execute(lease));
  }

  @Test
  void given_full_queues_then_they_survive_a_restart() throws Exception {
    int put = putUntilFull();

    cluster.stopAll();
    cluster.startAll();

    assertEquals(FULL, execute(message(put)));
    for (int i = 0; i < put; i++) {
      assertEquals("m" + i, text(execute(new Command.Get("t", TOGETHER))));
    }
  }

  @Test
  void given_unacknowledged_answers_then_all_are_kept_and_puts_still_succeed() throws Exception {
    long session = openSession();
    List<Answer> answers = new ArrayList<>();
    Answer full = new Answer.Done(new Result.Refused(Refusal.SESSIONS_FULL));
    while (answers.isEmpty() || !answers.getLast().equals(full)) {
      assertTrue(answers.size() < 16, "one session takes all the room");
      assertInstanceOf(Answer.Done.class, execute(message(answers.size())));
      answers.add(execute(take(session, answers.size() + 1)));
    }

    int put = putUntilFull();

    assertTrue(put > 100, "the queue gets most of 512 KiB: " + put);
    assertEquals("m0", text(answers.getFirst()));
    for (int i = 0; i < answers.size() - 1; i++) {
      assertEquals(done(answers.get(i)), done(execute(take(session, i + 1))), "repeat " + i);
    }
    assertInstanceOf(Result.Messages.class, done(execute(take(openSession(), 1))));
  }

  private long openSession() throws Exception {
    Result opened = done(execute(new Command.OpenSession(60_000)));
    return assertInstanceOf(Result.SessionOpened.class, opened).session();
  }

  private static Command take(long session, long sequence) {
    return new Command.InSession(session, sequence, 0, Long.MAX_VALUE, new Command.Get("t", 240));
  }

  private static Result done(Answer answer) {
    return assertInstanceOf(Answer.Done.class, answer).result();
  }

  private int putUntilFull() throws Exception {
    for (int i = 0; i < 1_000; i++) {
      Answer answer = execute(message(i));
      if (answer.equals(FULL)) {
        return i;
      }
      assertInstanceOf(Answer.Done.class, answer);
    }
    throw new AssertionError("a million messages fit into 512 KiB");
  }

  private void awaitEvent(String text) {
    cluster.await(() -> cluster.events().stream().anyMatch(event -> event.contains(text)), text);
  }

  /** Puts the same message {@link #TOGETHER} times. */
  private static Command message(int number) {
    return Command.Put.of("t", Collections.nCopies(TOGETHER, Body.of("m" + number)));
  }

  private static String text(Answer answer) {
    Result.Messages messages = assertInstanceOf(Result.Messages.class, done(answer));
    return messages.messages().getFirst().body().text();
  }

  private Answer execute(Command command) throws Exception {
    return cluster.awaitLeader().execute(command, AnswerMemory.UNLIMITED).get();
  }
}
