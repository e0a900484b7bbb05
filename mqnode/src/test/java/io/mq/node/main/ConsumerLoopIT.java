package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.ConsumerSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqConsumer;
import io.mq.shared.client.MqMessage;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The consumer loop of the Java client with a real node. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ConsumerLoopIT {

  /** No lease ends by itself. */
  private static final ConsumerSettings LONG =
      ConsumerSettings.DEFAULT.withLeaseMillis(3_600_000).withRetryDelayMillis(0);

  @TempDir private Path folder;
  private TestCluster cluster;
  private MqClient client;
  private MqSession session;
  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final CountDownLatch mayFinish = new CountDownLatch(1);

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(folder, 1);
    cluster.startAll();
    cluster.awaitLeader(state -> state.version().endsWith("(format " + Formats.NEWEST + ")"));
    client =
        new MqClient(
            List.of("http://127.0.0.1:" + cluster.address(1).port()),
            ClientSettings.DEFAULT.withExtraMillis(60_000).withDeadlineMillis(120_000));
    session = client.session();
    done(session.createTopic("t"));
  }

  @AfterEach
  void stop() throws Exception {
    mayFinish.countDown();
    client.close();
    cluster.close();
  }

  private static <T> T done(Outcome<T> outcome) {
    if (outcome instanceof Outcome.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(outcome);
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  private void block(MqMessage message) throws InterruptedException {
    seen.add(message.text());
    mayFinish.await();
  }

  private void awaitEmpty(String topic) {
    waitFor("an empty topic").until(() -> done(session.topic(topic)).bytes() == 0);
  }

  @Test
  void one_thread_gets_all_messages_in_order_also_those_that_come_later() throws Exception {
    done(session.putAll("t", numbers(999)));
    MqConsumer consumer =
        client.consume(
            "t",
            message -> seen.add(message.text() + message.attributes().getOrDefault("last", "")));
    awaitEmpty("t");
    done(session.put("t", "99", Map.of("attributes", Map.of("last", "9"))));
    awaitEmpty("t");
    client.close();
    assertEquals(numbers(1000), seen);
    assertEquals(1000, done(consumer.await()));
    assertThrows(IllegalStateException.class, () -> client.consume("t", this::block));
  }

  @Test
  void many_threads_keep_the_order_of_each_group_through_failures() {
    done(session.createTopic("fifo", Map.of("ordered", true)));
    for (String number : numbers(40)) {
      for (String group : List.of("a", "b", "c")) {
        var _ = session.putAsync("fifo", number, Map.of("group", group));
      }
    }
    Map<String, List<String>> finished = new ConcurrentHashMap<>();
    Set<Long> failed = ConcurrentHashMap.newKeySet();
    client.consume(
        "fifo",
        LONG.withThreads(8),
        message -> {
          if (message.text().equals("7") && failed.add(message.id())) {
            throw new IOException("planned");
          }
          finished
              .computeIfAbsent(message.group().orElseThrow(), _ -> new CopyOnWriteArrayList<>())
              .add(message.text());
        });
    awaitEmpty("fifo");
    assertEquals(Map.of("a", numbers(40), "b", numbers(40), "c", numbers(40)), finished);
  }

  @Test
  void a_slow_handler_keeps_its_message_beyond_the_lease() {
    done(session.put("t", "slow"));
    client.consume("t", LONG.withLeaseMillis(6_000).withMaxUnacknowledged(1), this::block);
    waitFor("the handler").until(() -> !seen.isEmpty());
    assertInstanceOf(Outcome.Refused.class, session.lease("t", 1, 60_000, 7_000));
    mayFinish.countDown();
    awaitEmpty("t");
    assertEquals(List.of("slow"), seen);
  }

  @Test
  void closing_returns_what_has_not_started_and_waits_for_the_rest() {
    done(session.createTopic("fifo", Map.of("ordered", true)));
    done(session.putAll("fifo", numbers(20)));
    MqConsumer consumer = client.consume("fifo", LONG.withThreads(5), this::block);
    waitFor("the handler").until(() -> !seen.isEmpty());

    CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> consumer.close(120_000));
    waitFor("the return").until(() -> done(session.topic("fifo")).ready() == 19);
    assertFalse(closed.isDone());
    mayFinish.countDown();
    closed.join();

    assertEquals(0, done(session.topic("fifo")).leased());
    assertEquals(numbers(20).subList(1, 20), done(session.getAll("fifo", 20)));
  }

  @Test
  void a_handler_that_hangs_is_interrupted_and_its_message_stays() throws Exception {
    done(session.put("t", "hangs"));
    MqConsumer consumer =
        client.consume(
            "t",
            LONG,
            message -> {
              try {
                block(message);
              } catch (InterruptedException e) {
                seen.add("interrupted");
              }
            });
    waitFor("the handler").until(() -> !seen.isEmpty());
    consumer.close(10);
    assertInstanceOf(Outcome.Unknown.class, consumer.await());
    waitFor("the interrupt").until(() -> seen.contains("interrupted"));
    assertEquals(1, done(session.topic("t")).leased());
  }

  @Test
  void idle_consumers_need_no_threads_and_closed_ones_take_no_message() throws Exception {
    List<MqConsumer> idle =
        numbers(50).stream().map(_ -> client.consume("t", LONG, this::block)).toList();

    waitFor("few threads")
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().matches("mq-(sender|handler).*"))
                    .count()
                < 10);
    idle.forEach(MqConsumer::close);

    done(session.put("t", "m"));
    assertEquals("m", done(session.get("t")));
    assertEquals(0, done(idle.getFirst().await()));
  }

  @Test
  void a_handler_may_close_the_client() throws Exception {
    done(session.putAll("t", numbers(3)));
    assertEquals(1, done(client.consume("t", LONG, _ -> client.close()).await()));
    assertEquals(List.of("1", "2"), done(session.getAll("t", 3)));
    assertEquals(0, done(session.topic("t")).leased());
  }

  @Test
  void a_topic_that_is_missing_or_deleted_ends_the_consumer() throws Exception {
    Outcome<Long> unknown =
        new Outcome.Refused<>(ErrorCode.TOPIC_UNKNOWN, "the topic does not exist");
    assertEquals(unknown, client.consume("typo", this::block).await());
    done(session.putAll("t", numbers(3)));
    assertEquals(unknown, client.consume("t", _ -> session.deleteTopic("t")).await());
  }

  @Test
  void each_handler_inherits_from_the_thread_that_has_started_its_consumer() {
    InheritableThreadLocal<String> tenant = new InheritableThreadLocal<>();
    for (String name : List.of("a", "b")) {
      tenant.set(name);
      done(session.createTopic(name));
      done(session.putAll(name, numbers(3)));
      client.consume(
          name,
          LONG.withThreads(3),
          _ -> {
            seen.add(name + tenant.get());
            tenant.set("changed");
            mayFinish.await();
          });
    }

    waitFor("six handlers").until(() -> seen.size() == 6);
    assertEquals(Set.of("aa", "bb"), Set.copyOf(seen));
  }

  @Test
  void a_burst_of_threads_with_a_session_each_leaves_sessions_for_others() {
    try (ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor()) {
      numbers(11_000).forEach(text -> requests.execute(() -> client.session().put("t", text)));
    }

    assertEquals(11_000, done(session.topic("t")).ready());
  }
}
