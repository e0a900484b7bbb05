package io.mq.node.queue;

import io.mq.node.queue.Command.Acknowledge;
import io.mq.node.queue.Command.ChangeFormat;
import io.mq.node.queue.Command.ChangeSettings;
import io.mq.node.queue.Command.CloseSession;
import io.mq.node.queue.Command.CreateTopic;
import io.mq.node.queue.Command.DeleteTopic;
import io.mq.node.queue.Command.Extend;
import io.mq.node.queue.Command.Get;
import io.mq.node.queue.Command.InSession;
import io.mq.node.queue.Command.Lease;
import io.mq.node.queue.Command.OpenSession;
import io.mq.node.queue.Command.Purge;
import io.mq.node.queue.Command.Put;
import io.mq.node.queue.Command.Redrive;
import io.mq.node.queue.Command.RemoveExpired;
import io.mq.node.queue.Command.Return;
import io.mq.node.queue.Command.TopicCommand;
import io.mq.node.queue.Query.FindDelivered;
import io.mq.node.queue.Query.ListTopics;
import io.mq.node.queue.Query.Peek;
import io.mq.node.queue.Query.ShowTopic;
import io.mq.node.queue.Result.Refusal;
import io.mq.node.queue.TopicQueue.Clock;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The replicated state machine: all topics and sessions. It holds no bodies of messages, only
 * {@link BodyRef references} to the log entries that do.
 *
 * <p>Not thread-safe. Not final, so that tests can plant bugs in subclasses.
 */
public class QueueState {

  /**
   * Supplies bytes in pieces of any size.
   *
   * @param <E> thrown if they cannot be read
   */
  @FunctionalInterface
  public interface Source<E extends Exception> {

    /** Returns the next piece, or empty at the end. */
    Optional<ByteBuffer> next() throws E;
  }

  /** The bytes of a state cannot be read. */
  public static class DamagedException extends Exception {
    private static final long serialVersionUID = 1;

    DamagedException(String message) {
      super(message);
    }
  }

  /** The state is intact, but has a newer format than this version of mq supports. */
  public static final class NewerFormatException extends DamagedException {
    private static final long serialVersionUID = 1;

    NewerFormatException(int format) {
      super("the queues have format " + format);
    }
  }

  private static final SortedMap<Integer, Long> NO_DUPLICATES = Collections.emptySortedMap();

  private final Map<String, TopicQueue> topics = new LinkedHashMap<>();
  private final Subscribers subscribers = new Subscribers();
  private final Sessions sessions = new Sessions();
  private int format = Formats.FIRST;
  private long timeMillis;
  private long topicsHash;
  private long messageCount;
  private long putCount;
  private long messageBytes;
  private long topicsMemoryBytes;
  private List<String> filledTopics = List.of();

  /**
   * Applies a command.
   *
   * @param index index of the log entry, also the id of the session that the command opens
   * @param entryTimeMillis log time of the entry; log time does not run backwards
   */
  public Result apply(Command command, long index, long entryTimeMillis) {
    timeMillis = Math.max(timeMillis, entryTimeMillis);
    sessions.expire(timeMillis);
    filledTopics = List.of();
    return switch (command) {
      case RemoveExpired _ -> {
        for (TopicQueue topic : topics.values()) {
          update(topic, () -> {});
        }
        yield new Result.TopicChanged();
      }
      case ChangeFormat(int newer) -> {
        format = Math.max(format, newer);
        yield new Result.TopicChanged();
      }
      case OpenSession(long idleMillis) -> {
        if (sessions.isFull(timeMillis)) {
          yield new Result.Refused(Refusal.SESSIONS_FULL);
        }
        sessions.open(index, idleMillis, timeMillis);
        yield new Result.SessionOpened(index);
      }
      case CloseSession(long session) -> {
        sessions.close(session);
        yield new Result.SessionClosed();
      }
      case InSession wrapped -> applyOnce(wrapped, index);
      case TopicCommand topicCommand -> applyToTopic(topicCommand, index);
    };
  }

