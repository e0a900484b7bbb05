package io.mq.node.sim.clients;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.journal.JournalEvent.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A client that puts and gets messages, and records a history for the queue checker. */
public final class QueueClient extends SimClient {

  /** Chooses a client's operations. */
  interface Plan {

    /** Returns the next operation, or empty to stop. */
    Optional<Step> next(Optional<Operation> last);
  }

  /**
   * One operation.
   *
   * @param value empty unless it puts
   * @param peeks true to peek instead of get; the history records only that a topic was empty
   */
  public record Step(Operation.Kind kind, String topic, String value, boolean peeks) {}

  /** Random creates, puts and gets. */
  static final class Work implements Plan {

    private final String client;
    private final SimOptions.Load load;
    private final RandomGenerator random;
    private int values;

    Work(String client, SimOptions.Load load, RandomGenerator random) {
      this.client = client;
      this.load = load;
      this.random = random;
    }

    /** A single client puts letters, which are easy to follow. */
    private String value(int number) {
      if (load.sessionClients() + load.plainClients() > 1) {
        return client + "-" + number;
      }
      String letter = String.valueOf((char) ('a' + number % 26));
      return number < 26 ? letter : letter + number / 26;
    }

    @Override
    public Optional<Step> next(Optional<Operation> last) {
      String topic = "t" + random.nextInt(load.topics());
      boolean create = last.isEmpty() || random.nextInt(50) == 0;
      boolean put = random.nextDouble() < load.puts();
      if (create) {
        return Optional.of(new Step(Operation.Kind.CREATE_TOPIC, topic, "", false));
      }
      return Optional.of(
          put
              ? new Step(Operation.Kind.ENQUEUE, topic, value(values++), false)
              : new Step(Operation.Kind.DEQUEUE, topic, "", random.nextInt(3) == 0));
    }
  }

  /** Gets all messages of all topics. */
  static final class Drain implements Plan {

    private final int topics;
    private int topic;

    Drain(int topics) {
      this.topics = topics;
    }

    @Override
    public Optional<Step> next(Optional<Operation> last) {
      boolean isOver = last.filter(o -> o.foundEmpty() || o.outcome() == Outcome.FAIL).isPresent();
      topic += isOver ? 1 : 0;
      return topic < topics
          ? Optional.of(new Step(Operation.Kind.DEQUEUE, "t" + topic, "", false))
          : Optional.empty();
    }
  }

  /** The operations of all clients, in the order of their calls. */
  static final class History {

    private final List<Operation> operations = new ArrayList<>();
    private long events;
    private long ended;

    /** Records a call and returns the number of the operation. */
    int begin(String client, Step step, long nowNanos) {
      int number = operations.size();
      operations.add(
          new Operation(
              number,
              client,
              step.kind().toString(),
              step.topic(),
              step.value().isEmpty() ? null : step.value(),
              null,
              Outcome.UNKNOWN,
              events++,
              nowNanos,
              Operation.NEVER,
              Operation.NEVER,
              null,
              0,
              null));
      return number;
    }

    /** Records the outcome of an operation. */
    void end(int number, Outcome outcome, String value, String node, long nowNanos) {
      Operation open = operations.get(number);
      boolean known = outcome != Outcome.UNKNOWN;
      ended++;
      operations.set(
          number,
          new Operation(
              number,
              open.process(),
              open.f(),
              open.topic(),
              open.argument(),
              value,
              outcome,
              open.callIndex(),
              open.callNanos(),
              known ? events++ : Operation.NEVER,
              known ? nowNanos : Operation.NEVER,
              node,
              0,
              null));
    }

    long ended() {
      return ended;
    }

    List<Operation> operations() {
      return List.copyOf(operations);
    }
  }

  private final Plan plan;
  private final History history;
  private final Set<String> knownTopics;
  private Optional<Operation> last = Optional.empty();
  private Step step;
  private int operation;
  private boolean topicWasKnown;

  QueueClient(
      Clients all,
      String name,
      boolean hasSession,
      Plan plan,
      long thinkNanos,
      History history,
      Set<String> knownTopics) {
    super(all, name, hasSession, thinkNanos);
    this.plan = plan;
    this.history = history;
    this.knownTopics = knownTopics;
  }

