package io.mq.node.sim.clients;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Sends small puts whose copies in ordered subscribers would exhaust the memory of the queues. */
final class BurstWork implements LeaseClient.Plan {

  private static final String SOURCE = "burst";
  private static final int SUBSCRIBERS = 5;
  private static final int GROUPS = 50;

  /** Less than the heap that the copies of a put take. */
  static final long MIN_BYTES = SUBSCRIBERS * GROUPS * 450L;

  /** The source is the first. */
  private int createdTopics;

  @Override
  public Optional<SimClient.Request> next(long nowNanos) {
    return Optional.of(new SimClient.Request.Write(createdTopics > SUBSCRIBERS ? put() : create()));
  }

  private Command.TopicCommand create() {
    if (createdTopics == 0) {
      return new Command.CreateTopic(SOURCE);
    }
    return new Command.CreateTopic(
        SOURCE + createdTopics, TopicSettings.DEFAULT.with("source", SOURCE).with("ordered", true));
  }

  private static Command.TopicCommand put() {
    List<Message> messages = new ArrayList<>();
    for (int group = 0; group < GROUPS; group++) {
      messages.add(
          new Message(
              Optional.of("" + group),
              Optional.empty(),
              OptionalLong.empty(),
              new TreeMap<>(),
              Body.of("")));
    }
    return new Command.Put(SOURCE, messages);
  }

  @Override
  public void answered(Result result, long nowNanos) {
    check(
        createdTopics <= SUBSCRIBERS,
        "a put whose copies do not fit into memory is refused",
        () -> "a put to " + SOURCE + " gave " + result);
    createdTopics++;
  }
}
