package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Requests that wait at a leader whose log is applied only when the test says so. */
class WaitingRequestsTest {

  private static final int MAX_WAITING = 4;

  private final QueueState queues = new QueueState();
  private final List<String> answers = new ArrayList<>();
  private final List<Runnable> log = new ArrayList<>();
  private WaitingRequests waiting = new WaitingRequests(MAX_WAITING, this::propose, this::propose);
  private long index;
  private long millis;
  private boolean disconnected;
  private final CountedMemory memory = new CountedMemory(Long.MAX_VALUE);

  WaitingRequestsTest() {
    apply(new Command.CreateTopic("t"));
  }

  private Result apply(Command command) {
    Result result = queues.apply(command, ++index, millis);
    waiting.applied(command, queues.filledTopics());
    return result;
  }

  private void propose(Command command, AnswerMemory room, Consumer<Answer> client) {
    Consumer<Answer> proposer = waiting.proposed(command, queues, client);
    log.add(() -> {
      Result result = apply(command);
      proposer.accept(new Answer.Done(result));
    });
  }

  private void propose(Command command) {
    propose(command, AnswerMemory.UNLIMITED, answer -> {});
  }

  private static Command putOf(String message) {
    return Command.Put.of("t", List.of(Body.of(message)));
  }

  private void put(String... messages) {
    apply(Command.Put.of("t", List.of(messages).stream().map(Body::of).toList()));
    serve();
  }

  private void serve() {
    waiting.serve(queues, millis);
  }

  private void applyLog() {
    List<Runnable> entries = List.copyOf(log);
    log.clear();
    entries.forEach(Runnable::run);
    serve();
  }

  private void await(String client, Command command) {
    await(client, command, 100);
  }

  private void await(String client, Command command, long deadlineTick) {
    waiting.add(
        new WaitingRequests.Request(
            command,
            deadlineTick,
            memory,
            () -> disconnected && client.equals("gone"),
            answer -> answers.add(client + ": " + describe(answer))));
    serve();
  }

  private static String describe(Answer answer) {
    return answer instanceof Answer.Done(Result.References(List<Result.Reference> messages), _)
        ? "got " + messages.stream().map(each -> each.receipt().messageId()).toList()
        : answer.describe();
  }

  private static TopicCommand get(int max) {
    return new Command.Get("t", max);
  }

  @Test
  void a_request_for_text_lets_others_take_a_binary_message_and_keeps_waiting() {
    apply(new Command.ChangeFormat(Formats.BINARY_MESSAGES));
    await("text", new Command.Get("t", 1, true));
    apply(Command.Put.of("t", List.of(Body.of(new byte[] {-1}))));
    serve();
    assertEquals(List.of(), log);

    await("any", get(1));
    applyLog();
    put("a");
    applyLog();

    assertEquals(List.of("any: got [1]", "text: got [2]"), answers);
  }

  @Test
  void given_three_waiting_then_two_messages_wake_the_first_two() {
    await("a", get(1));
    await("b", get(1));
    await("c", get(1));

    put("x", "y");

    assertEquals(2, log.size());
    applyLog();
    assertEquals(List.of("a: got [1]", "b: got [2]"), answers);
    assertEquals(1, waiting.size());
  }

  @Test
  void given_a_put_that_wakes_a_thousand_then_they_are_served_in_order_and_a_few_in_each_turn() {
    List<Integer> clients = IntStream.rangeClosed(1, 1_000).boxed().toList();
    waiting = new WaitingRequests(clients.size(), this::propose, this::propose);
    clients.forEach(client -> await("c" + client, get(1)));

    propose(Command.Put.of("t", clients.stream().map(client -> Body.of("m" + client)).toList()));
    serve();

    while (!log.isEmpty()) {
      assertTrue(log.size() <= 1 + WaitingRequests.MAX_SERVED, log.size() + " entries in one turn");
      applyLog();
    }
    assertEquals(clients.stream().map(it -> "c" + it + ": got [" + it + "]").toList(), answers);
  }

