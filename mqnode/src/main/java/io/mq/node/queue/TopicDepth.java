package io.mq.node.queue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * What a topic holds.
 *
 * @param puts number of messages ever put into it
 * @param oldest its first message, whether ready, leased or delayed
 */
public record TopicDepth(Result.TopicInfo info, long puts, Optional<BodyRef> oldest) {

  /** The older topic wins a tie, so that the selection does not change without a reason. */
  private static final Comparator<TopicQueue> SHALLOWEST_FIRST =
      (a, b) ->
          a.size() != b.size()
              ? Long.compare(a.size(), b.size())
              : Long.compare(b.createdIndex(), a.createdIndex());

  /** Returns up to {@code max} topics with the most messages, in no particular order. */
  static List<TopicDepth> ofDeepest(List<TopicQueue> topics, int max, long timeMillis) {
    PriorityQueue<TopicQueue> deepest = new PriorityQueue<>(SHALLOWEST_FIRST);
    for (TopicQueue topic : topics) {
      deepest.add(topic);
      if (deepest.size() > max) {
        deepest.poll();
      }
    }
    List<TopicDepth> depths = new ArrayList<>();
    for (TopicQueue topic : deepest) {
      Optional<BodyRef> oldest = topic.messages().oldest().map(QueuedMessage::body);
      depths.add(new TopicDepth(topic.info(timeMillis), topic.putCount(), oldest));
    }
    return depths;
  }
}
