package io.mq.node.queue;

import io.mq.node.queue.command.TopicSettings;
import java.util.Map;

/**
 * What each kind of state counts toward {@link QueueState#memoryBytes}. {@code QueueMemoryIT}
 * compares the sums with the real heap. Stateless.
 *
 * <p>Nothing can refuse the end of a lease or a delay, or the move of a dead letter. So a message
 * is charged in advance for the largest form that it can take in these ways: time and gets never
 * increase the count.
 */
final class HeapSizes {

  /** A topic without its name, its settings and all that it holds. */
  private static final int TOPIC = 1_224;

  /** Settings without their texts and what the next two constants count. */
  private static final int SETTINGS = 270;

  /** The entries of a topic with a source in {@link Subscribers}. */
  private static final int SUBSCRIPTION = 160;

  private static final int ATTRIBUTE = 40;

  /** A string without its characters. */
  private static final int TEXT = 48;

  /** A group with its first and last message. */
  static final int GROUP = 600;

  /** A chunk of an {@link IdMap} without its values. A message may have one to itself. */
  static final int ID_CHUNK = 232;

  /** A ready message that is not in {@link MessageChunks}. */
  static final int ADDED = 160;

  /** The entry by which an ordered topic finds a ready message that was delivered before. */
  static final int DELIVERED = 40;

  /** A leased or delayed message. More than the three above together. */
  static final int TIMED = 440;

  /** The origin of a dead letter, without the name of its topic. */
  private static final int DEAD_LETTER = 48;

  private HeapSizes() {}

  /** Returns the size of an empty topic. */
  static long topic(String name, TopicSettings settings) {
    long bytes = TOPIC + text(name) + SETTINGS;
    // The messages without a group, which may arrive as dead letters, form a group too.
    bytes += settings.ordered() ? GROUP : 0;
    bytes += settings.source().map(source -> SUBSCRIPTION + 2 * text(source)).orElse(0L);
    bytes += settings.deadLetters().map(rule -> text(rule.topic())).orElse(0L);
    for (Map.Entry<String, String> attribute : settings.attributes().entrySet()) {
      bytes += ATTRIBUTE + text(attribute.getKey()) + text(attribute.getValue());
    }
    return bytes;
  }

  /** Returns what a dead letter from a topic takes in addition to another message. */
  static long deadLetter(String origin) {
    return DEAD_LETTER + text(origin);
  }

  /**
   * Returns the advance charge for delivered messages of a topic that can become dead letters.
   *
   * @param inGroups how many of them belong to a group
   */
  static long futureDeadLetters(String topic, long delivered, long inGroups) {
    return delivered * (deadLetter(topic) + ID_CHUNK) + inGroups * GROUP;
  }

  /** Returns the most that leasing a message of a topic adds. */
  static long lease(String topic) {
    return TIMED + ID_CHUNK + futureDeadLetters(topic, 1, 1);
  }

  /** The JVM stores a string with one byte for each character if all are Latin-1, else with two. */
  private static long text(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xFF) {
        return TEXT + 2L * text.length();
      }
    }
    return TEXT + (long) text.length();
  }
}
