package io.mq.node.sim.clients;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Acknowledges all messages of some topics, including those that are ready later. */
final class LeaseDrain implements LeaseClient.Plan {

  private static final int AT_ONCE = 5;
  private static final long LEASE_MILLIS = 10_000;

  private final Deque<String> topics;
  private List<Receipt> leased = List.of();
  private boolean foundEmpty;

  LeaseDrain(String... topics) {
    this.topics = new ArrayDeque<>(List.of(topics));
  }

  @Override
  public Optional<SimClient.Request> next(long nowNanos) {
    if (topics.isEmpty()) {
      return Optional.empty();
    }
    String topic = topics.peek();
    if (foundEmpty) {
      return Optional.of(new SimClient.Request.Read(new Query.ShowTopic(topic)));
    }
    return Optional.of(
        new SimClient.Request.Write(
            leased.isEmpty()
                ? new Command.Lease(topic, AT_ONCE, LEASE_MILLIS)
                : new Command.Acknowledge(topic, leased)));
  }

  @Override
  public void answered(Result result, long nowNanos) {
    foundEmpty = result.equals(new Result.Refused(Result.Refusal.QUEUE_EMPTY));
    leased =
        result instanceof Result.Messages(List<Result.Delivered> messages)
            ? messages.stream().map(Result.Delivered::receipt).toList()
            : List.of();
    boolean isOver =
        result instanceof Result.TopicInfo info
            ? info.messages() == 0
            : result.equals(new Result.Refused(Result.Refusal.TOPIC_UNKNOWN));
    if (isOver) {
      topics.remove();
    }
  }
}
