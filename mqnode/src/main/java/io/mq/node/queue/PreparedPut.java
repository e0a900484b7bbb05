package io.mq.node.queue;

import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.shared.wire.Formats;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The messages of a put with their sizes and fingerprints, which are computed once however many
 * topics get a copy.
 */
final class PreparedPut {

  private final List<Message> messages;
  private final int format;
  private final int[] sizes;
  private final Content[] contents;
  private final Fingerprint[] groups;
  private final Fingerprint[] keys;

  PreparedPut(List<Message> messages, int format) {
    this.messages = messages;
    this.format = format;
    this.sizes = new int[messages.size()];
    this.contents = new Content[sizes.length];
    this.groups = new Fingerprint[sizes.length];
    this.keys = new Fingerprint[sizes.length];
    for (int i = 0; i < sizes.length; i++) {
      sizes[i] = messages.get(i).size();
      contents[i] = markOf(messages.get(i), format);
    }
  }

  private static Content markOf(Message message, int format) {
    if (format >= Formats.CONTENT_MARKS) {
      return Content.of(message);
    }
    return format >= Formats.BINARY_MESSAGES && message.body().isBinary()
        ? Content.BINARY
        : Content.UNCHECKED;
  }

  int format() {
    return format;
  }

  int count() {
    return sizes.length;
  }

  int size(int position) {
    return sizes[position];
  }

  Content content(int position) {
    return contents[position];
  }

  /** Returns the delay of a message in a topic with these settings. */
  long delayMillis(int position, TopicSettings settings) {
    return messages.get(position).delayMillis().orElse(settings.delayMillis());
  }

  /** Returns true if a later change of the topic's delay may apply to a message. */
  boolean followsDelayOfTopic(int position) {
    return format >= Formats.MESSAGE_TIMES && messages.get(position).delayMillis().isEmpty();
  }

  Fingerprint group(int position) {
    if (groups[position] == null) {
      groups[position] = QueuedMessage.groupOf(messages.get(position), format);
    }
    return groups[position];
  }

  /** Returns what a duplicate of a message has in common with it, or empty if it can have none. */
  Optional<Fingerprint> key(int position, Deduplication rule) {
    Message message = messages.get(position);
    Optional<String> id = message.deduplicationId();
    if (rule == Deduplication.OFF || (rule == Deduplication.BY_ID && id.isEmpty())) {
      return Optional.empty();
    }
    if (keys[position] == null) {
      keys[position] =
          id.isPresent()
              ? Fingerprint.of(id.get(), format)
              : Fingerprint.of(message.body(), format);
    }
    return Optional.of(keys[position]);
  }

  /**
   * Returns the positions of the messages that repeat a recent one, or an earlier one of this put,
   * with the ids of those.
   */
  SortedMap<Integer, Long> duplicates(RecentIds recent, Deduplication rule, long nextId) {
    TreeMap<Integer, Long> duplicates = new TreeMap<>();
    Map<Fingerprint, Long> inPut = new LinkedHashMap<>();
    for (int i = 0; i < count(); i++) {
      Optional<Fingerprint> key = key(i, rule);
      if (key.isPresent()) {
        Long sameInPut = inPut.putIfAbsent(key.get(), nextId + i - duplicates.size());
        OptionalLong earlier = recent.find(key.get());
        if (earlier.isPresent()) {
          duplicates.put(i, earlier.getAsLong());
        } else if (sameInPut != null) {
          duplicates.put(i, sameInPut);
        }
      }
    }
    return duplicates;
  }
}
