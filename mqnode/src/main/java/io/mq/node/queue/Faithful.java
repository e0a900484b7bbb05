package io.mq.node.queue;

import io.mq.node.queue.command.Hashes;
import io.mq.node.queue.command.TopicSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reorders and repeats the messages of a topic with a {@code faithfulSeed}, as Amazon SQS may. The
 * same seed and the same commands give the same deliveries.
 *
 * @param firstId the id of the topic's first message. Positions count from it, so that a topic that
 *     is deleted and created again behaves the same
 */
record Faithful(long seed, long firstId) {
  /** How long a purge blocks the next one, and a deletion blocks the name. */
  static final long WAIT_MILLIS = 60_000;

  /** A message is overtaken by fewer than this many later ones. */
  static final int WINDOW = 8;

  /** One in so many messages is delivered again after it was acknowledged. */
  private static final int REPEAT_ONE_IN = 10;

  /** Returns true if a topic reorders and repeats. An ordered one has only the waits. */
  static boolean appliesTo(TopicSettings settings) {
    return settings.faithfulSeed() != 0 && !settings.ordered();
  }

  /**
   * Removes and returns one of the first ready messages.
   *
   * @param mayOvertake is asked about those after the first; the search ends at one that may not
   */
  QueuedMessage take(TopicMessages messages, Predicate<QueuedMessage> mayOvertake) {
    List<QueuedMessage> candidates = new ArrayList<>();
    do {
      candidates.add(messages.take());
    } while (candidates.size() < WINDOW
        && messages.first() != null
        && mayOvertake.test(messages.first()));
    candidates.sort(Comparator.comparingLong(each -> each.id() + draw(each, 1, WINDOW)));
    candidates.subList(1, candidates.size()).forEach(messages::add);
    return candidates.get(0);
  }

  /** Returns true if an acknowledged message is delivered again. That happens to it only once. */
  boolean repeats(QueuedMessage message) {
    return message.deliveries() == 1 && draw(message, 2, REPEAT_ONE_IN) == 0;
  }

  /** Returns a number below {@code bound} that looks random, and differs by its purpose. */
  private long draw(QueuedMessage message, int purpose, int bound) {
    return (Hashes.of(seed, message.id() - firstId, purpose) >>> 1) % bound;
  }
}
