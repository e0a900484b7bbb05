package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.client.PutSeries;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/**
 * What callbacks and full topics do to the other calls of a session. The usual deadline is longer
 * than a test may take, so a call that waits for it fails the test.
 */
@Execution(CONCURRENT)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClientCallbacksIT {

  private static final ClientSettings PATIENT =
      ClientSettings.DEFAULT.withExtraMillis(60_000).withDeadlineMillis(3_600_000);

  /** For a put that must succeed, although the test waits for much of its time. */
  private static final int SHORT_MILLIS = 6_000;

  /** The same for a put before which thousands must be refused, also on a busy machine. */
  private static final int BEHIND_THOUSANDS_MILLIS = 16_000;

  private static final AtomicInteger TOPICS = new AtomicInteger();
  private static TestCluster cluster;

  private final MqClient client = connect();
  private final MqSession session = client.session();
  private final MqSession other = client.session();
  private final String topic = newTopic(Map.of());
  private final CompletableFuture<Void> endOfTest = new CompletableFuture<>();
  private final List<CompletableFuture<Outcome<Boolean>>> stuck = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    cluster = new TestCluster(folder, 1);
    cluster.startAll();
    cluster.awaitLeader(state -> state.version().endsWith("(format " + Formats.NEWEST + ")"));
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @AfterEach
  void close() {
    endOfTest.complete(null);
    client.close();
  }

  private static MqClient connect() {
    return new MqClient(List.of("http://127.0.0.1:" + cluster.address(1).port()), PATIENT);
  }

  private String newTopic(Map<String, Object> settings) {
    String name = "t" + TOPICS.incrementAndGet();
    done(other.createTopic(name, settings));
    return name;
  }

  private String fullTopic() {
    String name = newTopic(Map.of("maxMessages", 1));
    done(other.put(name, "first"));
    return name;
  }

  private void makeRoom(String name) {
    done(other.changeTopic(name, Map.of("maxMessages", 0)));
  }

  /** Holds up the session until the result is run, so that no later put has ended by then. */
  private Runnable closeGate(MqSession of) {
    String gate = fullTopic();
    var _ = of.putAsync(gate, "waits");
    return () -> makeRoom(gate);
  }

  private <T> CompletableFuture<T> inCallback(Supplier<T> callback) {
    Runnable open = closeGate(session);
    CompletableFuture<T> result = session.putAsync(topic, "0").thenApply(_ -> callback.get());
    open.run();
    return result;
  }

  private List<String> stored(String name) {
    List<String> messages = new ArrayList<>();
    while (other.getAll(name, 256) instanceof Outcome.Done<List<String>>(List<String> some)) {
      messages.addAll(some);
    }
    return messages;
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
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

  @Test
  void quick_callbacks_run_in_order_and_flush_waits_for_them_and_their_puts() {
    List<String> seen = new CopyOnWriteArrayList<>();
    String copies = newTopic(Map.of());
    Runnable open = closeGate(session);
    for (String number : numbers(100)) {
      var _ =
          session
              .putAsync(topic, number)
              .thenCompose(_ -> session.putAsync(copies, number))
              .thenRun(() -> seen.add(number));
    }
    open.run();

    session.flush();

    assertEquals(numbers(100), seen);
    assertEquals(numbers(100), stored(copies));
  }

  @Test
  void a_thousand_callbacks_wait_for_puts_of_their_own_and_further_ones_fail_at_once() {
    String copies = newTopic(Map.of());
    List<CompletableFuture<Boolean>> results = new ArrayList<>();
    Runnable open = closeGate(session);
    for (String number : numbers(1100)) {
      results.add(
          session
              .putAsync(topic, number)
              .thenApply(_ -> session.putAsync(copies, number).thenApply(put -> done(put)).join()));
    }
    open.run();

    session.flush();

    results.subList(0, 1000).forEach(result -> assertTrue(result.getNow(false)));
    assertInstanceOf(IllegalStateException.class, results.getLast().exceptionNow());
    assertEquals(1100, stored(copies).size());
  }

  @Test
  void a_callback_waits_for_puts_through_a_future_of_the_jdk() {
    inCallback(() -> CompletableFuture.allOf(session.putAsync(topic, "1")).join()).join();

    assertEquals(numbers(2), stored(topic));
  }

  @Test
  void flush_in_a_callback_completes_the_futures() {
    Supplier<Outcome<Boolean>> callback =
        () -> {
          CompletableFuture<Outcome<Boolean>> put = session.putAsync(topic, "1");
          session.flush();
          return put.getNow(null);
        };

    done(inCallback(callback).join());
  }

  @Test
  void blocking_calls_in_a_callback_come_after_earlier_puts() {
    String full = fullTopic();
    Supplier<Outcome<List<String>>> callback =
        () -> {
          var _ = session.putAsync(full, "delays the next");
          var _ = session.putAsync(topic, "1");
          makeRoom(full);
          done(session.put(topic, "2"));
          var _ = session.putAsync(topic, "3");
          return session.getAll(topic, 10);
        };

    assertEquals(numbers(4), done(inCallback(callback).join()));
  }

  @Test
  void callbacks_of_two_clients_flush_each_other_and_close_both() {
    MqClient second = connect();
    List<MqSession> sessions = List.of(session, client.session(), second.session());
    Phaser allRun = new Phaser(sessions.size());
    Runnable callback =
        () -> {
          allRun.arriveAndAwaitAdvance();
          sessions.forEach(MqSession::flush);
          client.close();
          second.close();
        };
    List<Runnable> gates = sessions.stream().map(this::closeGate).toList();
    List<CompletableFuture<Void>> ends =
        sessions.stream().map(each -> each.putAsync(topic, "m").thenRun(callback)).toList();
    gates.forEach(Runnable::run);

    ends.forEach(CompletableFuture::join);

    assertEquals(ErrorCode.STOPPING, refusal(session.putAsync(topic, "late").join()));
  }

  @Test
  void a_callback_that_throws_or_interrupts_itself_harms_no_other_put() {
    CompletableFuture<Object> thrown =
        inCallback(() -> {
          Thread.currentThread().interrupt();
          throw new AssertionError("planted");
        });
    CompletableFuture<Boolean> isInterrupted =
        session.putAsync(topic, "1").thenApply(_ -> Thread.currentThread().isInterrupted());

    assertThrows(CompletionException.class, thrown::join);
    assertFalse(isInterrupted.join());
    assertEquals(numbers(2), stored(topic));
  }

  @Test
  void callbacks_that_never_return_fail_no_put_and_hold_up_no_call_beyond_its_deadline() {
    Runnable open = closeGate(session);
    session.setDeadlineMillis(SHORT_MILLIS);
    List<CompletableFuture<Outcome<Boolean>>> puts = new ArrayList<>();
    for (String number : numbers(300)) {
      puts.add(session.putAsync(topic, number));
      var _ = puts.getLast().thenRun(endOfTest::join);
    }
    open.run();

    done(session.put(topic, "300"));
    session.flush();
    client.close();

    puts.forEach(put -> done(put.join()));
    assertEquals(numbers(301), stored(topic));
  }

  @Test
  void a_callback_that_waits_for_messages_lets_the_puts_of_its_session_pass() {
    String empty = newTopic(Map.of());
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<String> leased =
        inCallback(() -> {
          started.complete(null);
          return done(session.lease(empty, 1, 60_000, 600_000)).getFirst().text();
        });
    started.join();

    session.setDeadlineMillis(SHORT_MILLIS);
    for (String number : numbers(3)) {
      done(session.put(topic, number));
    }
    done(session.putAsync(empty, "awaited").join());

    assertEquals("awaited", leased.join());
  }

  @Test
  void the_callback_of_a_failed_put_can_withdraw_the_next() {
    Runnable open = closeGate(session);
    CompletableFuture<Outcome<Boolean>> refused = session.putAsync("missing", "0");
    CompletableFuture<Outcome<Boolean>> next = session.putAsync(topic, "1");
    // The pause gives the next put time to leave.
    var _ =
        refused.thenRun(() -> LockSupport.parkNanos(50_000_000)).thenRun(() -> next.cancel(false));
    open.run();

    session.flush();

    assertEquals(List.of(), stored(topic));
  }

  @Test
  void slow_callbacks_of_failed_puts_fail_no_other() {
    Runnable open = closeGate(session);
    session.setDeadlineMillis(SHORT_MILLIS);
    for (int i = 0; i < 10; i++) {
      var _ = session.putAsync("missing" + i, "m").thenRun(endOfTest::join);
    }
    open.run();

    done(session.put(topic, "m"));
  }

  @Test
  void a_series_ends_at_its_first_failure() {
    List<String> messages = new ArrayList<>(numbers(200));
    messages.set(150, "\ud800");

    PutSeries.End end = PutSeries.put(session, topic, messages, Map.of());

    assertEquals(150, end.count());
    assertEquals(ErrorCode.BAD_REQUEST, refusal(end.outcome()));
    session.flush();
    assertEquals(numbers(150), stored(topic));
  }

  @Test
  void puts_to_a_full_topic_yield_to_a_put_to_another_topic() {
    String full = fullTopic();
    numbers(5000).forEach(number -> stuck.add(session.putAsync(full, number)));
    session.setDeadlineMillis(BEHIND_THOUSANDS_MILLIS);

    done(session.putAsync(topic, "m").join());

    stuck.forEach(put -> assertEquals(ErrorCode.TOPIC_FULL, refusal(put.join())));
  }

  @Test
  void they_also_yield_to_a_blocking_put() {
    stuck.add(session.putAsync(fullTopic(), "m"));
    session.setDeadlineMillis(SHORT_MILLIS);

    done(session.put(topic, "m"));

    assertEquals(ErrorCode.TOPIC_FULL, refusal(stuck.getFirst().join()));
  }

  @Test
  void they_also_yield_if_they_fill_the_buffer() {
    String full = fullTopic();
    numbers(16_384).forEach(number -> stuck.add(session.putAsync(full, number)));
    session.setDeadlineMillis(BEHIND_THOUSANDS_MILLIS);

    done(session.putAsync(topic, "m").join());
  }

  @Test
  void calls_with_a_short_deadline_end_while_an_earlier_put_goes_on() {
    String full = fullTopic();
    CompletableFuture<Outcome<Boolean>> patient = session.putAsync(full, "patient");
    session.setDeadlineMillis(100);

    assertEquals(ErrorCode.BUSY, refusal(session.putAsync(full, "hasty").join()));
    assertEquals(ErrorCode.BUSY, refusal(session.put(full, "hasty")));
    assertEquals(ErrorCode.BUSY, refusal(session.get(topic)));

    makeRoom(full);
    done(patient.join());
    assertEquals(List.of("first", "patient"), stored(full));
  }
}
