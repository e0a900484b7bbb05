package io.mq.node.sim.clients;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Puts batches of large messages and consumes most of them. The others stay behind as dead letters,
 * on long leases, or with long delays. Checks the body of every message that it gets.
 */
final class StragglerWork implements LeaseClient.Plan {

  private static final String TOPIC = "batches";
  private static final String DEAD_LETTERS = "stragglers";
  private static final int BATCH = 8;
  private static final int BODY_BYTES = 200;
  private static final long HOUR_MILLIS = 3_600_000;

  /** So few that their messages fit on the small disks of some runs. */
  private static final int MAX_BATCHES = 60;

  private final RandomGenerator random;
  private final Deque<TopicCommand> planned = new ArrayDeque<>();

  /** The bodies of the puts that were answered, by message id. */
  private final Map<Long, Body> bodies = new TreeMap<>();

  private TopicCommand asked;
  private int createdTopics;
  private int batches;

  StragglerWork(RandomGenerator random) {
    this.random = random;
  }

  /** Returns a plan that removes all stragglers at once, so that the log hardly grows. */
  static LeaseClient.Plan purge() {
    Deque<String> topics = new ArrayDeque<>(List.of(TOPIC, DEAD_LETTERS));
    return new LeaseClient.Plan() {
      @Override
      public Optional<SimClient.Request> next(long nowNanos) {
        return Optional.ofNullable(topics.peek())
            .map(topic -> new SimClient.Request.Write(new Command.Purge(topic)));
      }

      @Override
      public void answered(Result result, long nowNanos) {
        topics.remove();
      }
    };
  }

  @Override
  public Optional<SimClient.Request> next(long nowNanos) {
    asked = createdTopics < 2 ? create() : planned.isEmpty() ? work() : planned.remove();
    return Optional.of(new SimClient.Request.Write(asked));
  }

  private TopicCommand create() {
    if (createdTopics == 0) {
      return new Command.CreateTopic(DEAD_LETTERS);
    }
    TreeMap<String, String> texts = new TreeMap<>();
    texts.put("deadLetterTopic", DEAD_LETTERS);
    texts.put("maxDeliveries", "1");
    return new Command.CreateTopic(TOPIC, TopicSettings.ofTexts(texts));
  }

  private TopicCommand work() {
    int choice = random.nextInt(10);
    if (choice < 5 && batches < MAX_BATCHES) {
      return put();
    }
    return choice < 9
        ? new Command.Lease(TOPIC, random.nextInt(1, 3 * BATCH), HOUR_MILLIS)
        : new Command.Lease(DEAD_LETTERS, BATCH, 1);
  }

  private TopicCommand put() {
    batches++;
    List<Message> messages = new ArrayList<>();
    for (int i = 0; i < BATCH; i++) {
      messages.add(
          new Message(
              Optional.empty(),
              Optional.empty(),
              random.nextInt(30) == 0 ? OptionalLong.of(HOUR_MILLIS) : OptionalLong.empty(),
              new TreeMap<>(),
              Body.of(
                  batches + "-" + i + ".".repeat(random.nextInt(BODY_BYTES, BODY_BYTES + 20)))));
    }
    return new Command.Put(TOPIC, messages);
  }

  @Override
  public void answered(Result result, long nowNanos) {
    if (asked instanceof Command.CreateTopic) {
      createdTopics++;
    } else if (asked instanceof Command.Put put && result instanceof Result.Appended appended) {
      for (int i = 0; i < BATCH; i++) {
        bodies.put(appended.firstMessageId() + i, put.messages().get(i).body());
      }
    } else if (result instanceof Result.Messages(List<Result.Delivered> messages)) {
      messages.forEach(this::checkBody);
      if (asked.topic().equals(TOPIC)) {
        settle(messages);
      }
    }
  }

  private void checkBody(Result.Delivered message) {
    long id = message.deadLetter().map(DeadLetter::messageId).orElse(message.receipt().messageId());
    check(
        message.body().equals(bodies.getOrDefault(id, message.body())),
        "a message has the body with which it was put",
        () -> "message " + id + " of " + TOPIC + " is " + message.body().text());
  }

  private void settle(List<Result.Delivered> messages) {
    List<Receipt> done = new ArrayList<>();
    List<Receipt> failed = new ArrayList<>();
    for (Result.Delivered message : messages) {
      switch (random.nextInt(20)) {
        case 0 -> {} // It stays on lease.
        case 1, 2 -> failed.add(message.receipt());
        default -> done.add(message.receipt());
      }
    }
    if (!done.isEmpty()) {
      planned.add(new Command.Acknowledge(TOPIC, done));
    }
    if (!failed.isEmpty()) {
      planned.add(new Command.Return(TOPIC, failed));
    }
  }
}