  @Test
  void given_a_proposed_put_then_the_first_request_is_proposed_right_behind_it() {
    await("a", get(1));
    await("b", get(1));

    propose(putOf("x"));
    serve();

    assertEquals(2, log.size());
    applyLog();
    assertEquals(List.of("a: got [1]"), answers);
    assertEquals(0, log.size());
  }

  @Test
  void given_a_put_into_the_source_of_a_topic_then_a_request_for_the_copy_follows() {
    apply(
        new Command.CreateTopic(
            "copy", TopicSettings.ofTexts(new TreeMap<>(Map.of("source", "t")))));
    await("a", new Command.Get("copy", 1));

    propose(putOf("x"));
    serve();
    assertEquals(2, log.size());
    applyLog();

    assertEquals(List.of("a: got [1]"), answers);
  }

  @Test
  void given_a_proposed_put_that_another_client_takes_then_none_passes_the_first_request() {
    await("a", get(1));
    await("b", get(1));
    propose(putOf("x"));
    propose(get(1));
    serve();

    propose(putOf("y"));
    serve();
    applyLog();
    applyLog();

    assertEquals(List.of("a: got [2]"), answers);
  }

  @Test
  void given_a_request_for_many_then_the_next_one_is_served_after_it() {
    await("a", get(10));
    await("b", get(1));

    put("x", "y");

    assertEquals(1, log.size());
    applyLog();
    assertEquals(List.of("a: got [1, 2]"), answers);
  }

  @Test
  void given_the_message_is_taken_by_another_then_the_request_keeps_its_place() {
    await("a", get(1));
    await("b", get(1));
    put("x");
    apply(get(1));

    applyLog();
    put("y");
    applyLog();

    assertEquals(List.of("a: got [2]"), answers);
  }

  @Test
  void given_a_lease_then_its_expiry_wakes_the_next_request() {
    put("x");
    apply(new Command.Lease("t", 1, 500));
    await("a", get(1));

    millis = 499;
    waiting.tick(1, millis, () -> true);
    serve();
    assertEquals(0, log.size());
    millis = 500;
    waiting.tick(2, millis, () -> true);
    serve();
    applyLog();

    assertEquals(List.of("a: got [1]"), answers);
  }

  @Test
  void given_a_returned_message_then_it_wakes_a_request() {
    put("x");
    apply(new Command.Lease("t", 1, 500));
    await("a", get(1));

    apply(new Command.Return("t", List.of(new Receipt(1, 1))));
    serve();
    applyLog();

    assertEquals(List.of("a: got [1]"), answers);
  }

  @Test
  void given_no_message_then_the_deadline_ends_the_wait() {
    await("a", get(1), 5);

    waiting.tick(4, millis, () -> true);
    assertEquals(0, log.size());
    waiting.tick(5, millis, () -> false);
    assertEquals(0, log.size());
    waiting.tick(5, millis, () -> true);
    applyLog();

    assertEquals(List.of("a: refused: QUEUE_EMPTY"), answers);
  }

  @Test
  void given_a_session_then_an_empty_topic_is_remembered_only_as_the_final_answer() {
    long session = ((Result.SessionOpened) apply(new Command.OpenSession(10_000))).session();
    Command request = new Command.InSession(session, 1, 0, Long.MAX_VALUE, get(1));
    await("a", request);
    put("x");
    apply(get(1));
    applyLog();
    assertEquals(List.of(), answers);

    waiting.tick(100, millis, () -> true);
    applyLog();
    put("y");

    assertEquals(List.of("a: refused: QUEUE_EMPTY"), answers);
    assertEquals(new Result.Refused(Result.Refusal.QUEUE_EMPTY), apply(request));
  }

  @Test
  void given_a_repeated_request_then_it_takes_the_place_of_the_first() {
    long session = ((Result.SessionOpened) apply(new Command.OpenSession(10_000))).session();
    Command request = new Command.InSession(session, 1, 0, Long.MAX_VALUE, get(1));
    await("first", request);
    await("other", get(1));

    await("again", request);
    put("x");
    applyLog();

    assertEquals(List.of("first: OUTCOME_UNKNOWN", "again: got [1]"), answers);
  }

