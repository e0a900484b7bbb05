package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.main.ClusterWithUsers.Call;
import io.mq.node.queue.command.Command;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.ConsumerSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedMessage;
import io.mq.shared.client.Outcome;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client with a real node: shared requests and asynchronous puts. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SharedRequestsIT {

  private static final ClientSettings PATIENT =
      ClientSettings.DEFAULT.withExtraMillis(60_000).withDeadlineMillis(120_000);

  @TempDir private Path folder;
  private TestCluster cluster;
  private MqClient client;
  private MqSession session;
  private NodeMutants.HalfApplying halves;

  private void start(UnaryOperator<ReplicaPort> change) throws Exception {
    cluster = new TestCluster(folder, 1);
    cluster.parts =
        new NodeParts() {
          @Override
          ReplicaPort replica(ReplicaPort replica) {
            return change.apply(replica);
          }
        };
    cluster.startAll();
    cluster.awaitLeader(state -> state.version().endsWith("(format " + Formats.NEWEST + ")"));
    client = connect();
    session = client.session();
    done(session.createTopic("t"));
  }

  private MqClient connect() {
    return new MqClient(List.of("http://127.0.0.1:" + cluster.address(1).port()), PATIENT);
  }

  @AfterEach
  void stop() throws Exception {
    if (cluster != null) {
      client.close();
      cluster.close();
    }
  }

  private static <T> T done(Outcome<T> outcome) {
    if (outcome instanceof Outcome.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(outcome);
  }

  private static ErrorCode refusal(Outcome<?> outcome) {
    return assertInstanceOf(Outcome.Refused.class, outcome).code();
  }

  private List<String> drain(String topic) {
    List<String> messages = new ArrayList<>();
    while (session.getAll(topic, 256) instanceof Outcome.Done<List<String>>(List<String> some)) {
      messages.addAll(some);
    }
    return messages;
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  @Test
  void puts_that_change_their_topic_all_the_time_stay_in_order_around_a_refusal() throws Exception {
    start(UnaryOperator.identity());
    done(session.createTopic("other"));
    List<String> topics = List.of("t", "other", "t", "other", "t", "other", "missing");
    List<CompletableFuture<Outcome<Boolean>>> puts = new ArrayList<>();
    for (String number : numbers(40)) {
      topics.forEach(topic -> puts.add(session.putAsync(topic, number)));
    }

    session.flush();

    assertEquals(40, puts.stream().filter(put -> put.join() instanceof Outcome.Refused).count());
    List<String> thrice =
        numbers(40).stream().flatMap(each -> List.of(each, each, each).stream()).toList();
    assertEquals(thrice, drain("t"));
    assertEquals(thrice, drain("other"));
  }

  @Test
  void retries_of_half_applied_requests_lose_and_repeat_nothing() throws Exception {
    start(port -> halves = new NodeMutants.HalfApplying(port, command -> command));
    AtomicInteger next = new AtomicInteger();
    Callable<List<String>> worker =
        () -> {
          MqSession own = client.session();
          List<String> got = new ArrayList<>();
          while (halves.requests.get() < 60) {
            // No thread takes more than it has put, so the topic is never empty.
            done(own.put("t", "" + next.getAndIncrement()));
            done(
                own.put(
                    "t", "" + next.getAndIncrement(), Map.of("attributes", Map.of("a", "\"b\""))));
            assertEquals(ErrorCode.TOPIC_UNKNOWN, refusal(own.get("none")));
            got.add(done(own.get("t")));
            LeasedMessage leased = done(own.lease("t", 1, 600_000, 60_000)).getFirst();
            done(own.extend("t", List.of(leased.receipt()), 600_000));
            assertEquals(List.of(), done(own.acknowledge("t", List.of(leased.receipt()))));
            got.add(leased.text());
          }
          return got;
        };

    List<String> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<List<String>> got : threads.invokeAll(Collections.nCopies(16, worker))) {
        all.addAll(got.get());
      }
    }

    assertEquals(numbers(next.get()).stream().sorted().toList(), all.stream().sorted().toList());
    assertEquals(0, done(session.topic("t")).bytes());
  }

  @Test
  void a_consumer_acknowledges_and_leases_in_one_request_and_survives_the_loss_of_half()
      throws Exception {
    start(port -> halves = new NodeMutants.HalfApplying(port, command -> command));
    done(session.putAll("t", numbers(1000)));
    List<String> seen = new CopyOnWriteArrayList<>();
    client.consume(
        "t",
        ConsumerSettings.DEFAULT.withLeaseMillis(600_000).withMaxUnacknowledged(8),
        message -> seen.add(message.text()));
    waitFor("an empty topic").until(() -> done(session.topic("t")).bytes() == 0);
    assertEquals(numbers(1000), seen);
    assertTrue(halves.requests.get() >= 10, "shared requests: " + halves.requests);
  }

  @Test
  void rights_sessions_and_metrics_are_those_of_each_operation() throws Exception {
    try (ClusterWithUsers nodes =
        new ClusterWithUsers(folder, Map.of("producer", "produce: app-*", "other", ""))) {
      nodes.ok(ClusterWithUsers.ADMIN, Call.http("PUT /v1/topics/app-q"));
      Call open = Call.http("POST /v1/sessions");
      long own = nodes.ok(ClusterWithUsers.token("producer"), open).number("session");
      long foreign = nodes.ok(ClusterWithUsers.token("other"), open).number("session");
      String put = "{'op':'put','topic':'%s','messages':['m'],'session':%d,'sequence':1}";
      List<String> operations = new ArrayList<>();
      operations.add(put.formatted("app-q", own));
      operations.add(put.formatted("app-q", foreign));
      operations.add(put.formatted("web-q", own));
      for (String kind : List.of("take", "lease", "acknowledge", "return", "extend")) {
        operations.add("{'op':'" + kind + "','topic':'app-q'}");
      }

      List<JsonObject> results =
          nodes
              .ok(
                  ClusterWithUsers.token("producer"),
                  Call.http("POST /v1/batch", "{'operations':" + operations + "}"))
              .objects("results");

      assertEquals(
          List.of(201L, 410L, 403L, 403L, 403L, 403L, 403L, 403L),
          results.stream().map(result -> result.number("status", 0)).toList());
      String metrics = metrics(nodes.leader);
      assertTrue(metrics.contains("mq_refusals_total{code=\"FORBIDDEN\"} 6"), metrics);
      assertTrue(
          metrics.contains(
              "_count{method=\"POST\",route=\"/v1/topics/{topic}/messages\",waits=\"false\"} 3"),
          metrics);
      assertFalse(metrics.contains("/v1/batch"), metrics);
    }
  }

  private static String metrics(HttpCaller node) throws Exception {
    return ClusterWithUsers.send(node, ClusterWithUsers.ADMIN, Call.http("GET /metrics")).body();
  }

  @Test
  void asynchronous_puts_keep_their_order_through_refusals_and_lost_answers() throws Exception {
    AtomicInteger commands = new AtomicInteger();
    start(port ->
        new NodeMutants.Wrapped(port) {
          @Override
          public CompletableFuture<Answer> execute(Command command) {
            return switch (command.bare() instanceof Command.Put
                ? commands.incrementAndGet() % 3
                : 0) {
              case 1 -> CompletableFuture.completedFuture(Answer.failed(ErrorCode.BUSY));
              case 2 ->
                  port.execute(command, AnswerMemory.UNLIMITED)
                      .thenApply(_ -> Answer.failed(ErrorCode.OUTCOME_UNKNOWN));
              default -> port.execute(command, AnswerMemory.UNLIMITED);
            };
          }
        });
    List<CompletableFuture<Outcome<Boolean>>> puts = new ArrayList<>();

    try (MqClient producer = connect()) {
      MqSession own = producer.session();
      numbers(5000).forEach(number -> puts.add(own.putAsync("t", number)));
    }

    puts.forEach(put -> done(put.getNow(null)));
    assertEquals(numbers(5000), drain("t"));
    assertTrue(commands.get() < 2500, "the puts did not travel together: " + commands);
  }

  @Test
  void a_refused_asynchronous_put_fails_alone_and_blocking_calls_come_after() throws Exception {
    start(port -> port);
    List<CompletableFuture<Outcome<Boolean>>> bad = new ArrayList<>();

    for (String number : numbers(300)) {
      var _ =
          session.putAsync("t", number, number.endsWith("7") ? Map.of("delayMillis", 0) : Map.of());
      switch (number) {
        case "100" -> bad.add(session.putAsync("t", "m", Map.of("delayMillis", -1)));
        case "150" -> bad.add(session.putAsync("t", "\ud800"));
        case "200" -> bad.add(session.putAsync("t", "x".repeat(2 << 20)));
        case "250" -> bad.add(session.putAsync("none", "m"));
        default -> {}
      }
    }
    done(session.put("t", "300"));

    assertEquals(numbers(301), drain("t"));
    assertEquals(
        List.of(
            ErrorCode.BAD_REQUEST,
            ErrorCode.BAD_REQUEST,
            ErrorCode.TOO_LARGE,
            ErrorCode.TOPIC_UNKNOWN),
        bad.stream().map(put -> refusal(put.join())).toList());
  }

  @Test
  void asynchronous_puts_pass_through_a_topic_that_holds_only_a_few() throws Exception {
    start(port -> port);
    done(session.changeTopic("t", Map.of("maxMessages", 5)));
    MqSession producer = client.session();
    List<String> got = new ArrayList<>();

    for (String number : numbers(60)) {
      var _ = producer.putAsync("t", number);
    }
    while (got.size() < 60) {
      got.addAll(drain("t"));
    }

    assertEquals(numbers(60), got);
  }

  @Test
  void puts_that_cannot_travel_together_slow_their_caller_down_early() throws Exception {
    AtomicInteger arrived = new AtomicInteger();
    start(port ->
        new NodeMutants.Wrapped(port) {
          @Override
          public CompletableFuture<Answer> execute(Command command) {
            if (command.bare() instanceof Command.Put) {
              arrived.incrementAndGet();
            }
            return port.execute(command, AnswerMemory.UNLIMITED);
          }
        });
    done(session.createTopic("u"));

    for (int i = 0; i < 200; i++) {
      var _ = session.putAsync(i % 2 == 0 ? "t" : "u", "" + i / 2);
    }

    // The futures cannot show it: another thread completes them, after their room is free again.
    int sent = arrived.get();
    assertTrue(sent >= 200 - 128, "puts that had reached the node: " + sent);
    assertEquals(List.of(numbers(100), numbers(100)), List.of(drain("t"), drain("u")));
  }

  @Test
  void a_full_buffer_blocks_until_the_deadline_and_cancelled_puts_are_not_sent() throws Exception {
    start(port -> port);
    done(session.changeTopic("t", Map.of("maxMessages", 1)));
    done(session.put("t", "fills the topic"));
    MqSession producer = client.session();
    List<CompletableFuture<Outcome<Boolean>>> puts = new ArrayList<>();
    done(session.createTopic("u"));
    producer.setDeadlineMillis(600_000);
    puts.add(producer.putAsync("t", "waits for room"));
    // A put that has been sent cannot be cancelled. With another topic and an earlier deadline,
    // these can leave neither with the first put nor while it is under way.
    producer.setDeadlineMillis(300_000);
    numbers(16_383).forEach(number -> puts.add(producer.putAsync("u", number)));

    producer.setDeadlineMillis(200);
    long before = System.nanoTime();
    CompletableFuture<Outcome<Boolean>> oneMore = producer.putAsync("t", "one more");

    assertTrue(System.nanoTime() - before >= 200_000_000);
    assertEquals(ErrorCode.BUSY, refusal(oneMore.getNow(null)));
    puts.subList(2, puts.size()).forEach(put -> put.cancel(false));
    done(session.changeTopic("t", Map.of("maxMessages", 0)));
    producer.flush();
    assertEquals(List.of("fills the topic", "waits for room"), drain("t"));
    assertEquals(List.of("0"), drain("u"));
    client.close();
    assertEquals(ErrorCode.STOPPING, refusal(producer.putAsync("t", "late").join()));
  }

  @Test
  void a_get_leaves_a_binary_message_in_its_topic_alone_and_in_a_shared_request() throws Exception {
    start(replica -> replica);
    HttpCaller http = cluster.client(1);
    http.call(
        "POST",
        "/v1/topics/t/messages",
        "{\"messagesBase64\":[\"/w==\"]}",
        "Content-Type",
        "application/json");
    done(session.putAll("t", numbers(201)));

    assertEquals(List.of("0"), done(session.getAll("t", 1)));
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Callable<String> get = () -> done(client.session().get("t"));
      for (Future<String> taken : threads.invokeAll(Collections.nCopies(200, get))) {
        assertTrue(taken.get().matches("[0-9]+"), taken.get());
      }
    }

    assertTrue(http.call("POST", "/v1/topics/t/messages/take", null).body().contains("/w=="));
  }

  @Test
  void a_binary_message_has_no_text_that_a_program_could_take_for_it() throws Exception {
    start(replica -> replica);
    cluster
        .client(1)
        .call(
            "POST",
            "/v1/topics/t/messages",
            "{\"messagesBase64\":[\"/w==\"]}",
            "Content-Type",
            "application/json");
    done(session.put("t", "\ufffd"));

    List<MqSession.LeasedMessage> leased = done(session.lease("t", 2, 60_000));
    assertThrows(IllegalStateException.class, leased.getFirst()::text);
    assertEquals("\ufffd", leased.getLast().text());

    done(session.returnMessages("t", leased.stream().map(it -> it.receipt()).toList()));
    CompletableFuture<String> handled = new CompletableFuture<>();
    try (var _ = client.consume("t", message -> handled.complete(message.id() + message.text()))) {
      assertEquals("2\ufffd", handled.get());
    }
    assertEquals(1, done(session.topic("t")).bytes());
  }
}
