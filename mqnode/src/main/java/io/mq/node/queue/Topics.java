package io.mq.node.queue;

import io.mq.node.queue.TopicQueue.Clock;
import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command.ChangeSettings;
import io.mq.node.queue.command.Command.CreateTopic;
import io.mq.node.queue.command.Command.DeleteTopic;
import io.mq.node.queue.command.Command.Get;
import io.mq.node.queue.command.Command.Lease;
import io.mq.node.queue.command.Command.Mark;
import io.mq.node.queue.command.Command.Purge;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.Command.ReceiptCommand;
import io.mq.node.queue.command.Command.Redrive;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageOption;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** All topics with their totals, and what commands do across topics: copies and moves. */
final class Topics {

  private static final SortedMap<Integer, Long> NO_DUPLICATES = Collections.emptySortedMap();

  private final Map<String, TopicQueue> topics = new LinkedHashMap<>();
  private final Subscribers subscribers = new Subscribers();
  private final DeletedTopics deleted = new DeletedTopics();

  // What holds for the command that is being applied.
  private long timeMillis;
  private int format;
  private ClusterIdentity identity;
  private Slice slice;

  private Set<String> filledTopics = Collections.emptySet();

  // Sums over all topics. Every change of a topic is between two calls of count().
  private long hash;
  private long messageCount;
  private long putCount;
  private long messageBytes;
  private long memoryBytes;
  private long idBytes;
  private long everLeased;

  /** Returns a topic, or null. */
  TopicQueue get(String name) {
    return topics.get(name);
  }

  /** Returns all topics in order of creation. */
  Collection<TopicQueue> all() {
    return topics.values();
  }

  /** Returns the topics from which {@code target} has dead letters, or will get them. */
  Stream<TopicQueue> originsOf(TopicQueue target) {
    return all().stream()
        .filter(topic ->
            target.messages().origins().containsKey(topic.name())
                || topic
                    .settings()
                    .deadLetters()
                    .filter(to -> to.topic().equals(target.name()))
                    .isPresent());
  }

  DeletedTopics deleted() {
    return deleted;
  }

  Collection<TopicQueue> subscribersOf(String source) {
    return subscribers.of(source);
  }

  /** Adds a topic after all others. */
  void add(TopicQueue topic) {
    if (topics.putIfAbsent(topic.name(), topic) != null) {
      throw new IllegalArgumentException("topic " + topic.name() + " occurs twice");
    }
    subscribers.add(topic);
    count(topic, 1);
  }

  /** Must be called before each command, with its log time. */
  void begin(long timeMillis, int format, ClusterIdentity identity) {
    this.timeMillis = timeMillis;
    this.format = format;
    this.identity = identity;
    slice = new Slice(format);
    filledTopics = Collections.emptySet();
  }

  /** Lets time pass for all topics. */
  Result pass() {
    slice.extend(Slice.MESSAGES_OF_TIMER - Slice.MESSAGES);
    for (TopicQueue topic : topics.values()) {
      update(topic, () -> {});
    }
    return slice.isCut() ? Result.Refused.BEHIND : new Result.TopicChanged();
  }

  /** See {@link ContentMarks#doubtOldMarks}. */
  void doubtOldMarks() {
    for (TopicQueue topic : topics.values()) {
      count(topic, -1);
      new ContentMarks(topic.messages()).doubtOldMarks();
      count(topic, 1);
    }
  }

  /** See {@link QueueState#filledTopics}. */
  Set<String> filled() {
    return filledTopics;
  }

  /** See {@link QueueState#topicsFilledBy}. */
  Map<String, Long> filledBy(Put put, Predicate<String> isWanted, int format) {
    Map<String, Long> filled = new LinkedHashMap<>();
    TopicQueue topic = topics.get(put.topic());
    if (topic != null) {
      PreparedPut prepared = new PreparedPut(put.messages(), format);
      withSubscribers(topic)
          .filter(each -> isWanted.test(each.name()))
          .forEach(each -> filled.put(each.name(), each.servableAfter(prepared)));
      filled.values().removeIf(count -> count == 0);
    }
    return filled;
  }

  long hash() {
    return hash;
  }

  long messageCount() {
    return messageCount;
  }

  long putCount() {
    return putCount;
  }

