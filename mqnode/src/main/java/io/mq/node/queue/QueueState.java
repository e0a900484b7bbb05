package io.mq.node.queue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.ChangeFormat;
import io.mq.node.queue.command.Command.ChangeSettings;
import io.mq.node.queue.command.Command.CloseSession;
import io.mq.node.queue.command.Command.Extend;
import io.mq.node.queue.command.Command.Get;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Command.Lease;
import io.mq.node.queue.command.Command.OpenSession;
import io.mq.node.queue.command.Command.Purge;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.Command.RemoveExpired;
import io.mq.node.queue.command.Command.RetriablePut;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Hashes;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageOption;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Query.FindDelivered;
import io.mq.node.queue.command.Query.ListTopics;
import io.mq.node.queue.command.Query.Peek;
import io.mq.node.queue.command.Query.ShowTopic;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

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

  /** How many sessions can be open. */
  public static final int MAX_SESSIONS = Sessions.MAX_SESSIONS;

  /** The bytes of a state cannot be read. */
  public static class DamagedException extends Exception {

    DamagedException(String message) {
      super(message);
    }
  }

  /** The state is intact, but has a newer format than this version of mq supports. */
  public static final class NewerFormatException extends DamagedException {

    NewerFormatException(int format) {
      super("the queues have format " + format);
    }
  }

  // Those who restore a state fill these three, and then call restored().
  final Topics topics = new Topics();
  final Sessions sessions = new Sessions();
  final RecentIds retriablePuts = new RecentIds();

  private final Growth growth = new Growth(topics);
  private int format = Formats.FIRST;
  private ClusterIdentity identity = ClusterIdentity.NONE;
  private long timeMillis;

  /**
   * Applies a command.
   *
   * @param index index of the log entry, which gives a session that the command opens its id
   * @param entryTimeMillis log time of the entry; log time does not run backwards
   */
  public Result apply(Command command, long index, long entryTimeMillis) {
    timeMillis = Math.max(timeMillis, entryTimeMillis);
    sessions.expire(timeMillis);
    retriablePuts.expire(timeMillis);
    topics.begin(timeMillis, format, identity);
    return switch (command) {
      case RemoveExpired _ -> topics.pass();
      case ChangeFormat(int newer, ClusterIdentity offered) -> {
        if (format < Formats.CONTENT_MARKS && newer >= Formats.CONTENT_MARKS) {
          topics.doubtOldMarks();
        }
        format = Math.max(format, newer);
        identity = identity.equals(ClusterIdentity.NONE) ? offered : identity;
        yield new Result.TopicChanged();
      }
      case OpenSession(long idleMillis) -> {
        if (sessions.isFull(timeMillis)) {
          yield new Result.Refused(Refusal.SESSIONS_FULL);
        }
        sessions.open(identity.session(index), idleMillis, timeMillis);
        yield new Result.SessionOpened(identity.session(index));
      }
      case CloseSession(long session) -> {
        sessions.close(session);
        yield new Result.SessionClosed();
      }
      case InSession wrapped -> applyOnce(wrapped, index);
      case RetriablePut retriable -> putOnce(retriable, index);
      case Command.Once once -> applyOnce(once, index);
      case TopicCommand topicCommand -> topics.apply(topicCommand, index, true);
    };
  }

  /**
   * Returns the answer of a command that would change nothing at a log time, so that it need not go
   * through the log (lesson 29); empty for all others.
   *
   * <p>In a session, a refusal by a topic does count as a change because it must be remembered:
   * otherwise an earlier attempt that is delayed in the network could take effect after the client
   * was told that the request failed. So does a repeated request, which extends the session. And a
   * refusal that is not remembered still confirms earlier answers.
   */
  public Optional<Result> preview(Command command, long entryTimeMillis) {
    long atMillis = Math.max(timeMillis, entryTimeMillis);
    return switch (command) {
      case RemoveExpired _ ->
          retriablePuts.hasExpired(atMillis)
                  || sessions.hasExpiredMessages(atMillis)
                  || topics.all().stream().anyMatch(topic -> topic.hasExpired(atMillis))
              ? Optional.empty()
              : Optional.of(new Result.TopicChanged());
      case ChangeFormat _, RetriablePut _, Command.Once _ -> Optional.empty();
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
      case TopicCommand topicCommand -> topics.preview(topicCommand, atMillis, format, identity);
    };
  }

  /**
   * Returns the log time at which a topic next has a message to take, if no command changes the
   * topic until then: 0 if one is ready now, empty if the topic has none.
   */
  public OptionalLong nextReadyMillis(String name) {
    TopicQueue topic = topics.get(name);
    return topic == null ? OptionalLong.empty() : topic.nextReadyMillis(Content.BINARY);
  }

  /** Returns true if a topic has messages to deliver, but a get or lease passes over them all. */
  public boolean passesOverAll(TopicCommand command) {
    TopicQueue topic = topics.get(command.topic());
    return topic != null
        && topic.messages().first() != null
        && !topic.messages().offers(command.accepts());
  }

  /** Returns the messages to list in the next {@link Command.Mark} of a topic. */
  public List<Result.Reference> dueForMarks(String name) {
    TopicQueue topic = topics.get(name);
    return topic == null || format < Formats.CONTENT_MARKS
        ? List.of()
        : new ContentMarks(topic.messages()).due();
  }

  /** Returns an upper bound for the bytes of messages in the answer to {@code command}. */
  public long maxDeliveredBytes(Command command) {
    if (command instanceof InSession in) {
      return remembered(in)
          .map(Result::deliveredBytes)
          .orElseGet(() -> maxDeliveredBytes(in.command()));
    }
    if (command instanceof Get(String name, int max, _)) {
      return maxDeliveredBytes(name, max, Delivery.MAX_BYTES);
    }
    return command instanceof Lease lease
        ? maxDeliveredBytes(lease.topic(), lease.max(), Delivery.maxBytes(lease))
        : 0;
  }

  /**
   * Returns an upper bound for what a command adds to {@link #memoryBytes}, apart from the origins
   * of dead letters in a remembered answer.
   *
   * @param pending returns the settings that earlier commands, which are not applied yet, give to a
   *     topic or to topics with it as their source
   */
  public long maxGrowthBytes(Command command, Function<String, Collection<TopicSettings>> pending) {
    return growth.of(command, pending);
  }

  /** Returns the heap size of the ids of the topic that has most, of those that a put adds to. */
  public long heldIdBytes(Put put) {
    return growth.heldIdBytes(put);
  }

  /**
   * Returns the topics where a put makes messages ready, unless it is refused, with the number of
   * {@link #servable} commands that it adds.
   *
   * @param isWanted selects the topics to look at
   */
  public Map<String, Long> topicsFilledBy(Put put, Predicate<String> isWanted) {
    return topics.filledBy(put, isWanted, format);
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
  public Set<String> filledTopics() {
    return topics.filled();
  }

  /** Returns true if a session remembers the answer to a command. */
  public boolean isRepeat(Command command) {
    return command instanceof InSession in && remembered(in).isPresent();
  }

  /**
   * Returns the answer to the request that a command {@linkplain InSession#after follows}; empty if
   * that has none yet. A request that the client has confirmed counts as done.
   */
  public Optional<Result> answerBefore(InSession in, long atMillis) {
    Optional<Sessions.Session> session =
        sessions.find(in.session(), Math.max(timeMillis, atMillis));
    if (session.isEmpty()) {
      return refused(Refusal.SESSION_UNKNOWN);
    }
    return in.after() <= in.confirmed() || session.get().isConfirmed(in.after())
        ? Optional.of(new Result.TopicChanged())
        : session.get().answer(in.after());
  }

  /** Answers a query as of a log time. */
  public Result query(Query query, long readTimeMillis) {
    long atMillis = Math.max(timeMillis, readTimeMillis);
    return switch (query) {
      case ListTopics _ ->
          new Result.Topics(topics.all().stream().map(t -> t.info(atMillis)).toList());
      case Query.ListOrigins(String name) ->
          withTopic(
              name,
              target ->
                  new Result.Topics(topics.originsOf(target).map(t -> t.info(atMillis)).toList()));
      case Query.ListReceivers(String name) ->
          new Result.Topics(
              Optional.ofNullable(topics.get(name)).stream()
                  .flatMap(topics::withSubscribers)
                  .map(t -> t.info(atMillis))
                  .toList());
      case Query.FindAnswered(long id, long sequence) ->
          new Result.Counted(
              sessions.find(id, atMillis).stream()
                  .filter(it -> it.isConfirmed(sequence) || it.answer(sequence).isPresent())
                  .count());
      case Query.FindFormerSubscriber(String name, MessageOption option) ->
          new Result.Counted(
              topics.get(name) != null && topics.get(name).remembers(option) ? 1 : 0);
      case Query.ShowTime _ -> new Result.Counted(atMillis);
      case ShowTopic(String name) -> withTopic(name, topic -> topic.info(atMillis));
      case Peek peek -> withTopic(peek.topic(), topic -> topic.peek(peek, atMillis));
      case Query.Oldest(String name) -> withTopic(name, QueueState::oldest);
      case FindDelivered(String name, long id) ->
          withTopic(name, topic -> new Result.Counted(topic.messages().hasDelivered(id) ? 1 : 0));
    };
  }

  private static Result oldest(TopicQueue topic) {
    Delivery delivery = new Delivery(1);
    topic.messages().oldest().ifPresent(message -> delivery.add(message, message.attempts()));
    return delivery.result();
  }

  /** Returns up to {@code max} of the wanted topics: those with the most messages. */
  public List<TopicDepth> deepest(int max, Predicate<String> isWanted, long readTimeMillis) {
    List<TopicQueue> wanted = topics.all().stream().filter(t -> isWanted.test(t.name())).toList();
    return TopicDepth.ofDeepest(wanted, max, Math.max(timeMillis, readTimeMillis));
  }

  /** Returns the number of wanted topics. */
  public long topicCount(Predicate<String> isWanted) {
    return topics.all().stream().map(TopicQueue::name).filter(isWanted).count();
  }

  /**
   * Returns a hash of the whole state, updated with each change. Replicas that have applied the
   * same entries must have the same hash.
   */
  public long stateHash() {
    return sessions.hash() + retriablePuts.hash() + topics.hash() + ownHash();
  }

  /** Computes {@link #stateHash} from all messages, for checks. */
  public long recomputeStateHash() {
    long sum = sessions.recomputeHash() + retriablePuts.recomputeHash() + ownHash();
    for (TopicQueue topic : topics.all()) {
      sum += topic.recomputeHash();
    }
    return sum;
  }

  private long ownHash() {
    return Hashes.of(timeMillis) + topics.deleted().hash() + identity.id() + format - Formats.FIRST;
  }

  /**
   * Returns the format of the cluster. What commands do may depend on it, but never on the version
   * of the node, so that all replicas do the same.
   */
  public int format() {
    return format;
  }

  /** Returns the identity of the cluster, which never changes once it has one. */
  public ClusterIdentity identity() {
    return identity;
  }

  /** Returns the number of messages in all topics, leased ones included. */
  public long messageCount() {
    return topics.messageCount();
  }

  /** Returns the number of messages ever put into the existing topics. */
  public long putCount() {
    return topics.putCount();
  }

  /**
   * Returns an upper bound for the heap size, which may differ between nodes. It leaves out the
   * table of {@link RetriablePut retriable puts}, which has a limit of its own.
   */
  public long memoryBytes() {
    return topics.memoryBytes() + sessions.memoryBytes();
  }

  /** Returns the parts of the heap size that have limits or reserves of their own. */
  public MemoryUse memoryUse() {
    return new MemoryUse(
        topics.idBytes(),
        topics.everLeased() * HeapSizes.lease(""),
        sessions.emptyBytes(),
        sessions.memoryBytes() - sessions.emptyBytes(),
        sessions.answerBytes(),
        retriablePuts.memoryBytes());
  }

  /** Returns the approximate disk space that a snapshot and its log entries need. */
  public long diskBytes() {
    return topics.messageBytes() + memoryBytes() + retriablePuts.memoryBytes();
  }

  /**
   * Returns the disk space of the messages that a snapshot must keep, with their {@linkplain
   * BodyRef#OVERHEAD_BYTES overhead}. Copies in several topics count several times.
   */
  public long keptBytes() {
    return topics.messageBytes() + messageCount() * BodyRef.OVERHEAD_BYTES + sessions.keptBytes();
  }

  /**
   * Takes an immutable snapshot of the whole state. The time needed grows with the number of
   * topics, groups and sessions, and with a thousandth of the messages.
   */
  public FrozenState freeze() {
    return new FrozenState(
        format,
        identity,
        timeMillis,
        stateHash(),
        topics.all().stream().map(TopicQueue::snapshot).toList(),
        sessions.snapshot(),
        retriablePuts.snapshot(),
        topics.deleted().snapshot());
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
    return new StateReader<>(source).read(newestFormat);
  }

  /** Completes a state that is being restored. */
  void restored(int format, ClusterIdentity identity, long timeMillis) {
    this.format = format;
    this.identity = identity;
    this.timeMillis = timeMillis;
  }

  private long maxDeliveredBytes(String name, int max, int maxBytes) {
    TopicQueue topic = topics.get(name);
    return topic == null ? 0 : topic.maxDeliveredBytes(max, maxBytes);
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
    long request = format >= Formats.MESSAGE_TIMES ? Hashes.of(in.command()) : Sessions.ANY_REQUEST;
    if (answer.isPresent()) {
      return session.isOf(in.sequence(), request) || changesNothing(in.command())
          ? answer.get()
          : new Result.Refused(Refusal.SEQUENCE_REUSED);
    }
    if (session.isConfirmed(in.sequence())) {
      return new Result.Refused(Refusal.SEQUENCE_TOO_OLD);
    }
    // Puts have small answers and are bounded by the limit on the queues' memory.
    if (!in.addsContent() && !sessions.hasRoom(heldBytes, in.maxAnswerBytes())) {
      return new Result.Refused(Refusal.SESSIONS_FULL);
    }
    Result result = withoutTimes(topics.apply(in.command(), index, true));
    if (isFinal(in, result)) {
      sessions.remember(session, new Sessions.Remembered(in.sequence(), request, result));
    }
    return result;
  }

  /**
   * The retry of a change is based on the settings of its own time, so it differs from the first
   * attempt if someone has changed another setting in between. It then asks for nothing new.
   */
  private static boolean changesNothing(TopicCommand command) {
    return command instanceof ChangeSettings change && change.settings().equals(change.expected());
  }

  private Result applyOnce(Command.Once once, long index) {
    OptionalLong earlier = retriablePuts.find(once.requestKey());
    if (earlier.isPresent()) {
      return switch (once.command()) {
        case Purge _ -> new Result.Counted(earlier.getAsLong());
        case Extend extend -> new Result.ReceiptsChecked(extend.receipts(), List.of());
        case TopicCommand _ -> new Result.TopicChanged();
      };
    }
    Result result = topics.apply(once.command(), index, true);
    boolean failed =
        result instanceof Result.Refused
            || (result instanceof Result.ReceiptsChecked checked && !checked.stale().isEmpty());
    if (!failed) {
      remember(
          once.requestKey(),
          result instanceof Result.Counted(long count) ? count : 0,
          once.maxBytes());
    }
    return result;
  }

  private void remember(Fingerprint request, long answer, long maxBytes) {
    retriablePuts.add(request, answer, timeMillis);
    retriablePuts.limitTo((maxBytes - RecentIds.BASE_BYTES) / RecentIds.ID_BYTES);
  }

  /** No API with sessions shows the times of messages, so their answers do not store them. */
  private static Result withoutTimes(Result result) {
    return result instanceof Result.References(List<Result.Reference> messages)
        ? new Result.References(
            messages.stream()
                .map(each ->
                    new Result.Reference(
                        each.receipt(),
                        each.body(),
                        each.deadLetter(),
                        MessageTimes.NONE,
                        each.ahead()))
                .toList())
        : result;
  }

  /** Returns false if the same request will come again, and may then take effect. */
  private boolean isFinal(InSession in, Result result) {
    if (!(result instanceof Result.Refused(Refusal reason))) {
      return true;
    }
    return !(in.waits() && reason == Refusal.QUEUE_EMPTY)
        && !(reason.isTransient() && format >= Formats.STRONG_HASHES);
  }

  private Result putOnce(RetriablePut retriable, long index) {
    List<Message> messages = retriable.put().messages();
    TopicQueue topic = topics.get(retriable.put().topic());
    if (topic == null) {
      return new Result.Refused(Refusal.TOPIC_UNKNOWN);
    }
    StringBuilder ids = new StringBuilder().append(topic.createdIndex());
    for (Message message : messages) {
      String id = message.deduplicationId().orElse("");
      ids.append(' ').append(id.length()).append(' ').append(id);
    }
    Fingerprint request = Fingerprint.of(ids.toString(), format);
    OptionalLong earlier = retriablePuts.find(request);
    if (earlier.isPresent()) {
      return new Result.Appended(earlier.getAsLong(), messages.size());
    }
    Result result = topics.apply(retriable.put(), index, false);
    // With duplicates, an attempt from before the upgrade was an ordinary put: the topic has its
    // ids.
    if (result instanceof Result.Appended appended && appended.duplicates().isEmpty()) {
      remember(request, appended.firstMessageId(), retriable.maxBytes());
    }
    return result;
  }

  private Result withTopic(String name, Function<TopicQueue, Result> action) {
    TopicQueue topic = topics.get(name);
    return topic == null ? new Result.Refused(Refusal.TOPIC_UNKNOWN) : action.apply(topic);
  }

  private static Optional<Result> refused(Refusal reason) {
    return Optional.of(new Result.Refused(reason));
  }
}
