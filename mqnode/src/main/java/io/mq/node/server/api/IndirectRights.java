package io.mq.node.server.api;

import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.server.auth.Caller;
import io.mq.node.server.auth.DeniedException;
import io.mq.node.server.http.ApiException;
import io.mq.shared.config.Right;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The rights for making messages flow from one topic into another: consume where they come from,
 * and produce where they go. Without these checks, managing one topic would be enough to read and
 * write all others.
 */
public final class IndirectRights {

  /** The attributes of a topic that begin with this are tasks, which the leader carries out. */
  public static final String MOVE_TASK_ATTRIBUTE = "MessageMoveTask";

  private IndirectRights() {}

  /** Checks the rights needed for changed settings. Unchanged settings are not checked. */
  public static void checkSettings(
      Caller caller, String topic, TopicSettings before, TopicSettings after)
      throws DeniedException {
    if (after.source().isPresent() && !after.source().equals(before.source())) {
      caller.require(Right.CONSUME, after.source().get(), ", the source of " + topic);
    }
    Optional<String> target = after.deadLetters().map(TopicSettings.DeadLetters::topic);
    if (target.isPresent()
        && !target.equals(before.deadLetters().map(TopicSettings.DeadLetters::topic))) {
      caller.require(Right.CONSUME, topic, ", which is needed to choose its dead-letter topic");
      caller.require(Right.PRODUCE, target.get(), ", the dead-letter topic of " + topic);
    }
    if (!moveTasks(after).equals(moveTasks(before))) {
      caller.requireAllRights(", which is needed to write the attribute " + MOVE_TASK_ATTRIBUTE);
    }
  }

  private static Map<String, String> moveTasks(TopicSettings settings) {
    return settings.attributes().entrySet().stream()
        .filter(attribute -> attribute.getKey().startsWith(MOVE_TASK_ATTRIBUTE))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /**
   * Checks a redrive. May block.
   *
   * @param target empty for the topics that the dead letters came from
   */
  public static void checkRedrive(
      Caller caller, ReplicaClient replica, String topic, Optional<String> target)
      throws DeniedException, ApiException {
    caller.require(Right.CONSUME, topic);
    if (target.isPresent()) {
      caller.require(Right.PRODUCE, target.get());
    } else if (caller.isUser()) {
      for (Result.TopicInfo origin :
          replica.query(new Query.ListOrigins(topic), Result.Topics.class).topics()) {
        caller.require(
            Right.PRODUCE, origin.topic(), ", to which dead letters of " + topic + " return");
      }
    }
  }
}
