package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Requests that wait for messages of empty topics. Each topic serves them in order of arrival, and
 * no more at once than it has messages.
 *
 * <p>A request is proposed right behind the put that it waits for, so that one commit serves both.
 *
 * <p>A request being served may still find the topic empty, because another client was faster. It
 * then returns to its place in the line.
 */
final class WaitingRequests {

  private static final Result EMPTY = new Result.Refused(Refusal.QUEUE_EMPTY);

  /** How many requests to check for disconnected clients when another one finds no room. */
  private static final int CHECKED_AT_ONCE = 8;

  /**
   * How many requests of a topic are served at once. One put can wake thousands, and a leader that
   * proposed and answered them all in one turn would send no heartbeat for longer than its
   * followers wait.
   */
  static final int MAX_SERVED = 128;

  /** Runs a command. */
  interface Executor {

    /** Runs a command, if {@code memory} has room for its answer. */
    void execute(Command command, AnswerMemory memory, Consumer<Answer> client);
  }

  /** A request to take or lease messages. */
  static final class Request {
    private final Command command;
    private final long deadlineTick;
    private final AnswerMemory memory;
    private final BooleanSupplier isCancelled;
    private final Consumer<Answer> client;
    private long arrival;
    private long reservedBytes;
    private boolean isInLine;
    private boolean isCutShort;

    /**
     * Creates a request.
     *
     * @param isCancelled returns true once the client has disconnected
     */
    Request(
        Command command,
        long deadlineTick,
        AnswerMemory memory,
        BooleanSupplier isCancelled,
        Consumer<Answer> client) {
      this.command = command;
      this.deadlineTick = deadlineTick;
      this.memory = memory;
      this.isCancelled = isCancelled;
      this.client = client;
    }

    Consumer<Answer> client() {
      return client;
    }

    private TopicCommand topicCommand() {
      return (TopicCommand) command.bare();
    }

    private Optional<Command.Ahead> ahead() {
      return topicCommand() instanceof Command.Lease lease ? lease.ahead() : Optional.empty();
    }

    private int max() {
      return switch (topicCommand()) {
        case Command.Get get -> get.max();
        case Command.Lease lease -> lease.max();
        default -> 1;
      };
    }

    /**
     * Returns the memory for one attempt. A request may be served several times, so an attempt
     * reserves only what earlier ones have not.
     *
     * @param expectedBytes of messages that the queues do not have yet
     */
    private AnswerMemory attempt(long expectedBytes) {
      return new AnswerMemory() {
        @Override
        public boolean reserve(long bytes) {
          return reserveInTotal(expectedBytes + bytes);
        }

        @Override
        public void release(long bytes) {
          Request.this.release(bytes);
        }
      };
    }

    private boolean reserveInTotal(long bytes) {
      if (bytes > reservedBytes) {
        if (!memory.reserve(bytes - reservedBytes)) {
          return false;
        }
        reservedBytes = bytes;
      }
      return true;
    }

    private void release(long bytes) {
      memory.release(bytes);
      reservedBytes -= bytes;
    }
  }

  /** The requests for one topic. */
  private static final class Line {
    private final TreeSet<Request> requests =
        new TreeSet<>(Comparator.comparingLong(request -> request.arrival));

    /** Number of requests being served. */
    private int served;

    /** Number of messages that requests being served may take. */
    private long claimed;

    /** Number of messages in proposed puts that the topic can probably deliver. */
    private long expected;

    /** Size of the largest of them, or of a larger one before. */
    private int expectedSize;

    /** Its entry in {@link #timers}, or null. */
    private Timer timer;
  }

  /** The log time at which a topic may have messages without a new command. */
  private record Timer(long millis, String topic) {}

  /** Identifies a request in a session, however often it is sent. */
  private record Key(long session, long sequence) {}

  private final int maxWaiting;
  private final Executor executor;
  private final Executor proposer;
  private final Map<String, Line> lines = new LinkedHashMap<>();
  private final Map<Key, Request> inSessions = new HashMap<>();
  private final TreeSet<Request> byDeadline =
      new TreeSet<>(
          Comparator.<Request>comparingLong(request -> request.deadlineTick)
              .thenComparingLong(request -> request.arrival));

  /** Topics whose next request may find messages. */
  private final Set<String> changed = new LinkedHashSet<>();

  /** Requests whose session may have the answer already, or may have ended. */
  private final List<Request> unchecked = new ArrayList<>();

  private Optional<Request> lastChecked = Optional.empty();
  private long arrivals;

