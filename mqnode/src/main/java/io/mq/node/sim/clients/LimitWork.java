package io.mq.node.sim.clients;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.Limits;
import io.mq.node.sim.engine.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Puts, gets and purges on a topic with limits. As its only client, it knows what the topic must
 * contain and checks every answer. Stops if a request gets none.
 */
final class LimitWork implements LeaseClient.Plan {

  private static final String TOPIC = "limited";

  private final RandomGenerator random;
  private final TopicSettings settings;
  private List<Body> expected = new ArrayList<>();
  private TopicCommand unanswered;
  private int values;
  private boolean created;

  LimitWork(RandomGenerator random) {
    this.random = random;
    this.settings =
        TopicSettings.DEFAULT
            .with("maxMessages", 4)
            .with("maxBytes", 40)
            .with("dropsOldest", random.nextBoolean());
  }

  @Override
  public Optional<SimClient.Request> next(long nowNanos) {
    if (unanswered != null) {
      return Optional.empty();
    }
    unanswered = created ? work() : new Command.CreateTopic(TOPIC, settings);
    return Optional.of(new SimClient.Request.Write(unanswered));
  }

  private TopicCommand work() {
    int choice = random.nextInt(10);
    if (choice < 4) {
      return choice == 0 ? new Command.Purge(TOPIC) : new Command.Get(TOPIC, choice);
    }
    List<Body> bodies = new ArrayList<>();
    for (int i = random.nextInt(2); i >= 0; i--) {
      bodies.add(Body.of(values++ + "x".repeat(random.nextInt(15))));
    }
    return Command.Put.of(TOPIC, bodies);
  }

  @Override
  public void answered(Result result, long nowNanos) {
    switch (unanswered) {
      case Command.Put put -> checkPut(put, result);
      case Command.Get get -> checkGet(get, result);
      case Command.Purge _ -> {
        check(
            result.equals(new Result.Counted(expected.size())),
            "a purge counts all messages",
            result);
        expected.clear();
      }
      case TopicCommand _ -> created = true;
    }
    unanswered = null;
  }

  private void checkPut(Command.Put put, Result result) {
    List<Body> after = new ArrayList<>(expected);
    put.messages().stream().map(Message::body).forEach(after::add);
    while (settings.limits().dropsOldest() && !fits(after)) {
      after.removeFirst();
    }
    if (fits(after)) {
      check(result instanceof Result.Appended, "a put within the limits is accepted", result);
      expected = after;
    } else {
      check(
          result.equals(new Result.Refused(Refusal.TOPIC_FULL)),
          "a full topic refuses puts",
          result);
    }
  }

  private boolean fits(List<Body> bodies) {
    Limits limits = settings.limits();
    return bodies.size() <= limits.messages()
        && bodies.stream().mapToLong(Body::size).sum() <= limits.bytes();
  }

  private void checkGet(Command.Get get, Result result) {
    List<Body> received =
        result instanceof Result.Messages(List<Result.Delivered> messages)
            ? messages.stream().map(Result.Delivered::body).toList()
            : List.of();
    int count = Math.min(get.max(), expected.size());
    check(
        new ArrayList<>(expected.subList(0, count)).equals(received),
        "a get returns what limits and purges have left",
        result);
    expected.removeAll(received);
  }

  private void check(boolean holds, String invariant, Result result) {
    InvariantViolation.check(
        holds, invariant, () -> unanswered + " on " + expected + " gave " + result);
  }
}
