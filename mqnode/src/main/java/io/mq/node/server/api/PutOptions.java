package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageOption;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.server.http.ApiException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Rejects the puts of one request whose {@code group} or {@code deduplicationId} neither the topic
 * nor any of its subscribers, present or former, would honour. The producer would rely on an order,
 * or on safe retries, that it does not get. It also rejects a delay that the message would survive
 * in none of them. Not thread-safe.
 */
final class PutOptions {

  private final ReplicaClient replica;

  /** By topic, so that the puts of a batch share their queries. */
  private final Map<String, List<Result.TopicInfo>> receivers = new HashMap<>();

  PutOptions(ReplicaClient replica) {
    this.replica = replica;
  }

  /** Returns true for a put with such options. Other commands need no {@link #check}. */
  static boolean areIn(Command command) {
    if (command.bare() instanceof Command.Put put) {
      for (Message message : put.messages()) {
        if (message.group().isPresent()
            || message.deduplicationId().isPresent()
            || message.delayMillis().orElse(0) > 0) {
          return true;
        }
      }
    }
    return false;
  }

  /** Checks a put. Blocks. */
  void check(Command command) throws ApiException {
    Command.Put put = (Command.Put) command.bare();
    Query query = new Query.ListReceivers(put.topic());
    List<Result.TopicInfo> known =
        receivers.computeIfAbsent(
            put.topic(), _ -> replica.queryLocally(query, Result.Topics.class).topics());
    if (objection(put, known).isEmpty()) {
      return;
    }
    // This node's state may be stale, so only a linearizable query can justify a refusal.
    List<Result.TopicInfo> current = replica.query(query, Result.Topics.class).topics();
    receivers.put(put.topic(), current);
    Optional<String> objection = objection(put, current);
    // A put into a missing topic goes on to its usual refusal, which a session must remember.
    if (objection.isPresent() && !current.isEmpty() && !isRetry(command)) {
      throw ApiException.badRequest(objection.get());
    }
  }

  /** A retry gets its first answer, even if the settings have changed since. */
  private boolean isRetry(Command command) throws ApiException {
    if (!(command instanceof Command.InSession in)) {
      return false;
    }
    Query query = new Query.FindAnswered(in.session(), in.sequence());
    return replica.query(query, Result.Counted.class).messages() > 0;
  }

  private Optional<String> objection(Command.Put put, List<Result.TopicInfo> receivers) {
    boolean delaysGroups =
        receivers.stream()
            .map(Result.TopicInfo::settings)
            .anyMatch(settings -> settings.ordered() && settings.delayMillis() > 0);
    Set<MessageOption> honoured = EnumSet.noneOf(MessageOption.class);
    for (MessageOption option : MessageOption.values()) {
      if (put.messages().stream().anyMatch(option::isIn) && isHonoured(option, receivers)) {
        honoured.add(option);
      }
    }
    for (Message message : put.messages()) {
      if (message.deduplicationId().isPresent()
          && !honoured.contains(MessageOption.DEDUPLICATION_ID)) {
        return Optional.of(
            "deduplicationId would have no effect, because the topic does not deduplicate; set its"
                + " deduplication to by_id, or leave the id out");
      }
      if (message.delayMillis().isPresent()
          && expiresEverywhere(message.delayMillis().getAsLong(), receivers)) {
        return Optional.of(
            "the message would expire before its delayMillis ends; shorten the delay, or raise the"
                + " timeToLiveMillis of the topic");
      }
      if (message.group().isEmpty()) {
        continue;
      }
      if (!honoured.contains(MessageOption.GROUP)) {
        return Optional.of(
            "group would have no effect, because the topic is not ordered; make it ordered, or"
                + " leave the group out");
      }
      // Even a delay of 0 overtakes the messages that wait for the delay of the topic.
      if (message.delayMillis().isPresent()
          && (message.delayMillis().getAsLong() > 0 || delaysGroups)) {
        return Optional.of(
            "the delayMillis of a message would break the order of its group; set delayMillis on"
                + " the topic instead");
      }
    }
    return Optional.empty();
  }

  /**
   * A producer does not know the subscribers, so its puts must not fail when one of them leaves.
   */
  private boolean isHonoured(MessageOption option, List<Result.TopicInfo> receivers)
      throws ApiException {
    if (receivers.stream().anyMatch(receiver -> option.isHonouredBy(receiver.settings()))) {
      return true;
    }
    if (receivers.isEmpty()) {
      return false;
    }
    // This node's state is at least as recent as the receivers, which it has listed before.
    Query query = new Query.FindFormerSubscriber(receivers.getFirst().topic(), option);
    return replica.queryLocally(query, Result.Counted.class).messages() > 0;
  }

  private static boolean expiresEverywhere(long delayMillis, List<Result.TopicInfo> receivers) {
    List<TopicSettings> keepers =
        receivers.stream()
            .map(Result.TopicInfo::settings)
            .filter(it -> !it.publishesOnly())
            .toList();
    return !keepers.isEmpty()
        && keepers.stream().allMatch(it -> SettingsJson.expiresWithin(delayMillis, it));
  }
}