  long messageBytes() {
    return messageBytes;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  long idBytes() {
    return idBytes;
  }

  long everLeased() {
    return everLeased;
  }

  /**
   * Applies a command.
   *
   * @param remembersIds false if the deduplication ids of a put are only compared with earlier ones
   */
  Result apply(TopicCommand command, long index, boolean remembersIds) {
    TopicQueue topic = topics.get(command.topic());
    if (command instanceof CreateTopic(String name, TopicSettings settings)) {
      if (topic != null) {
        return new Result.Refused(Refusal.TOPIC_EXISTS);
      }
      if (deleted.isBlocked(name, timeMillis)) {
        return new Result.Refused(Refusal.TOO_SOON);
      }
      long firstId = deleted.firstId(name);
      TopicQueue created = new TopicQueue(name, index, settings, firstId, new Clock(timeMillis, 0));
      created.resume(firstId, 0);
      add(created);
      return new Result.TopicChanged();
    }
    if (topic == null) {
      return new Result.Refused(Refusal.TOPIC_UNKNOWN);
    }
    count(topic, -1);
    topic.pass(timeMillis, slice);
    if (command instanceof DeleteTopic(String name)) {
      topics.remove(name);
      boolean isFaithful = topic.settings().faithfulSeed() != 0;
      if (format >= Formats.MESSAGE_TIMES && (isFaithful || topic.nextId() > 1)) {
        deleted.add(name, topic.nextId(), isFaithful ? timeMillis + Faithful.WAIT_MILLIS : 0);
      }
      unsubscribe(topic);
      return new Result.TopicChanged();
    }
    Result result =
        slice.isCut() ? Result.Refused.BEHIND : change(topic, command, index, remembersIds);
    count(topic, 1);
    return result;
  }

  private Result change(TopicQueue topic, TopicCommand command, long index, boolean remembersIds) {
    return switch (command) {
      case CreateTopic _, DeleteTopic _ -> throw new IllegalStateException("handled by the caller");
      case Put(_, List<Message> messages) ->
          put(topic, new PreparedPut(messages, format), remembersIds, index);
      case Get get -> departures(topic).get(get);
      case Lease lease -> departures(topic).lease(lease, timeMillis, identity.tag());
      case Mark mark -> new ContentMarks(topic.messages()).mark(mark);
      case ReceiptCommand each -> new Receipts(topic, each, identity, format).settle(timeMillis);
      case ChangeSettings(_, TopicSettings expected, TopicSettings settings) -> {
        unsubscribe(topic);
        Result changed = topic.change(expected, settings, timeMillis, slice);
        subscribers.add(topic);
        yield changed;
      }
      case Purge _ -> topic.purge(timeMillis, format);
      case Redrive redrive -> redrive(topic, redrive);
    };
  }

  /**
   * Ends a subscription, before its topic is changed or deleted. Producers do not know the
   * subscribers, so the source goes on accepting the options that this one has honoured.
   */
  private void unsubscribe(TopicQueue subscriber) {
    subscribers.remove(subscriber);
    TopicQueue source = subscriber.source().map(topics::get).orElse(null);
    // Before 0.12.0, a topic could name itself as its source.
    if (source == null || source == subscriber || format < Formats.FORMER_SUBSCRIBERS) {
      return;
    }
    count(source, -1);
    for (MessageOption option : MessageOption.values()) {
      source.rememberOptions(option.isHonouredBy(subscriber.settings()) ? option.bit : 0);
    }
    count(source, 1);
  }

  /** Puts messages into a topic and all its subscribers, or into none of them. */
  private Result put(TopicQueue topic, PreparedPut put, boolean remembersIds, long index) {
    SortedMap<Integer, Long> duplicates = topic.duplicates(put, NO_DUPLICATES);
    Collection<TopicQueue> copies = subscribers.of(topic.name());
    // As many copies may expire as arrive.
    slice.extend((long) put.count() * copies.size());
    boolean isFull = topic.isFullFor(put, duplicates);
    boolean isTooLarge = topic.isTooSmallFor(put, NO_DUPLICATES);
    for (TopicQueue copy : copies) {
      update(copy, () -> {});
      isTooLarge = isTooLarge || copy.isTooSmallFor(put, duplicates);
      isFull =
          isFull || (copy.mayRefuse() && copy.isFullFor(put, copy.duplicates(put, duplicates)));
    }
    if ((isFull || isTooLarge) && !slice.isCut()) {
      return new Result.Refused(isFull ? Refusal.TOPIC_FULL : Refusal.TOO_LARGE);
    }
    topic.makeRoom(slice, format);
    for (TopicQueue copy : copies) {
      if (copy.settings().limits().dropsOldest()) {
        makeRoom(copy);
      }
    }
    if (slice.isCut()) {
      return Result.Refused.BEHIND;
    }
    for (TopicQueue copy : copies) {
      SortedMap<Integer, Long> inCopy = copy.duplicates(put, duplicates);
      update(copy, () -> copy.put(put, inCopy, remembersIds, index, timeMillis));
      filled(copy.name());
    }
    return topic.put(put, duplicates, remembersIds, index, timeMillis);
  }

  Stream<TopicQueue> withSubscribers(TopicQueue topic) {
    return Stream.concat(Stream.of(topic), subscribers.of(topic.name()).stream());
  }

  private Result redrive(TopicQueue source, Redrive redrive) {
    long movable = 0;
    for (Map.Entry<String, Long> origin : source.messages().origins().entrySet()) {
      TopicQueue target = topics.get(redrive.target().orElse(origin.getKey()));
      if (target != null && target != source) {
        movable += origin.getValue();
        makeRoom(target);
      }
    }
    return slice.isCut() ? Result.Refused.BEHIND : departures(source).redrive(redrive, movable);
  }

  /**
   * Does the overdue work of a topic that is about to get messages. Earlier formats do it as they
   * arrive.
   */
  private void makeRoom(TopicQueue target) {
    if (slice.isLimited) {
      update(target, () -> target.makeRoom(slice, format));
    }
  }

  private Departures departures(TopicQueue source) {
    Departures.Transfer transfer =
        (message, deadLetter, name) -> {
          TopicQueue target = topics.get(name);
          if (target == null
              || target == source
              || target.isTooSmallFor(message.body().size(), format)) {
            return false;
          }
          makeRoom(target);
          if (slice.isCut()) {
            return false;
          }
          update(target, () -> target.receive(source, message, deadLetter, timeMillis, format));
          filled(name);
          return true;
        };
    return new Departures(source, source.messages(), source.settings(), transfer, slice, format);
  }

  private void filled(String topic) {
    if (filledTopics.isEmpty()) {
      filledTopics = new LinkedHashSet<>();
    }
    filledTopics.add(topic);
  }

  /** Lets time pass for a topic that the command does not name, and changes it. */
  private void update(TopicQueue topic, Runnable change) {
    count(topic, -1);
    topic.pass(timeMillis, slice);
    change.run();
    count(topic, 1);
  }

  /** Adds a topic to the totals, or removes it if {@code sign} is -1. */
  private void count(TopicQueue topic, int sign) {
    hash += sign * topic.hash();
    messageCount += sign * topic.size();
    putCount += sign * topic.putCount();
    messageBytes += sign * topic.bytes();
    memoryBytes += sign * topic.memoryBytes();
    idBytes += sign * topic.recent().memoryBytes();
    everLeased += sign * topic.messages().everLeased();
  }

  /** See {@link QueueState#preview}. */
  Optional<Result> preview(
      TopicCommand command, long atMillis, int format, ClusterIdentity identity) {
    TopicQueue topic = topics.get(command.topic());
    if (command instanceof CreateTopic) {
      return topic == null ? Optional.empty() : refused(Refusal.TOPIC_EXISTS);
    }
    if (topic == null) {
      return refused(Refusal.TOPIC_UNKNOWN);
    }
    return switch (command) {
      case CreateTopic _ -> throw new IllegalStateException("handled above");
      case DeleteTopic _, ChangeSettings _, Mark _, Purge _, Redrive _ -> Optional.empty();
      case Put(_, List<Message> messages) ->
          staysFullFor(topic, messages, atMillis, format)
              ? refused(Refusal.TOPIC_FULL)
              : Optional.empty();
      case Lease lease when !topic.messages().leasedBy(lease, atMillis).isEmpty() ->
          Optional.empty();
      case Get _, Lease _ -> emptyAt(topic, command.accepts(), atMillis);
      case ReceiptCommand each -> new Receipts(topic, each, identity, format).preview(atMillis);
    };
  }

  private boolean staysFullFor(
      TopicQueue topic, List<Message> messages, long atMillis, int format) {
    Collection<TopicQueue> copies = subscribers.of(topic.name());
    if (!topic.mayRefuse()
        && (copies.isEmpty() || copies.stream().noneMatch(TopicQueue::mayRefuse))) {
      return false;
    }
    PreparedPut put = new PreparedPut(messages, format);
    SortedMap<Integer, Long> duplicates = topic.duplicates(put, NO_DUPLICATES);
    return topic.staysFullFor(put, duplicates, atMillis)
        || copies.stream()
            .filter(TopicQueue::mayRefuse)
            .anyMatch(copy -> copy.staysFullFor(put, copy.duplicates(put, duplicates), atMillis));
  }

  private static Optional<Result> emptyAt(TopicQueue topic, Content accepted, long atMillis) {
    // A binary message that has expired may be all that holds back the texts of its group.
    return topic.nextReadyMillis(accepted).orElse(Long.MAX_VALUE) <= atMillis
            || (accepted != Content.BINARY && topic.hasExpired(atMillis))
        ? Optional.empty()
        : refused(Refusal.QUEUE_EMPTY);
  }

  private static Optional<Result> refused(Refusal reason) {
    return Optional.of(new Result.Refused(reason));
  }
}