  /**
   * Returns the answer of a command that would change nothing at a log time, so that it need not go
   * through the log (lesson 29); empty for all others.
   *
   * <p>In a session, a refusal by a topic does count as a change because it must be remembered:
   * otherwise an earlier attempt that is delayed in the network could take effect after the client
   * was told that the request failed. So does a repeated request, which extends the session.
   */
  public Optional<Result> preview(Command command, long entryTimeMillis) {
    long atMillis = Math.max(timeMillis, entryTimeMillis);
    return switch (command) {
      case RemoveExpired _ ->
          topics.values().stream().anyMatch(topic -> topic.hasExpired(atMillis))
              ? Optional.empty()
              : Optional.of(new Result.TopicChanged());
      case ChangeFormat _ -> Optional.empty();
      case OpenSession _ ->
          sessions.isFull(atMillis) ? refused(Refusal.SESSIONS_FULL) : Optional.empty();
      case CloseSession(long session) ->
          sessions.find(session, atMillis).isPresent()
              ? Optional.empty()
              : Optional.of(new Result.SessionClosed());
      case InSession in -> {
        Optional<Sessions.Session> session = sessions.find(in.session(), atMillis);
        if (session.isEmpty()) {
          yield refused(Refusal.SESSION_UNKNOWN);
        }
        yield session.get().isConfirmed(in.sequence())
            ? refused(Refusal.SEQUENCE_TOO_OLD)
            : Optional.empty();
      }
      case TopicCommand topicCommand -> previewTopic(topicCommand, atMillis);
    };
  }

  /**
   * Returns the log time at which a topic next has a message to take, if no command changes the
   * topic until then: 0 if one is ready now, empty if the topic has none.
   */
  public OptionalLong nextReadyMillis(String name) {
    TopicQueue topic = topics.get(name);
    return topic == null ? OptionalLong.empty() : topic.nextReadyMillis();
  }

  /** Returns an upper bound for the bytes of messages in the answer to {@code command}. */
  public long maxDeliveredBytes(Command command) {
    return switch (command) {
      case InSession in ->
          remembered(in)
              .map(Result::deliveredBytes)
              .orElseGet(() -> maxDeliveredBytes(in.command()));
      case Get(String name, int max) -> maxDeliveredBytes(name, max);
      case Lease(String name, int max, _, _) -> maxDeliveredBytes(name, max);
      case RemoveExpired _,
          ChangeFormat _,
          OpenSession _,
          CloseSession _,
          CreateTopic _,
          ChangeSettings _,
          DeleteTopic _,
          Put _,
          Acknowledge _,
          Return _,
          Extend _,
          Purge _,
          Redrive _ ->
          0;
    };
  }

  /**
   * Returns the topics where a put makes messages ready, unless it is refused, with the number of
   * {@link #servable} commands that it adds.
   */
  public Map<String, Long> topicsFilledBy(Put put) {
    Map<String, Long> filled = new LinkedHashMap<>();
    TopicQueue topic = topics.get(put.topic());
    if (topic != null) {
      Stream.concat(Stream.of(topic), subscribers.of(topic).stream())
          .forEach(each -> filled.put(each.name(), each.servableAfter(put.messages())));
      filled.values().removeIf(count -> count == 0);
    }
    return filled;
  }

  /** Returns how many commands like this one, for one message each, would receive one now. */
  public long servable(TopicCommand command, long atMillis) {
    TopicQueue topic = topics.get(command.topic());
    return topic == null ? 0 : topic.servable(command instanceof Lease, atMillis);
  }

  /**
   * Returns the topics that got messages by the last command, beside the one that it names: those
   * with a copy of a put, dead-letter topics, and targets of a redrive.
   */
  public List<String> filledTopics() {
    return filledTopics;
  }

