package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.replica.Answer;
import io.mq.node.replica.LoneQueue;
import io.mq.node.server.api.SubscriberLeases.Step;
import io.mq.node.sim.engine.Scheduler;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

/**
 * Subscribers of all kinds in simulated time, with the real queues, the real waiting requests and
 * the real decisions of a stream. Each repetition draws another lease time, {@code max} and delays.
 */
final class SubscribersSimulationTest {

  private static final int SEEDS = 20;
  private static final int MAX_DELIVERIES = 3;

  /** More than all delays of commits and of the network between two deliveries. */
  private static final long PROMPTLY = 200;

  private final Scheduler scheduler = new Scheduler();
  private final List<Stream> streams = new ArrayList<>();
  private SplittableRandom random;
  private LoneQueue queue;
  private long lastCommit;
  private long lease;
  private int max;

  @BeforeEach
  void start(RepetitionInfo repetition) {
    random = new SplittableRandom(repetition.getCurrentRepetition());
    lease = random.nextLong(1_000, 12_000);
    max = random.nextInt(1, 11);
    queue =
        new LoneQueue(
            Formats.NEWEST,
            this::now,
            commit -> {
              lastCommit = Math.max(lastCommit, now() + random.nextLong(1, 20));
              after(lastCommit - now(), commit);
            });
    Map<String, String> settings =
        Map.of("deadLetterTopic", "dead", "maxDeliveries", "" + MAX_DELIVERIES);
    queue.apply(new Command.CreateTopic("dead"));
    queue.apply(new Command.CreateTopic("t", TopicSettings.ofTexts(new TreeMap<>(settings))));
    tick();
  }

  @RepeatedTest(SEEDS)
  void a_slow_job_does_not_stop_a_subscriber_with_free_places() {
    max++;
    Subscriber subscriber = new Subscriber(this::acknowledgeIfGood);
    put("slow");
    pass(lease + random.nextLong(PROMPTLY, 2 * lease));

    put("good");
    pass(PROMPTLY);

    assertEquals(1, subscriber.count("good"));
  }

  @RepeatedTest(SEEDS)
  void a_subscriber_that_skips_bad_messages_by_silence_gets_the_next_ones() {
    Subscriber subscriber = new Subscriber(this::acknowledgeIfGood);
    putMany(max, "bad");
    putMany(2, "good");

    pass(MAX_DELIVERIES * (lease + PROMPTLY));

    assertEquals(2, subscriber.count("good"));
    pass(MAX_DELIVERIES * lease);
    assertEquals(max, messagesIn("dead"));
  }

  @RepeatedTest(SEEDS)
  void a_subscriber_that_extends_its_leases_never_has_more_than_max() {
    List<Delivered> working = new ArrayList<>();
    Subscriber subscriber =
        new Subscriber(message -> {
          working.add(message);
          assertTrue(working.size() <= max, working.size() + " messages at once");
          work(message, random.nextInt(1, 6), () -> working.remove(message));
        });
    putMany(3 * max, "long");

    pass(60 * lease);

    assertEquals(3L * max, subscriber.count("long"));
    assertEquals(0, messagesIn("t") + messagesIn("dead"));
    assertEquals(1, streams.size());
  }

  @RepeatedTest(SEEDS)
  void a_stream_does_not_end_while_it_counts_an_extended_lease() {
    max++;
    var _ =
        new Subscriber(message -> {
          if (message.body().text().equals("long")) {
            settle(new Command.Extend("t", List.of(message.receipt()), 10 * lease));
          }
        });
    put("long");
    put("bad");

    pass(9 * lease);
    assertTrue(streams.getFirst().isOpen);
    pass(2 * lease);
    assertFalse(streams.getFirst().isOpen);
  }

  @RepeatedTest(SEEDS)
  void a_failed_message_that_is_put_aside_frees_its_place() {
    Subscriber subscriber =
        new Subscriber(message ->
            settle(
                new Command.Extend(
                    "t", List.of(message.receipt()), 10 * lease, Command.Handling.FAILED)));
    putMany(max + 1, "bad");

    pass(2 * PROMPTLY);

    assertEquals(max + 1, subscriber.count("bad"));
  }

