package io.mq.node.queue;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Computes upper bounds for what commands add to {@link QueueState#memoryBytes}.
 *
 * <p>Other commands may be applied between the estimate and the command itself. So the bounds for
 * puts and leases assume the worst about what a topic holds: every group is new, no message is a
 * duplicate, and there are enough messages to lease.
 */
record Growth(Topics topics) {

  /** See {@link QueueState#maxGrowthBytes}. */
  long of(Command command, Function<String, Collection<TopicSettings>> pending) {
    return switch (command) {
      case Command.RemoveExpired _, Command.ChangeFormat _, Command.CloseSession _ -> 0;
      case Command.OpenSession _ -> Sessions.SESSION_BYTES;
      case Command.RetriablePut(_, Put put) -> ofPut(put, false, pending);
      case InSession in -> Sessions.maxBytes(in.command()) + of(in.command(), pending);
      case Command.Once once -> of(once.command(), pending);
      case Put put -> ofPut(put, true, pending);
      case Command.CreateTopic(String name, TopicSettings settings) ->
          HeapSizes.topic(name, settings);
      case Command.ChangeSettings change -> ofChange(change);
      case Command.Lease lease ->
          lease.max() * HeapSizes.lease(lease.topic()) + ofReordering(lease, pending);
      case Command.Redrive redrive ->
          redrive.max()
              * (long)
                  (HeapSizes.ID_CHUNK
                      + HeapSizes.GROUP
                      + (redrive.takesAll() ? HeapSizes.ADDED : 0));
      case Command.Mark mark ->
          mark.messages().size() * (long) (HeapSizes.ADDED + HeapSizes.ID_CHUNK);
      case Command.Extend extend -> ofExtend(extend);
      case Command.Get _,
          Command.Acknowledge _,
          Command.Return _,
          Command.Purge _,
          Command.DeleteTopic _ ->
          0;
    };
  }

  private long ofPut(
      Put put, boolean remembersIds, Function<String, Collection<TopicSettings>> pending) {
    PutSize size = new PutSize(put.messages(), remembersIds);
    long bytes = topic(put).map(topic -> size.in(topic.settings())).orElse(0L);
    for (TopicQueue copy : topics.subscribersOf(put.topic())) {
      bytes += size.in(copy.settings());
    }
    for (TopicSettings settings : pending.apply(put.topic())) {
      bytes += size.in(settings);
    }
    return bytes;
  }

  /** The messages that a faithful topic passes over leave their compact form. */
  private long ofReordering(
      Command.Lease lease, Function<String, Collection<TopicSettings>> pending) {
    boolean reorders =
        topic(lease).filter(topic -> topic.settings().faithfulSeed() != 0).isPresent()
            || pending.apply(lease.topic()).stream()
                .anyMatch(settings -> settings.faithfulSeed() != 0);
    return reorders ? Faithful.WINDOW * (long) (HeapSizes.ADDED + HeapSizes.ID_CHUNK) : 0;
  }

  private long ofChange(Command.ChangeSettings change) {
    String name = change.topic();
    long bytes =
        HeapSizes.topic(name, change.settings()) - HeapSizes.topic(name, change.expected());
    if (change.expected().deadLetters().isEmpty() && change.settings().deadLetters().isPresent()) {
      bytes += topic(change).map(TopicQueue::futureDeadLetterBytes).orElse(0L);
    }
    return Math.max(0, bytes);
  }

  /** Extending a lease takes no memory, unless it has expired and begins again. */
  private long ofExtend(Command.Extend extend) {
    TopicQueue topic = topics.get(extend.topic());
    if (topic == null || !topic.settings().acceptsExpired() || extend.leaseMillis() <= 0) {
      return 0;
    }
    return (HeapSizes.TIMED + HeapSizes.ID_CHUNK)
        * extend.receipts().stream()
            .filter(receipt -> topic.messages().findExpired(receipt).isPresent())
            .count();
  }

  /** See {@link QueueState#heldIdBytes}. */
  long heldIdBytes(Put put) {
    PutSize size = new PutSize(put.messages(), true);
    long most = topic(put).map(size::heldIdBytes).orElse(0L);
    for (TopicQueue copy : topics.subscribersOf(put.topic())) {
      most = Math.max(most, size.heldIdBytes(copy));
    }
    return most;
  }

  private Optional<TopicQueue> topic(TopicCommand command) {
    return Optional.ofNullable(topics.get(command.topic()));
  }

  /** Counts the messages of a put once, so that each copy is estimated in constant time. */
  private static final class PutSize {
    private final int count;
    private final boolean remembersIds;
    private final Set<Optional<String>> groups = new LinkedHashSet<>();
    private long chunkBytes;
    private boolean mayMixContent;
    private int withId;
    private int withOwnDelay;
    private int withDelayOfTopic;

    PutSize(List<Message> messages, boolean remembersIds) {
      this.count = messages.size();
      this.remembersIds = remembersIds;
      for (Message message : messages) {
        groups.add(message.group());
        chunkBytes += MessageChunks.maxFollowingBytes(message.size(), count);
        mayMixContent = mayMixContent || Content.of(message) != Content.XML_TEXT;
        withId += message.deduplicationId().isPresent() ? 1 : 0;
        withOwnDelay += message.delayMillis().orElse(0) > 0 ? 1 : 0;
        withDelayOfTopic += message.delayMillis().isEmpty() ? 1 : 0;
      }
    }

    /** Returns the most that the put adds to a topic with these settings. */
    long in(TopicSettings settings) {
      long bytes = RecentIds.memoryBytes(ids(settings));
      if (settings.publishesOnly()) {
        return bytes;
      }
      long queues = settings.ordered() ? groups.size() : 1;
      long groupBytes = settings.ordered() ? HeapSizes.GROUP : 0;
      long delayed = (long) withOwnDelay + (settings.delayMillis() > 0 ? withDelayOfTopic : 0);
      return bytes
          + chunkBytes
          + (mayMixContent ? 2 * MessageChunks.MAX_FIRST_BYTES + 8L * count : 0)
          + queues * (MessageChunks.MAX_FIRST_BYTES + groupBytes)
          + delayed * (HeapSizes.TIMED + groupBytes)
          + Math.min(delayed, IdMap.maxChunks(count)) * HeapSizes.ID_CHUNK;
    }

    long heldIdBytes(TopicQueue topic) {
      return ids(topic.settings()) == 0 ? 0 : topic.recent().memoryBytes();
    }

    private int ids(TopicSettings settings) {
      Deduplication rule = remembersIds ? settings.deduplication() : Deduplication.OFF;
      return switch (rule) {
        case OFF -> 0;
        case BY_ID -> withId;
        case BY_CONTENT -> count;
      };
    }
  }
}