  /** Returns true if a session remembers the answer to a command. */
  public boolean isRepeat(Command command) {
    return command instanceof InSession in && remembered(in).isPresent();
  }

  /** Answers a query as of a log time. */
  public Result query(Query query, long readTimeMillis) {
    long atMillis = Math.max(timeMillis, readTimeMillis);
    return switch (query) {
      case ListTopics _ ->
          new Result.Topics(topics.values().stream().map(t -> t.info(atMillis)).toList());
      case ShowTopic(String name) -> withTopic(name, topic -> topic.info(atMillis));
      case Peek(String name, int max) -> withTopic(name, topic -> topic.peek(max, atMillis));
      case FindDelivered(String name, long id) ->
          withTopic(name, topic -> new Result.Counted(topic.messages().hasDelivered(id) ? 1 : 0));
    };
  }

  /**
   * Returns a hash of the whole state, updated with each change. Replicas that have applied the
   * same entries must have the same hash.
   */
  public long stateHash() {
    return sessions.hash() + topicsHash + ownHash();
  }

  /** Computes {@link #stateHash} from all messages, for checks. */
  public long recomputeStateHash() {
    long sum = sessions.recomputeHash() + ownHash();
    for (TopicQueue topic : topics.values()) {
      sum += topic.recomputeHash();
    }
    return sum;
  }

  private long ownHash() {
    return Hashes.of(timeMillis) + format - Formats.FIRST;
  }

  /**
   * Returns the format of the cluster. What commands do may depend on it, but never on the version
   * of the node, so that all replicas do the same.
   */
  public int format() {
    return format;
  }

  /** Returns the number of messages in all topics, leased ones included. */
  public long messageCount() {
    return messageCount;
  }

  /** Returns the number of messages ever put into the existing topics. */
  public long putCount() {
    return putCount;
  }

  /** Returns the approximate heap size, which may differ between nodes. */
  public long memoryBytes() {
    return topicsMemoryBytes + sessions.memoryBytes();
  }

  /** Returns the approximate disk space that a snapshot and its log entries need. */
  public long diskBytes() {
    return messageBytes + memoryBytes();
  }

  /**
   * Takes an immutable snapshot of the whole state. The time needed grows with the number of topics
   * and sessions, and with a thousandth of the messages.
   */
  public FrozenState freeze() {
    return new FrozenState(
        format,
        timeMillis,
        stateHash(),
        topics.values().stream().map(TopicQueue::snapshot).toList(),
        sessions.snapshot());
  }

  /**
   * Reads what {@link FrozenState#writeTo} wrote and verifies its hash.
   *
   * @param newestFormat the newest format to accept
   * @throws DamagedException if the bytes are damaged or have a newer format
   * @throws E if the source fails
   */
  public static <E extends Exception> QueueState restore(Source<E> source, int newestFormat)
      throws E, DamagedException {
    return new StateCodec.Reader<>(source).read(newestFormat);
  }

  /** Sets the format of a state being restored. */
  void restoreFormat(int restored) {
    format = restored;
  }

  /** Sets the log time of a state being restored. */
  void restoreTime(long millis) {
    timeMillis = millis;
  }

  /** Adds a topic after all others to a state being restored. */
  void restore(String name, TopicQueue topic) {
    if (topics.putIfAbsent(name, topic) != null) {
      throw new IllegalArgumentException("topic " + name + " occurs twice");
    }
    subscribers.add(topic);
    count(topic, 1);
  }

  /** Adds a session to a state being restored. */
  void restore(Sessions.Snapshot session) {
    sessions.restore(session);
  }

  private long maxDeliveredBytes(String name, int max) {
    TopicQueue topic = topics.get(name);
    return topic == null ? 0 : topic.maxDeliveredBytes(max);
  }

  private Optional<Result> remembered(InSession in) {
    return sessions
        .find(in.session(), timeMillis)
        .flatMap(session -> session.answer(in.sequence()));
  }