  @Test
  void given_an_earlier_attempt_takes_effect_then_the_repeated_request_gets_its_answer() {
    long session = ((Result.SessionOpened) apply(new Command.OpenSession(10_000))).session();
    Command request = new Command.InSession(session, 1, 0, Long.MAX_VALUE, get(1));
    await("again", request);

    apply(Command.Put.of("t", List.of(Body.of("x"))));
    apply(request);
    serve();
    applyLog();

    assertEquals(List.of("again: got [1]"), answers);
  }

  @Test
  void given_a_client_that_disconnected_then_the_next_one_gets_the_message() {
    await("gone", get(1));
    await("b", get(1));

    disconnected = true;
    put("x");
    applyLog();

    assertEquals(List.of("b: got [1]"), answers);
  }

  @Test
  void given_too_many_requests_then_more_are_refused_unless_some_clients_have_disconnected() {
    await("gone", get(1));
    for (int i = 1; i < MAX_WAITING; i++) {
      await("a", get(1));
    }

    await("late", get(1));
    assertEquals(List.of("late: " + ErrorCode.BUSY), answers);
    disconnected = true;
    await("later", get(1));

    assertEquals(List.of("late: " + ErrorCode.BUSY), answers);
    assertEquals(MAX_WAITING, waiting.size());
  }

  @Test
  void given_too_many_requests_then_refusing_another_does_not_check_all_of_them() {
    int max = 1_000;
    WaitingRequests full = new WaitingRequests(max, this::propose, this::propose);
    int[] checks = {0};
    for (int i = 0; i < 2 * max; i++) {
      full.add(
          new WaitingRequests.Request(
              get(1),
              i,
              AnswerMemory.UNLIMITED,
              () -> {
                checks[0]++;
                return false;
              },
              answer -> answers.add(answer.describe())));
    }

    assertEquals(max, answers.size());
    assertTrue(checks[0] <= 10 * max, checks[0] + " checks for " + max + " refused requests");
  }

  @Test
  void given_a_request_that_found_nothing_then_it_reserves_no_memory_while_it_waits() {
    await("a", get(1));
    propose(putOf("x"));
    propose(get(1));
    serve();
    assertTrue(memory.reservedBytes() > 0, "there must be room for the message");

    applyLog();

    assertEquals(1, waiting.size());
    assertEquals(0, memory.reservedBytes());
  }

  @Test
  void given_an_ordered_topic_then_only_one_request_is_served_for_each_group() {
    ordered("a1", "a", "a2", "a", "a3", "a", "b1", "b");
    for (int i = 0; i < MAX_WAITING; i++) {
      await("client " + i, new Command.Lease("ordered", 1, 1_000));
    }
    assertEquals(2, log.size());
    applyLog();
    assertEquals(0, log.size(), "the others would find nothing");

    propose(orderedPut("a4", "a", "c1", "c", "c2", "c"));
    serve();
    assertEquals(2, log.size(), "the put, and a request for its new group");
    applyLog();

    assertEquals(List.of("client 0: got [1]", "client 1: got [4]", "client 2: got [6]"), answers);
  }

  private void ordered(String... messagesAndGroups) {
    apply(
        new Command.CreateTopic(
            "ordered", TopicSettings.ofTexts(new TreeMap<>(Map.of("ordered", "true")))));
    apply(orderedPut(messagesAndGroups));
  }

  private static Command orderedPut(String... messagesAndGroups) {
    List<Message> messages = new ArrayList<>();
    for (int i = 0; i < messagesAndGroups.length; i += 2) {
      messages.add(
          new Message(
              Optional.of(messagesAndGroups[i + 1]),
              Optional.empty(),
              OptionalLong.empty(),
              new TreeMap<>(),
              Body.of(messagesAndGroups[i])));
    }
    return new Command.Put("ordered", messages);
  }

  @Test
  void given_the_topic_is_deleted_then_all_its_requests_are_answered() {
    await("a", get(1));
    await("b", get(1));

    apply(new Command.DeleteTopic("t"));
    serve();
    applyLog();

    assertEquals(List.of("a: refused: TOPIC_UNKNOWN", "b: refused: TOPIC_UNKNOWN"), answers);
  }
}
