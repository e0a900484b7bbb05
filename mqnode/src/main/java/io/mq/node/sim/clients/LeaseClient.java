package io.mq.node.sim.clients;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.sim.cluster.Invariants;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A client that leases messages, and records a history for {@link LeaseChecker}. */
public final class LeaseClient extends SimClient {

  /** The topic of {@link Work}, which other clients do not use. */
  public static final String TOPIC = "leases";

  /** Chooses a client's requests. */
  interface Plan {

    /** Returns the next request, or empty to stop. */
    Optional<Request> next(long nowNanos);

    /** Receives the answer to the last request. */
    void answered(Result result, long nowNanos);
  }

  /** Random puts and leases. Acknowledges or returns messages in time, late, or never. */
  static final class Work implements Plan {

    private static final long[] LEASE_MILLIS = {300, 800, 2_000};

    /** A leased message that will be acknowledged or returned. */
    private record Held(Receipt receipt, boolean acknowledge, long atNanos) {}

    private final String client;
    private final RandomGenerator random;
    private final List<Held> held = new ArrayList<>();
    private long leaseMillis;
    private int values;
    private boolean created;

    Work(String client, RandomGenerator random) {
      this.client = client;
      this.random = random;
    }

    @Override
    public Optional<Request> next(long nowNanos) {
      if (!created) {
        return Optional.of(new Request.Write(new Command.CreateTopic(TOPIC)));
      }
      Optional<Held> due = held.stream().filter(one -> one.atNanos() <= nowNanos).findFirst();
      if (due.isPresent()) {
        return Optional.of(new Request.Write(settle(due.get().acknowledge(), nowNanos)));
      }
      return Optional.of(new Request.Write(random.nextInt(5) < 2 ? put() : lease()));
    }

    private Command.TopicCommand settle(boolean acknowledge, long nowNanos) {
      List<Receipt> receipts = new ArrayList<>();
      held.removeIf(one -> {
        boolean now = one.acknowledge() == acknowledge && one.atNanos() <= nowNanos;
        return now && receipts.add(one.receipt());
      });
      return acknowledge
          ? new Command.Acknowledge(TOPIC, receipts)
          : new Command.Return(TOPIC, receipts);
    }

    private Command.TopicCommand put() {
      List<Body> bodies = new ArrayList<>();
      for (int i = random.nextInt(3); i >= 0; i--) {
        bodies.add(Body.of(client + "-" + values++));
      }
      return Command.Put.of(TOPIC, bodies);
    }

    private Command.TopicCommand lease() {
      leaseMillis = LEASE_MILLIS[random.nextInt(LEASE_MILLIS.length)];
      return new Command.Lease(TOPIC, random.nextInt(1, 4), leaseMillis);
    }

    @Override
    public void answered(Result result, long nowNanos) {
      switch (result) {
        case Result.TopicChanged _ -> created = true;
        case Result.Refused(Result.Refusal reason) ->
            created |= reason == Result.Refusal.TOPIC_EXISTS;
        case Result.Messages(List<Result.Delivered> messages) ->
            messages.forEach(message -> hold(message.receipt(), nowNanos));
        case Result.Appended _,
            Result.ReceiptsChecked _,
            Result.Counted _,
            Result.SessionOpened _,
            Result.SessionClosed _,
            Result.Topics _,
            Result.TopicInfo _,
            Result.References _ -> {}
      }
    }

    private void hold(Receipt receipt, long nowNanos) {
      long leaseNanos = leaseMillis * Scheduler.MILLIS;
      long inTime = nowNanos + random.nextLong(leaseNanos);
      switch (random.nextInt(10)) {
        case 0 -> {} // The lease expires.
        case 1 -> held.add(new Held(receipt, true, inTime + leaseNanos));
        case 2 -> held.add(new Held(receipt, false, inTime + leaseNanos));
        case 3, 4 -> held.add(new Held(receipt, false, inTime));
        default -> held.add(new Held(receipt, true, inTime));
      }
    }
  }

  private final Plan plan;
  private final List<LeaseChecker.Call> history;
  private final Set<String> knownTopics;
  private Request request;
  private int call;
  private boolean topicWasKnown;

  LeaseClient(
      Clients all,
      String name,
      boolean hasSession,
      Plan plan,
      long thinkNanos,
      List<LeaseChecker.Call> history,
      Set<String> knownTopics) {
    super(all, name, hasSession, thinkNanos);
    this.plan = plan;
    this.history = history;
    this.knownTopics = knownTopics;
  }

  @Override
  Optional<Request> plan() {
    Optional<Request> next = plan.next(nowNanos());
    next.ifPresent(planned -> request = planned);
    return next;
  }

  private String topic() {
    return switch (request) {
      case Request.Write(TopicCommand command) -> command.topic();
      case Request.Read(Query.ShowTopic(String topic)) -> topic;
      case Request.Read(Query other) -> throw new IllegalStateException("not planned: " + other);
    };
  }

  @Override
  void begins() {
    topicWasKnown = knownTopics.contains(topic());
    if (request instanceof Request.Write(TopicCommand command)) {
      call = history.size();
      long logMillis = sim.invariants.committedLogMillis();
      history.add(LeaseChecker.Call.begun(name(), command, nowNanos(), logMillis));
    }
  }

  @Override
  void done(Result result, String node) {
    boolean isUnknown = result.equals(new Result.Refused(Refusal.TOPIC_UNKNOWN));
    if (isUnknown && topicWasKnown) {
      throw new InvariantViolation(
          "topics do not disappear (lesson 25)",
          name() + " was told that topic " + topic() + " does not exist");
    }
    if (result instanceof Result.TopicChanged) {
      knownTopics.add(topic());
    }
    end(Optional.of(result));
    plan.answered(result, nowNanos());
  }

  @Override
  void failed(boolean mayHappen) {
    if (!mayHappen) {
      end(Optional.empty());
    }
  }

  private void end(Optional<Result> result) {
    if (request instanceof Request.Write) {
      Invariants known = sim.invariants;
      history.set(
          call,
          history
              .get(call)
              .ended(nowNanos(), known.committedLogMillis(), known.newestLogMillis(), result));
    }
  }
}