  private Result applyOnce(InSession in, long index) {
    Optional<Sessions.Session> found = sessions.find(in.session(), timeMillis);
    if (found.isEmpty()) {
      return new Result.Refused(Refusal.SESSION_UNKNOWN);
    }
    Sessions.Session session = found.get();
    // Taken before this request confirms answers: a session that held much lets others go first.
    long heldBytes = session.answerBytes();
    sessions.use(session, in.confirmed(), timeMillis);
    Optional<Result> answer = session.answer(in.sequence());
    if (answer.isPresent()) {
      return answer.get();
    }
    if (session.isConfirmed(in.sequence())) {
      return new Result.Refused(Refusal.SEQUENCE_TOO_OLD);
    }
    // Puts have small answers and are bounded by the limit on the queues' memory.
    if (!in.addsContent() && !sessions.hasRoom(heldBytes, in.maxAnswerBytes())) {
      return new Result.Refused(Refusal.SESSIONS_FULL);
    }
    Result result = applyToTopic(in.command(), index);
    if (!in.waits() || !result.equals(new Result.Refused(Refusal.QUEUE_EMPTY))) {
      sessions.remember(session, in.sequence(), result);
    }
    return result;
  }

  private Result applyToTopic(TopicCommand command, long index) {
    TopicQueue topic = topics.get(command.topic());
    if (command instanceof CreateTopic(String name, TopicSettings settings)) {
      if (topic != null) {
        return new Result.Refused(Refusal.TOPIC_EXISTS);
      }
      TopicQueue created = new TopicQueue(name, index, settings, 1, new Clock(timeMillis, 0));
      topics.put(name, created);
      subscribers.add(created);
      count(created, 1);
      return new Result.TopicChanged();
    }
    if (topic == null) {
      return new Result.Refused(Refusal.TOPIC_UNKNOWN);
    }
    count(topic, -1);
    topic.pass(timeMillis);
    if (command instanceof DeleteTopic(String name)) {
      topics.remove(name);
      subscribers.remove(topic);
      return new Result.TopicChanged();
    }
    Result result = change(topic, command, index);
    count(topic, 1);
    return result;
  }

  private Result change(TopicQueue topic, TopicCommand command, long index) {
    return switch (command) {
      case CreateTopic _, DeleteTopic _ -> throw new IllegalStateException("handled by the caller");
      case Put(_, List<Message> messages) -> put(topic, messages, index);
      case Get(_, int max) -> topic.get(max, transferFrom(topic));
      case Lease lease -> topic.lease(lease, timeMillis, format, transferFrom(topic));
      case Acknowledge(_, List<Receipt> receipts) -> topic.acknowledge(receipts);
      case Return(_, List<Receipt> receipts) -> topic.giveBack(receipts, format);
      case Extend(_, List<Receipt> receipts, long leaseMillis) ->
          topic.extend(receipts, timeMillis, leaseMillis, format);
      case ChangeSettings(_, TopicSettings expected, TopicSettings settings) -> {
        subscribers.remove(topic);
        Result changed = topic.change(expected, settings, timeMillis);
        subscribers.add(topic);
        yield changed;
      }
      case Purge _ -> topic.purge(format);
      case Redrive(_, Optional<String> target, int max) ->
          topic.redrive(target, max, transferFrom(topic));
    };
  }

  /** Puts messages into a topic and all its subscribers, or into none of them. */
  private Result put(TopicQueue topic, List<Message> messages, long index) {
    SortedMap<Integer, Long> duplicates = topic.duplicates(messages, NO_DUPLICATES);
    List<TopicQueue> copies = subscribers.of(topic);
    copies.forEach(copy -> update(copy, () -> {}));
    if (topic.isFullFor(messages, duplicates)
        || copies.stream()
            .anyMatch(copy -> copy.isFullFor(messages, copy.duplicates(messages, duplicates)))) {
      return new Result.Refused(Refusal.TOPIC_FULL);
    }
    for (TopicQueue copy : copies) {
      update(
          copy, () -> copy.put(messages, copy.duplicates(messages, duplicates), index, timeMillis));
      filled(copy.name());
    }
    return topic.put(messages, duplicates, index, timeMillis);
  }

