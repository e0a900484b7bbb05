package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.TopicDepth;
import io.mq.node.raft.RaftCore;
import io.mq.shared.id.LogIndex;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The deepest topics of a replica at one moment.
 *
 * @param total number of topics that they were selected from
 * @param logTimeMillis log time of the sample
 */
public record TopicSample(List<Topic> topics, long total, long logTimeMillis) {

  /**
   * One of the topics.
   *
   * @param oldestPutMillis log time of the put of its oldest message; empty if it has none, or if
   *     that entry is only on the disk
   */
  public record Topic(TopicDepth depth, Optional<Long> oldestPutMillis) {}

  static TopicSample of(QueueState queues, RaftCore core, int max, Predicate<String> isWanted) {
    List<Topic> topics =
        queues.deepest(max, isWanted, core.logTimeMillis()).stream()
            .map(depth -> new Topic(depth, oldestPutMillis(depth, core)))
            .toList();
    return new TopicSample(topics, queues.topicCount(isWanted), core.logTimeMillis());
  }

  private static Optional<Long> oldestPutMillis(TopicDepth depth, RaftCore core) {
    return depth
        .oldest()
        .map(body -> new LogIndex(body.index()))
        .filter(index -> index.isAfter(core.logStart()))
        .map(index -> core.entry(index).timeMillis());
  }
}
