package io.mq.node.sim.clients;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Handling;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Prefetches messages, and then renews, announces, returns, fails, acknowledges or abandons each.
 * {@link PrefetchChecker} judges it.
 */
public final class PrefetchWork implements LeaseClient.Plan {

  public static final String TOPIC = "prefetched";
  static final String DEAD_LETTERS = "given-up";

  private final int maxDeliveries;
  private final RandomGenerator random;
  private final Deque<TopicCommand> setup = new ArrayDeque<>();
  private final Deque<TopicCommand> reports = new ArrayDeque<>();

  PrefetchWork(int maxDeliveries, boolean isOrdered, RandomGenerator random) {
    this.maxDeliveries = maxDeliveries;
    this.random = random;
    TreeMap<String, String> texts = new TreeMap<>();
    texts.put("deadLetterTopic", DEAD_LETTERS);
    texts.put("maxDeliveries", Integer.toString(maxDeliveries));
    texts.put("ordered", Boolean.toString(isOrdered));
    setup.add(new Command.CreateTopic(DEAD_LETTERS));
    setup.add(new Command.CreateTopic(TOPIC, TopicSettings.ofTexts(texts)));
  }

  @Override
  public Optional<SimClient.Request> next(long nowNanos) {
    return Optional.of(new SimClient.Request.Write(setup.isEmpty() ? work() : setup.peek()));
  }

  private TopicCommand work() {
    if (!reports.isEmpty()) {
      return reports.remove();
    }
    if (random.nextInt(3) == 0) {
      Optional<String> group = Optional.of("g" + random.nextInt(3));
      Message message =
          new Message(
              group, Optional.empty(), OptionalLong.empty(), new TreeMap<>(), Body.of("job"));
      return new Command.Put(TOPIC, List.of(message));
    }
    return new Command.Lease(TOPIC, random.nextInt(1, 4), leaseMillis())
        .with(new Command.Ahead(random.nextInt(1, 100), random.nextInt(1, 3)));
  }

  private long leaseMillis() {
    return random.nextLong(100, 1_500);
  }

  @Override
  public void answered(Result result, long nowNanos) {
    if (!setup.isEmpty()) {
      setup.remove();
    } else if (result instanceof Result.Messages(List<Result.Delivered> messages)) {
      messages.forEach(this::planReports);
    }
  }

  private void planReports(Result.Delivered message) {
    List<Receipt> receipts = List.of(message.receipt());
    // The Java client announces exactly the last attempts, but the API lets others choose.
    boolean announces =
        random.nextInt(3) == 0 ? random.nextBoolean() : message.attempt() >= maxDeliveries;
    if (announces) {
      reports.add(new Command.Extend(TOPIC, receipts, leaseMillis(), Handling.STARTED));
    }
    long pauseMillis = 100L * random.nextInt(4);
    Handling failure = announces && random.nextBoolean() ? Handling.STARTED : Handling.FAILED;
    switch (random.nextInt(8)) {
      case 0 -> reports.add(new Command.Acknowledge(TOPIC, receipts));
      case 1 -> reports.add(new Command.Return(TOPIC, receipts));
      case 2 -> reports.add(new Command.Extend(TOPIC, receipts, pauseMillis));
      case 3, 4, 5 -> reports.add(new Command.Extend(TOPIC, receipts, pauseMillis, failure));
      default -> {} // The lease expires.
    }
  }
}