  private final TreeSet<Timer> timers =
      new TreeSet<>(Comparator.comparingLong(Timer::millis).thenComparing(Timer::topic));

  /**
   * Creates an empty line for every topic.
   *
   * @param executor runs commands whose answer is final, even if it is that the topic is empty
   * @param proposer proposes commands that will probably receive messages
   */
  WaitingRequests(int maxWaiting, Executor executor, Executor proposer) {
    this.maxWaiting = maxWaiting;
    this.executor = executor;
    this.proposer = proposer;
  }

  int size() {
    return byDeadline.size();
  }

  /** Adds a request. The next {@link #serve} serves it if there are messages. */
  void add(Request request) {
    int checks = Math.min(CHECKED_AT_ONCE, size());
    for (int i = 0; i < checks && size() >= maxWaiting; i++) {
      checkNext();
    }
    if (size() >= maxWaiting) {
      request.client.accept(Answer.failed(ErrorCode.BUSY));
      return;
    }
    request.arrival = arrivals++;
    Request earlier = key(request.command).map(inSessions::get).orElse(null);
    if (earlier != null) {
      // The client has given up the earlier attempt. The new one takes its place.
      end(earlier);
      earlier.client.accept(Answer.failed(ErrorCode.OUTCOME_UNKNOWN));
      request.arrival = earlier.arrival;
    }
    lineUp(request);
    if (request.command instanceof InSession) {
      unchecked.add(request);
    }
  }

  /** Ends the wait of the next request if its client has disconnected. Checks all in turn. */
  private void checkNext() {
    Request next = lastChecked.map(byDeadline::higher).orElseGet(byDeadline::first);
    lastChecked = Optional.of(next);
    if (next.isCancelled.getAsBoolean()) {
      end(next);
    }
  }

  /**
   * Notes that a command is about to be proposed. If it puts messages, the next {@link #serve}
   * proposes the requests that wait for them.
   *
   * @return the client to answer
   */
  Consumer<Answer> proposed(Command command, QueueState queues, Consumer<Answer> client) {
    if (lines.isEmpty() || !(command.bare() instanceof Command.Put put)) {
      return client;
    }
    int size = put.messages().stream().mapToInt(Message::size).max().orElse(0);
    Map<Line, Long> filled = new LinkedHashMap<>();
    queues
        .topicsFilledBy(put, lines::containsKey)
        .forEach((topic, count) -> {
          Line line = lines.get(topic);
          line.expected += count;
          line.expectedSize = Math.max(line.expectedSize, size);
          filled.put(line, count);
          changed.add(topic);
        });
    return filled.isEmpty()
        ? client
        : answer -> {
          filled.forEach((line, count) -> line.expected -= count);
          client.accept(answer);
        };
  }

  /**
   * Notes that a command was applied, which may have made messages ready.
   *
   * @param filledTopics see {@link QueueState#filledTopics}
   */
  void applied(Command command, Set<String> filledTopics) {
    if (!lines.isEmpty()) {
      command.affectedTopic().filter(lines::containsKey).ifPresent(changed::add);
      filledTopics.stream().filter(lines::containsKey).forEach(changed::add);
      key(command).map(inSessions::get).ifPresent(unchecked::add);
    }
  }

  /** Ends the wait of requests whose deadline has passed, as long as {@code hasRoom}. */
  void tick(long tick, long logTimeMillis, BooleanSupplier hasRoom) {
    while (!byDeadline.isEmpty()
        && byDeadline.first().deadlineTick <= tick
        && hasRoom.getAsBoolean()) {
      Request first = byDeadline.first();
      if (first.ahead().isPresent()) {
        // Its client asks again with the same sequence number, so the log need not record this.
        end(first);
        first.client.accept(new Answer.Done(EMPTY));
      } else {
        execute(first);
      }
    }
    while (!timers.isEmpty() && timers.first().millis() <= logTimeMillis) {
      changed.add(timers.pollFirst().topic());
    }
  }

  /** Serves the requests of all topics that may have new messages. */
  void serve(QueueState queues, long logTimeMillis) {
    List<Request> sent = List.copyOf(unchecked);
    unchecked.clear();
    for (Request request : sent) {
      boolean stillWaits = key(request.command).map(inSessions::get).orElse(null) == request;
      if (stillWaits
          && (queues.isRepeat(request.command)
              || queues.preview(request.command, logTimeMillis).isPresent())) {
        execute(request);
      }
    }
    if (!changed.isEmpty()) {
      List<String> topics = List.copyOf(changed);
      changed.clear();
      topics.forEach(topic -> serve(topic, queues, logTimeMillis));
    }
  }

