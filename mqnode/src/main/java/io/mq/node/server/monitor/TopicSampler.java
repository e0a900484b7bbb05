package io.mq.node.server.monitor;

import io.mq.node.queue.TopicDepth;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.TopicSample;
import io.mq.node.server.loop.NodeLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Gets the deepest topics from the event loop, with the time of each one's oldest message. Not
 * thread-safe.
 *
 * <p>The queues store no such time, which would multiply the memory of a waiting message. It is in
 * the log entry of the put. If that is only on the disk, the message is read like one for a client,
 * one at a time, and the time is remembered for as long as the message stays the oldest.
 */
final class TopicSampler {

  /** A scrape leaves out what takes longer. It matters most when the node is in trouble. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record Put(String topic, long index) {}

  private final NodeLoop loop;
  private final int maxTopics;

  /** Holds at most {@link #maxTopics}, in the order of their last use. */
  private final LinkedHashMap<Put, Long> putMillis = new LinkedHashMap<>();

  TopicSampler(NodeLoop loop, int maxTopics) {
    this.loop = loop;
    this.maxTopics = maxTopics;
  }

  /** Blocks. Returns empty if the event loop is too busy, or has stopped. */
  Optional<TopicSample> sample(Predicate<String> isWanted) {
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    if (!(await(loop.sampleTopics(maxTopics, isWanted), deadline)
        instanceof AdminOutcome.Done<TopicSample>(TopicSample sample))) {
      return Optional.empty();
    }
    List<TopicSample.Topic> topics =
        sample.topics().stream().map(topic -> withTime(topic, deadline)).toList();
    while (putMillis.size() > maxTopics) {
      putMillis.pollFirstEntry();
    }
    return Optional.of(new TopicSample(topics, sample.total(), sample.logTimeMillis()));
  }

  private TopicSample.Topic withTime(TopicSample.Topic topic, long deadline) {
    TopicDepth depth = topic.depth();
    if (depth.oldest().isEmpty() || topic.oldestPutMillis().isPresent()) {
      return topic;
    }
    Put put = new Put(depth.info().topic(), depth.oldest().get().index());
    Optional<Long> millis =
        Optional.ofNullable(putMillis.get(put)).or(() -> read(put.topic(), deadline));
    millis.ifPresent(known -> putMillis.putLast(put, known));
    return new TopicSample.Topic(depth, millis);
  }

  /** If a consumer has taken the message meanwhile, this reads its successor. */
  private Optional<Long> read(String topic, long deadline) {
    if (System.nanoTime() - deadline < 0
        && await(loop.queryLocally(new Query.Oldest(topic), AnswerMemory.UNLIMITED), deadline)
            instanceof Answer.Done(Result.Messages(List<Result.Delivered> messages), _)) {
      return Optional.of(messages.getFirst().stored().putMillis());
    }
    return Optional.empty();
  }

  /** Returns null after the deadline. */
  private static <T> T await(CompletableFuture<T> future, long deadline) {
    return future
        .completeOnTimeout(null, deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
        .join();
  }
}
