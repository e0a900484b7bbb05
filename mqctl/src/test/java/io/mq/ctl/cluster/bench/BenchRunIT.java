package io.mq.ctl.cluster.bench;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class BenchRunIT {

  private static final Outcome<Integer> EMPTY =
      new Outcome.Refused<>(ErrorCode.QUEUE_EMPTY, "empty");

  /** Returns a plan that lasts until the topic is empty. */
  private static BenchPlan gets(int clients, Duration warmup) {
    return new BenchPlan(
        BenchPlan.Operation.GET, "t", clients, warmup, Duration.ofHours(1), 100, 2);
  }

  @Test
  void measures_rate_and_latency() throws Exception {
    AtomicInteger left = new AtomicInteger(400);
    List<BenchRun.Progress> seen = new ArrayList<>();
    BenchResult result =
        new BenchRun(gets(4, Duration.ZERO), seen::add)
            .run(() ->
                () -> {
                  Thread.sleep(2);
                  return left.getAndDecrement() > 0 ? new Outcome.Done<>(2) : EMPTY;
                });
    assertTrue(result.latencyMicros().min() >= 2_000, result.toString());
    assertTrue(result.latencyMicros().p50() <= result.latencyMicros().p99(), result.toString());
    assertEquals(400, result.operations());
    assertEquals(2 * result.operations(), result.messages());
    assertEquals(
        result.messages() / result.seconds(),
        result.messagesPerSecond(),
        result.messagesPerSecond() / 50);
    assertFalse(seen.isEmpty());
    assertFalse(seen.getLast().warmingUp());
  }

  @Test
  void does_not_count_the_warm_up() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    CountDownLatch warm = new CountDownLatch(1);
    BenchRun.Client fiveThenTen =
        () -> {
          if (calls.incrementAndGet() > 5) {
            warm.await();
          }
          return calls.get() <= 15 ? new Outcome.Done<>(2) : EMPTY;
        };
    AtomicInteger clients = new AtomicInteger();

    BenchResult result =
        new BenchRun(gets(2, Duration.ofMillis(300)), _ -> warm.countDown())
            .run(() -> {
              if (clients.incrementAndGet() == 1) {
                return fiveThenTen;
              }
              // The warm-up's time starts when the last client is there.
              waitFor("five calls").until(() -> calls.get() > 5);
              return () -> EMPTY;
            });

    assertEquals(10, result.operations(), result.toString());
  }

  @Test
  void counts_refused_and_unknown_requests_separately() throws Exception {
    AtomicInteger number = new AtomicInteger();
    BenchResult result =
        new BenchRun(gets(1, Duration.ZERO), ignored -> {})
            .run(() ->
                () ->
                    switch (number.getAndIncrement()) {
                      case 0 -> new Outcome.Refused<>(ErrorCode.TOPIC_UNKNOWN, "no topic");
                      case 1 -> new Outcome.Unknown<>("no answer");
                      case 2 -> {
                        Thread.sleep(5);
                        yield new Outcome.Done<>(1);
                      }
                      default -> EMPTY;
                    });
    assertEquals(1, result.refused());
    assertEquals(1, result.unknown());
    assertEquals("no answer", result.lastProblem());
    assertTrue(result.latencyMicros().min() >= 5_000, result.toString());
  }

  @Test
  void ends_early_if_the_topic_runs_empty() throws Exception {
    AtomicInteger left = new AtomicInteger(40);
    BenchPlan plan =
        new BenchPlan(BenchPlan.Operation.GET, "t", 4, Duration.ZERO, Duration.ofHours(1), 100, 1);
    BenchResult result =
        new BenchRun(plan, ignored -> {})
            .run(() -> () -> left.getAndDecrement() > 0 ? new Outcome.Done<>(1) : EMPTY);
    assertTrue(result.ranEmpty());
    assertEquals(40, result.messages());
    assertEquals(4, result.empty());
    assertTrue(result.seconds() < 3_600, result.toString());
  }

  @Test
  void interrupt_stops_all_clients() throws Exception {
    CountDownLatch calling = new CountDownLatch(3);
    CountDownLatch stopped = new CountDownLatch(3);
    Thread user = Thread.currentThread();
    BenchPlan plan =
        new BenchPlan(BenchPlan.Operation.PUT, "t", 3, Duration.ZERO, Duration.ofMinutes(5), 1, 1);
    Thread.ofVirtual()
        .start(() -> {
          try {
            calling.await();
            user.interrupt();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    assertThrows(
        InterruptedException.class,
        () ->
            new BenchRun(plan, ignored -> {})
                .run(() ->
                    () -> {
                      calling.countDown();
                      try {
                        Thread.sleep(Duration.ofMinutes(5));
                      } catch (InterruptedException e) {
                        stopped.countDown();
                        throw e;
                      }
                      return new Outcome.Done<>(1);
                    }));
    assertTrue(stopped.await(120, TimeUnit.SECONDS), "a client did not stop");
  }

  @Test
  void rejects_batches_that_are_too_large() {
    IllegalArgumentException refused =
        assertThrows(
            IllegalArgumentException.class,
            () ->
                new BenchPlan(
                    BenchPlan.Operation.GET, "t", 1, Duration.ZERO, Duration.ofSeconds(1), 1, 257));
    assertEquals("the batch size of a get must be 1 to 256; got 257", refused.getMessage());
  }

  @Test
  void says_how_many_requests_never_got_an_answer() throws Exception {
    BenchPlan plan =
        new BenchPlan(
            BenchPlan.Operation.PUT, "t", 3, Duration.ZERO, Duration.ofSeconds(1), 100, 1);
    CountDownLatch sent = new CountDownLatch(3);
    // The first report of progress waits until each client hangs.
    BenchRun run =
        new BenchRun(plan, _ -> waitFor("the requests").until(() -> sent.getCount() == 0));

    BenchResult result =
        run.run(() ->
            () -> {
              sent.countDown();
              Thread.sleep(Duration.ofHours(1));
              return EMPTY;
            });

    assertEquals(List.of(0L, 3L), List.of(result.unknown(), run.unanswered()));
  }
}