  @Override
  Optional<Request> plan() {
    Optional<Step> next = plan.next(last);
    next.ifPresent(planned -> step = planned);
    return next.map(QueueClient::request);
  }

  private static Request request(Step step) {
    if (step.peeks()) {
      return new Request.Read(new Query.Peek(step.topic(), 1));
    }
    return new Request.Write(
        switch (step.kind()) {
          case CREATE_TOPIC -> new Command.CreateTopic(step.topic());
          case ENQUEUE -> Command.Put.of(step.topic(), List.of(Body.of(step.value())));
          case DEQUEUE -> new Command.Get(step.topic(), 1);
          case READ, WRITE, CAS, OTHER ->
              throw new IllegalStateException("not of a queue: " + step.kind());
        });
  }

  @Override
  void begins() {
    topicWasKnown = knownTopics.contains(step.topic());
    operation = history.begin(name(), step, nowNanos());
    sim.recorder.operation(name(), operation, () -> cell(""), "open");
  }

  @Override
  void done(Result result, String node) {
    switch (result) {
      case Result.TopicChanged _ -> {
        knownTopics.add(step.topic());
        end(Outcome.OK, null, node);
      }
      case Result.Appended _ -> end(Outcome.OK, null, node);
      case Result.Messages(List<Result.Delivered> messages) -> {
        if (messages.size() != 1) {
          throw new InvariantViolation(
              "a get returns one message", name() + " got " + messages.size() + " messages");
        }
        // A peek leaves the message in the queue.
        boolean taken = !step.peeks();
        end(taken ? Outcome.OK : Outcome.FAIL, messages.getFirst().body().text(), node);
      }
      case Result.Refused(Result.Refusal reason) -> refused(reason, node);
      case Result.SessionOpened _,
          Result.SessionClosed _,
          Result.Topics _,
          Result.TopicInfo _,
          Result.References _,
          Result.Counted _,
          Result.ReceiptsChecked _ ->
          throw new InvariantViolation("replies match requests", name() + " got " + result);
    }
  }

  private void refused(Result.Refusal reason, String node) {
    switch (reason) {
      case QUEUE_EMPTY -> end(Outcome.OK, null, node);
      case TOPIC_EXISTS -> {
        knownTopics.add(step.topic());
        end(Outcome.FAIL, null, node);
      }
      case TOPIC_UNKNOWN -> {
        if (topicWasKnown) {
          throw new InvariantViolation(
              "topics do not disappear (lesson 25)",
              name() + " was told that topic " + step.topic() + " does not exist");
        }
        end(Outcome.FAIL, null, node);
      }
      case TOPIC_FULL,
          TOO_LARGE,
          TOPIC_NOT_EMPTY,
          SETTINGS_CHANGED,
          SESSION_UNKNOWN,
          SEQUENCE_TOO_OLD,
          SEQUENCE_REUSED,
          TOO_SOON,
          BEHIND,
          TOO_FAR,
          SESSIONS_FULL ->
          throw new IllegalStateException("unexpected refusal: " + reason);
    }
  }

  @Override
  void failed(boolean mayHappen) {
    end(mayHappen ? Outcome.UNKNOWN : Outcome.FAIL, null, null);
  }

  private Cell cell(String got) {
    return step.peeks()
        ? new Cell(0, "note", "peek " + step.topic())
        : switch (step.kind()) {
          case CREATE_TOPIC -> new Cell(0, "note", "create " + step.topic());
          case ENQUEUE -> new Cell(0, "put", step.value());
          case DEQUEUE -> new Cell(0, "get", got);
          case READ, WRITE, CAS, OTHER ->
              throw new IllegalStateException("not of a queue: " + step.kind());
        };
  }

  private void end(Outcome outcome, String value, String node) {
    String told =
        switch (outcome) {
          case OK -> "ok";
          case FAIL -> "failed";
          case UNKNOWN -> "unknown";
        };
    sim.recorder.operation(name(), operation, () -> cell(value == null ? "" : value), told);
    boolean gotNothing = step.kind() == Operation.Kind.DEQUEUE && outcome == Outcome.FAIL;
    history.end(operation, outcome, gotNothing ? null : value, node, nowNanos());
    last = Optional.of(history.operations.get(operation));
  }
}
