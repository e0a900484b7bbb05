package io.mq.node.queue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.StoredMessage;
import io.mq.shared.backup.BackupMessage;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts messages to those of a backup and back. Stateless. */
final class SavedMessage {

  private static final String GROUP = "group";
  private static final String DEDUPLICATION_ID = "deduplicationId";
  private static final String DELAY = "delayMillis";
  private static final String DUE = "dueMillis";
  private static final String SINCE = "sinceMillis";
  private static final String DEAD_LETTER_OF = "deadLetterOf";
  private static final String DEAD_LETTER_ID = "deadLetterId";
  private static final String DELIVERIES = "deliveries";
  private static final String ENQUEUED = "enqueuedMillis";
  private static final String FIRST_LEASE = "firstLeaseMillis";
  private static final String BINARY = "binary";
  private static final String ATTRIBUTE = "attribute.";

  private SavedMessage() {}

  /**
   * Returns a message for a backup.
   *
   * @param sinceMillis log time from which on its time to live counts
   * @param dueMillis the end of its delay, if it has one
   */
  static BackupMessage of(
      QueuedMessage queued, long sinceMillis, Optional<Long> dueMillis, StoredMessage stored) {
    Message message = stored.message();
    TreeMap<String, String> options = new TreeMap<>();
    message.group().ifPresent(group -> options.put(GROUP, group));
    message.deduplicationId().ifPresent(id -> options.put(DEDUPLICATION_ID, id));
    message.delayMillis().ifPresent(millis -> options.put(DELAY, Long.toString(millis)));
    message.attributes().forEach((name, value) -> options.put(ATTRIBUTE + name, value));
    dueMillis.ifPresent(millis -> options.put(DUE, Long.toString(millis)));
    putTime(options, ENQUEUED, queued.times().enqueuedMillis());
    putTime(options, FIRST_LEASE, queued.times().firstLeaseMillis());
    if (queued.content() == Content.BINARY) {
      options.put(BINARY, "true");
    }
    if (sinceMillis > stored.putMillis()) {
      options.put(SINCE, Long.toString(sinceMillis));
    }
    queued
        .deadLetter()
        .ifPresent(origin -> {
          options.put(DEAD_LETTER_OF, origin.topic());
          options.put(DEAD_LETTER_ID, Long.toString(origin.messageId()));
          options.put(DELIVERIES, Integer.toString(origin.deliveries()));
        });
    return new BackupMessage(queued.id(), queued.deliveries(), stored.putMillis(), options);
  }

  static Message message(BackupMessage saved, byte[] body) {
    SortedMap<String, String> options = saved.options();
    TreeMap<String, String> attributes = new TreeMap<>();
    options
        .tailMap(ATTRIBUTE)
        .forEach((name, value) -> {
          if (name.startsWith(ATTRIBUTE)) {
            attributes.put(name.substring(ATTRIBUTE.length()), value);
          }
        });
    return new Message(
        Optional.ofNullable(options.get(GROUP)),
        Optional.ofNullable(options.get(DEDUPLICATION_ID)),
        options.containsKey(DELAY)
            ? OptionalLong.of(Long.parseLong(options.get(DELAY)))
            : OptionalLong.empty(),
        attributes,
        Body.of(body));
  }

  /** A restored state has an older format, which knows no other marks. */
  static Content content(BackupMessage saved) {
    return saved.options().containsKey(BINARY) ? Content.BINARY : Content.UNCHECKED;
  }

  static Optional<Long> dueMillis(BackupMessage saved) {
    return Optional.ofNullable(saved.options().get(DUE)).map(Long::valueOf);
  }

  static long sinceMillis(BackupMessage saved) {
    return Optional.ofNullable(saved.options().get(SINCE))
        .map(Long::valueOf)
        .orElse(saved.putMillis());
  }

  static Optional<DeadLetter> deadLetter(BackupMessage saved) {
    SortedMap<String, String> options = saved.options();
    return Optional.ofNullable(options.get(DEAD_LETTER_OF))
        .map(topic ->
            new DeadLetter(
                topic,
                Long.parseLong(options.get(DEAD_LETTER_ID)),
                Integer.parseInt(options.get(DELIVERIES))));
  }

  private static void putTime(Map<String, String> options, String name, long millis) {
    if (millis != MessageTimes.NEVER) {
      options.put(name, Long.toString(millis));
    }
  }

  /** Returns the times of a message, whose leases are over. */
  static MessageTimes times(BackupMessage saved) {
    return MessageTimes.of(time(saved, ENQUEUED), time(saved, FIRST_LEASE), MessageTimes.NEVER);
  }

  private static long time(BackupMessage saved, String name) {
    String millis = saved.options().get(name);
    return millis == null ? MessageTimes.NEVER : Long.parseLong(millis);
  }
}