  @RepeatedTest(SEEDS)
  void a_subscriber_that_hangs_makes_no_dead_letters() {
    Stream hung = new Stream(_ -> {}, () -> {});
    int count = random.nextInt(1, 2 * max + 1);
    for (int i = 0; i < count; i++) {
      pass(random.nextLong(lease / 2));
      put("good");
    }
    pass(5 * lease);
    assertFalse(hung.isOpen);

    Subscriber healthy = new Subscriber(this::acknowledgeIfGood);
    pass(lease);

    assertEquals(count, healthy.count("good"));
    assertEquals(0, messagesIn("t") + messagesIn("dead"));
  }

  @RepeatedTest(SEEDS)
  void the_receipts_of_others_do_not_keep_a_hung_subscriber_alive() {
    Stream hung = new Stream(_ -> {}, () -> {});
    put("good");

    for (int i = 0; i < 20; i++) {
      pass(lease / 10);
      settle(new Command.Acknowledge("t", List.of(new Receipt(1, 9), new Receipt(2, 1))));
    }

    assertFalse(hung.isOpen);
  }

  private void acknowledgeIfGood(Delivered message) {
    if (message.body().text().equals("good")) {
      settle(new Command.Acknowledge("t", List.of(message.receipt())));
    }
  }

  /** Extends the lease a number of times, each for another duration, and then acknowledges it. */
  private void work(Delivered message, int extensions, Runnable whenDone) {
    if (extensions == 0) {
      whenDone.run();
      settle(new Command.Acknowledge("t", List.of(message.receipt())));
    } else {
      long millis = random.nextLong(lease / 2, 3 * lease);
      settle(new Command.Extend("t", List.of(message.receipt()), millis));
      after(millis - PROMPTLY, () -> work(message, extensions - 1, whenDone));
    }
  }

  /** Reads its stream, and connects again whenever that ends. */
  private final class Subscriber {
    private final List<String> received = new ArrayList<>();
    private final Consumer<Delivered> handler;

    Subscriber(Consumer<Delivered> handler) {
      this.handler = handler;
      connect();
    }

    private void connect() {
      var _ =
          new Stream(
              message -> {
                received.add(message.body().text());
                handler.accept(message);
              },
              this::connect);
    }

    long count(String body) {
      return received.stream().filter(body::equals).count();
    }
  }

  /** Carries out the steps, as the thread of a subscription does. */
  private final class Stream {
    private final SubscriberLeases leases = new SubscriberLeases(max, lease);
    private final Consumer<Delivered> reader;
    private final Runnable whenEnded;
    private boolean isOpen = true;
    private boolean isWaiting;

    Stream(Consumer<Delivered> reader, Runnable whenEnded) {
      this.reader = reader;
      this.whenEnded = whenEnded;
      streams.add(this);
      step();
    }

    private void step() {
      switch (leases.next(now(), 5_000)) {
        case Step.Lease(int room, long millis) ->
            queue.execute(new Command.Lease("t", room, lease), millis, () -> false, this::send);
        case Step.Wait(long millis) -> {
          isWaiting = true;
          after(millis, this::wake);
        }
        case Step.End() -> {
          isOpen = false;
          after(random.nextLong(1, 20), whenEnded);
        }
      }
    }

    private void send(Answer answer) {
      if (answer instanceof Answer.Done(Result.Messages(List<Delivered> messages), _)) {
        leases.delivered(messages, now());
        after(random.nextLong(1, 20), () -> messages.forEach(reader));
      }
      after(0, this::step);
    }

    private void wake() {
      if (isWaiting) {
        isWaiting = false;
        step();
      }
    }
  }

  private void settle(Command.TopicCommand command) {
    queue.execute(
        command,
        0,
        () -> false,
        answer -> {
          Result.ReceiptsChecked checked = (Result.ReceiptsChecked) ((Answer.Done) answer).result();
          for (Stream stream : streams) {
            stream.leases.settled(command, checked, now());
            after(0, stream::wake);
          }
        });
  }

  private void put(String body) {
    putMany(1, body);
  }

  private void putMany(int count, String body) {
    for (int i = 0; i < count; i++) {
      queue.apply(Command.Put.of("t", List.of(Body.of(body))));
    }
  }

  private long messagesIn(String topic) {
    return ((Result.TopicInfo) queue.query(new Query.ShowTopic(topic))).messages();
  }

  private void tick() {
    queue.tick();
    after(10, this::tick);
  }

  private long now() {
    return scheduler.nowNanos() / Scheduler.MILLIS;
  }

  private void after(long millis, Runnable action) {
    scheduler.after(millis * Scheduler.MILLIS, action);
  }

  private void pass(long millis) {
    scheduler.runUntil(scheduler.nowNanos() + millis * Scheduler.MILLIS);
  }
}
