package io.mq.node.server.sqs;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.TopicChanged;
import io.mq.node.queue.command.Result.TopicInfo;
import io.mq.node.queue.command.Result.Topics;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.DeadLetters;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.server.api.ReplicaClient;
import io.mq.node.server.http.ApiException;
import io.mq.shared.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Finds queues, and remembers them for a short time. Thread-safe. */
final class Queues {

  /** Limits how long a change through another API is not seen. */
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Known(Queue queue, long nanos) {}

  private final ReplicaClient replica;
  private final Map<String, Known> known = new ConcurrentHashMap<>();
  private final AtomicLong changes = new AtomicLong();
  private final AtomicLong forgottenNanos = new AtomicLong(System.nanoTime());

  Queues(ReplicaClient replica) {
    this.replica = replica;
  }

  /** Returns the queue that a request is for. */
  Queue find(Request request) throws SqsException, ApiException {
    return find(request.queueName()).orElseThrow(Queues::unknown);
  }

  /**
   * Like {@link #find(Request)}, but its settings may be a second old if they were changed through
   * another API. Saves the busiest operations a query.
   */
  Queue findKnown(Request request) throws SqsException, ApiException {
    String name = request.queueName();
    Optional<Queue> earlier = remembered(name);
    if (earlier.isPresent()) {
      return earlier.get();
    }
    forgetOld();
    long before = changes.get();
    Known current = new Known(adapt(find(request)), System.nanoTime());
    Optional<DeadLetters> deadLetters = current.queue().topic().settings().deadLetters();
    if (deadLetters.isPresent() && Queue.isFifo(deadLetters.get().topic())) {
      // After the first dead letter has arrived, that topic could not become ordered.
      find(deadLetters.get().topic()).ifPresent(this::adapt);
    }
    known.put(name, current);
    if (changes.get() != before || current.queue().cannotBeFifo()) {
      known.remove(name, current);
    }
    return current.queue();
  }

  /** Returns a queue that {@link #findKnown} has just found. Does not block. */
  Optional<Queue> remembered(String name) {
    return Optional.ofNullable(known.get(name))
        .filter(it -> System.nanoTime() - it.nanos() < MAX_AGE_NANOS)
        .map(Known::queue);
  }

  /** Gives a topic from another API the settings of a queue, before it is used as one. */
  Queue adapt(Queue queue) throws ApiException {
    TopicSettings needed = queue.neededSettings();
    if (needed.equals(queue.topic().settings())) {
      return queue;
    }
    try {
      change(new Command.ChangeSettings(queue.name(), queue.topic().settings(), needed));
    } catch (ApiException e) {
      throw e.code() == ErrorCode.TOPIC_NOT_EMPTY
          ? new ApiException(ErrorCode.BUSY, "a message arrived meanwhile")
          : e;
    }
    return queue.with(needed);
  }

  /** Executes a command that takes effect once, however often its request is repeated. */
  <R extends Result> R once(String requestId, Command.TopicCommand command, Class<R> type)
      throws ApiException {
    return ApiException.recover(
        ErrorCode.NOT_UPGRADED,
        () -> replica.execute(new Command.Once(requestId, command), type),
        () -> replica.execute(command, type));
  }

  void delete(Request request) throws SqsException, ApiException {
    try {
      once(request.id(), new Command.DeleteTopic(request.queueName()), TopicChanged.class);
    } finally {
      forgetAll();
    }
  }

  private void forgetAll() {
    changes.incrementAndGet();
    known.clear();
  }

  /** Drops what is too old to use, so that topics deleted through another API do not stay here. */
  private void forgetOld() {
    long now = System.nanoTime();
    long last = forgottenNanos.get();
    if (now - last >= MAX_AGE_NANOS && forgottenNanos.compareAndSet(last, now)) {
      known.values().removeIf(each -> now - each.nanos() >= MAX_AGE_NANOS);
    }
  }

  /** Creates or changes a queue. */
  void change(Command command) throws ApiException {
    try {
      replica.execute(command, TopicChanged.class);
    } finally {
      forgetAll();
    }
  }

  static SqsException unknown() {
    return new SqsException(SqsError.QUEUE_UNKNOWN, "The specified queue does not exist.");
  }

  /**
   * Returns a queue with its current settings. Its counts may be slightly old. What the leader has
   * applied is enough for that; only a missing queue may have been created elsewhere.
   */
  Optional<Queue> find(String name) throws ApiException {
    Query.ShowTopic show = new Query.ShowTopic(name);
    if (replica.status().raft().role() == RoleName.LEADER) {
      Optional<Queue> known = find(() -> replica.queryLocally(show, TopicInfo.class));
      if (known.isPresent()) {
        return known;
      }
    }
    return find(() -> replica.query(show, TopicInfo.class));
  }

  private static Optional<Queue> find(Supplier<TopicInfo> lookup) throws ApiException {
    return ApiException.recover(
        ErrorCode.TOPIC_UNKNOWN, () -> Optional.of(new Queue(lookup.get())), Optional::empty);
  }

  /** Returns all queues with names that SQS allows. */
  List<Queue> all() throws ApiException {
    return replica.query(new Query.ListTopics(), Topics.class).topics().stream()
        .filter(topic -> Queue.isName(topic.topic()))
        .map(Queue::new)
        .toList();
  }
}