  private void serve(String topic, QueueState queues, long logTimeMillis) {
    Line line = lines.get(topic);
    if (line == null) {
      return;
    }
    // A request that finds nothing returns to its place. So that none behind it gets the next
    // message, expected ones are offered only while no request is being served.
    long expected = line.claimed == 0 ? line.expected : 0;
    long ready =
        line.requests.isEmpty()
            ? 0
            : queues.servable(next(line, queues).topicCommand(), logTimeMillis);
    while (!line.requests.isEmpty()) {
      Request first = next(line, queues);
      Optional<Result> refusal = queues.preview(first.topicCommand(), logTimeMillis);
      long offered = refusal.isPresent() ? expected : Math.max(1, ready + expected);
      if (first.isCancelled.getAsBoolean()) {
        end(first);
      } else if (refusal.isPresent() && !refusal.get().equals(EMPTY)) {
        execute(first);
      } else if (line.claimed >= offered || line.served >= MAX_SERVED) {
        break;
      } else {
        end(first);
        propose(line, first);
      }
    }
    if (line.timer != null) {
      timers.remove(line.timer);
    }
    if (line.requests.isEmpty() && line.claimed == 0) {
      lines.remove(topic);
    } else {
      line.timer = new Timer(queues.nextReadyMillis(topic).orElse(Long.MAX_VALUE), topic);
      timers.add(line.timer);
    }
  }

  /** Returns the first request, unless it would keep others from messages that it cannot take. */
  private static Request next(Line line, QueueState queues) {
    Request first = line.requests.first();
    if (queues.passesOverAll(first.topicCommand())) {
      for (Request other : line.requests) {
        if (!queues.passesOverAll(other.topicCommand())) {
          return other;
        }
      }
    }
    return first;
  }

  private void propose(Line line, Request request) {
    // The queues do not know the size of expected messages.
    long expectedBytes = Math.min(line.expected, request.max()) * line.expectedSize;
    if (request.ahead().isPresent()) {
      expectedBytes =
          Math.min(expectedBytes, Math.max(request.ahead().get().maxBytes(), line.expectedSize));
    }
    if (!request.reserveInTotal(expectedBytes)) {
      request.client.accept(Answer.failed(ErrorCode.BUSY));
      return;
    }
    line.served++;
    line.claimed += request.max();
    Command attempt = request.command instanceof InSession in ? in.waiting() : request.command;
    proposer.execute(
        attempt,
        request.attempt(expectedBytes),
        answer -> {
          line.served--;
          line.claimed -= request.max();
          changed.add(request.topicCommand().topic());
          if (!answer.equals(new Answer.Done(EMPTY))) {
            request.client.accept(answer);
          } else if (key(request.command).filter(inSessions::containsKey).isPresent()) {
            request.client.accept(Answer.failed(ErrorCode.OUTCOME_UNKNOWN));
          } else {
            request.release(request.reservedBytes);
            lineUp(request);
          }
        });
  }

  private void execute(Request request) {
    end(request);
    if (!request.isCancelled.getAsBoolean()) {
      executor.execute(request.command, request.attempt(0), request.client);
    }
  }

  /** Ends a wait early. A request that is being served still gets its messages. */
  void cutShort(Request request) {
    request.isCutShort = true;
    if (request.isInLine) {
      end(request);
      request.client.accept(Answer.failed(ErrorCode.STOPPING));
    }
  }

  private void lineUp(Request request) {
    if (request.isCutShort) {
      request.client.accept(Answer.failed(ErrorCode.STOPPING));
      return;
    }
    request.isInLine = true;
    String topic = request.topicCommand().topic();
    lines.computeIfAbsent(topic, _ -> new Line()).requests.add(request);
    byDeadline.add(request);
    key(request.command).ifPresent(key -> inSessions.put(key, request));
    changed.add(topic);
  }

  private void end(Request request) {
    request.isInLine = false;
    lines.get(request.topicCommand().topic()).requests.remove(request);
    byDeadline.remove(request);
    key(request.command).ifPresent(inSessions::remove);
  }

  /** Ends all waits with this answer. */
  void endAll(Answer answer) {
    for (Request request : List.copyOf(byDeadline)) {
      end(request);
      request.client.accept(answer);
    }
  }

  private static Optional<Key> key(Command command) {
    return command instanceof InSession in
        ? Optional.of(new Key(in.session(), in.sequence()))
        : Optional.empty();
  }
}