  private TopicQueue.Transfer transferFrom(TopicQueue source) {
    return (message, deadLetter, name) -> {
      TopicQueue target = topics.get(name);
      if (target == null || target == source) {
        return false;
      }
      update(target, () -> target.receive(message, deadLetter));
      filled(name);
      return true;
    };
  }

  private void filled(String topic) {
    if (!filledTopics.contains(topic)) {
      filledTopics = Stream.concat(filledTopics.stream(), Stream.of(topic)).toList();
    }
  }

  /** Lets time pass for a topic that the command does not name, and changes it. */
  private void update(TopicQueue topic, Runnable change) {
    count(topic, -1);
    topic.pass(timeMillis);
    change.run();
    count(topic, 1);
  }

  /** Adds a topic to the totals, or removes it if {@code sign} is -1. */
  private void count(TopicQueue topic, int sign) {
    topicsHash += sign * topic.hash();
    messageCount += sign * topic.size();
    putCount += sign * topic.putCount();
    messageBytes += sign * topic.bytes();
    topicsMemoryBytes += sign * topic.memoryBytes();
  }

  private Optional<Result> previewTopic(TopicCommand command, long atMillis) {
    TopicQueue topic = topics.get(command.topic());
    if (command instanceof CreateTopic) {
      return topic == null ? Optional.empty() : refused(Refusal.TOPIC_EXISTS);
    }
    if (topic == null) {
      return refused(Refusal.TOPIC_UNKNOWN);
    }
    return switch (command) {
      case CreateTopic _ -> throw new IllegalStateException("handled above");
      case DeleteTopic _, ChangeSettings _, Purge _, Redrive _ -> Optional.empty();
      case Put(_, List<Message> messages) ->
          staysFullFor(topic, messages, atMillis) ? refused(Refusal.TOPIC_FULL) : Optional.empty();
      case Lease lease when !topic.messages().leasedBy(lease, atMillis).isEmpty() ->
          Optional.empty();
      case Get _, Lease _ -> emptyAt(topic, atMillis);
      case Acknowledge(_, List<Receipt> receipts) ->
          stale(topic.nothingToAcknowledge(receipts, atMillis), receipts);
      case Return(_, List<Receipt> receipts) ->
          stale(topic.allStale(receipts, atMillis, format), receipts);
      case Extend(_, List<Receipt> receipts, _) ->
          stale(topic.allStale(receipts, atMillis, format), receipts);
    };
  }

  private boolean staysFullFor(TopicQueue topic, List<Message> messages, long atMillis) {
    SortedMap<Integer, Long> duplicates = topic.duplicates(messages, NO_DUPLICATES);
    return topic.staysFullFor(messages, duplicates, atMillis)
        || subscribers.of(topic).stream()
            .anyMatch(
                copy ->
                    copy.staysFullFor(messages, copy.duplicates(messages, duplicates), atMillis));
  }

  private static Optional<Result> emptyAt(TopicQueue topic, long atMillis) {
    return topic.nextReadyMillis().orElse(Long.MAX_VALUE) <= atMillis
        ? Optional.empty()
        : refused(Refusal.QUEUE_EMPTY);
  }

  private static Optional<Result> stale(boolean areStale, List<Receipt> receipts) {
    return areStale
        ? Optional.of(new Result.ReceiptsChecked(List.of(), receipts))
        : Optional.empty();
  }

  private Result withTopic(String name, Function<TopicQueue, Result> action) {
    TopicQueue topic = topics.get(name);
    return topic == null ? new Result.Refused(Refusal.TOPIC_UNKNOWN) : action.apply(topic);
  }

  private static Optional<Result> refused(Refusal reason) {
    return Optional.of(new Result.Refused(reason));
  }
}
