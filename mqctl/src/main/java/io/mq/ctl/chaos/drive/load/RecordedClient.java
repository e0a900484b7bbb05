package io.mq.ctl.chaos.drive.load;

import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.checker.workload.Habit;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.Session;
import io.mq.ctl.support.Threads;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * A client whose operations are recorded. After an unknown outcome it continues under a new name,
 * because the operation may still take effect. For one thread.
 */
public final class RecordedClient implements Session {

  /** Counts operations by outcome. Thread-safe. */
  public static final class Counts {

    private final AtomicLong done = new AtomicLong();
    private final AtomicLong empty = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicLong slow = new AtomicLong();
    private final AtomicLong lastDoneNanos = new AtomicLong();
    private final Service service = new Service();
    private final long slowNanos;

    /** Counts operations as slow after that time. */
    Counts(long slowMillis) {
      slowNanos = TimeUnit.MILLISECONDS.toNanos(slowMillis);
    }

    private void add(Request request, Reply reply, long calledNanos, long nowNanos) {
      if (reply.node() != null) {
        service.add(reply.node(), request.call().f(), reply.isOk(), calledNanos, nowNanos);
      }
      switch (reply.outcome()) {
        case OK -> {
          boolean foundNothing = request.kind() == Operation.Kind.DEQUEUE && reply.value() == null;
          (foundNothing ? empty : done).incrementAndGet();
          lastDoneNanos.accumulateAndGet(nowNanos, Math::max);
        }
        case FAIL -> refused.incrementAndGet();
        case UNKNOWN -> unknown.incrementAndGet();
      }
      if (nowNanos - calledNanos > slowNanos) {
        slow.incrementAndGet();
      }
    }

    /** Returns when the last operation was acknowledged, since the start of the run. */
    public long lastDoneNanos() {
      return lastDoneNanos.get();
    }

    public Service service() {
      return service;
    }

    /** Returns how many slow operations have ended since the last call. */
    long takeSlow() {
      return slow.getAndSet(0);
    }

    long total() {
      return done.get() + empty.get() + refused.get() + unknown.get();
    }

    @Override
    public String toString() {
      // Each count is read once, so that the parts add up while the clients go on.
      long[] parts = {done.get(), empty.get(), refused.get(), unknown.get()};
      return "%d operations (%d done, %d empty, %d refused, %d unknown)"
          .formatted(LongStream.of(parts).sum(), parts[0], parts[1], parts[2], parts[3]);
    }
  }

  /** A request with its outcome. */
  record Exchange(Request request, Reply reply, long calledNanos, long endedNanos) {

    Exchange as(Call call) {
      Request renamed = new Request(call, request.key(), request.argument());
      return new Exchange(renamed, reply, calledNanos, endedNanos);
    }
  }

  /** Makes a write larger than a packet, a page, and the buffers of many servers. */
  public static final String PADDING = "x".repeat(70_000);

  /** While the clients send large values, one in so many writes has one. */
  private static final int WRITES_PER_LARGE_ONE = 16;

  private static final Set<String> CHANGES = Set.of("write", "cas", "delete");

  /** What all clients of a load have in common. */
  record Shared(
      RunClock clock,
      HistoryRecorder recorder,
      Generator generator,
      Consumer<ClientFeature> countUse) {}

  private final String name;
  private final Client client;
  private final Shared shared;
  private final RunClock clock;
  private final HistoryRecorder recorder;
  private final Counts counts;

  /**
   * A reused cluster still knows the sessions of earlier runs, whose clients had the same names.
   */
  private final String id = UUID.randomUUID().toString();

  private long serial;
  private Optional<Request> lastChange = Optional.empty();
  private int timeoutMillis;
  private int unknownOutcomes;
  private long values;
  private String lastError = "";
  private boolean wasOk;
  private volatile CountDownLatch resumed = new CountDownLatch(0);

  RecordedClient(String name, Client client, int timeoutMillis, Shared shared, Counts counts) {
    this.name = name;
    this.client = client;
    this.timeoutMillis = timeoutMillis;
    this.shared = shared;
    this.clock = shared.clock();
    this.recorder = shared.recorder();
    this.counts = counts;
  }

  int timeoutMillis() {
    return timeoutMillis;
  }

  /** Sets the timeout of the following operations. */
  void setTimeoutMillis(int millis) {
    timeoutMillis = millis;
  }

  /** Holds back the next operation until {@link #resume}. */
  void pause() {
    resumed = new CountDownLatch(1);
  }

  void resume() {
    resumed.countDown();
  }

  /** Returns why the last operation that failed did so. */
  public String lastError() {
    return lastError;
  }

  @Override
  public String uniqueValue() {
    values++;
    return name + "-" + values;
  }

  @Override
  public Reply perform(Call call, String key, Object argument) {
    Threads.untilInterrupted(resumed::await);
    Request request = new Request(call, key, argument, extras(call));
    if (CHANGES.contains(call.f())) {
      lastChange = Optional.of(request);
    }
    long calledNanos = clock.nanos();
    long op = recordCall(request, calledNanos);
    Reply reply = client.invoke(request, timeoutMillis);
    recordEnd(op, new Exchange(request, reply, calledNanos, clock.nanos()));
    if (reply.isOk() && call.f().equals("delete")) {
      shared.countUse().accept(ClientFeature.DELETE);
    }
    if (reply.isOk() && request.extras().containsKey(Request.PADDING)) {
      shared.countUse().accept(ClientFeature.PADDING);
    }
    return reply;
  }

  private Map<String, Object> extras(Call call) {
    Map<String, Object> extras = new LinkedHashMap<>();
    if (CHANGES.contains(call.f()) && supports(ClientFeature.REPEAT)) {
      extras.put("client_id", id);
      extras.put("serial", ++serial);
    }
    boolean hasValue = call.f().equals("write") || call.f().equals("enqueue");
    if (hasValue
        && shared.generator().has(Habit.LARGE_VALUES)
        && supports(ClientFeature.PADDING)
        && ThreadLocalRandom.current().nextInt(WRITES_PER_LARGE_ONE) == 0) {
      extras.put(Request.PADDING, PADDING);
    }
    return extras;
  }

  @Override
  public boolean supports(ClientFeature feature) {
    return client.supports(feature);
  }

  /**
   * Sends its latest change again, and returns that if it was acknowledged. The history has the
   * change only once, since that is how often it may take effect.
   */
  Optional<Request> repeatLastChange() {
    return lastChange.filter(it -> send(it).reply().isOk());
  }

  @Override
  public Reply tryOut(Call call, String key, Object argument) {
    return send(new Request(call, key, argument)).reply();
  }

  Client connection() {
    return client;
  }

  /** Sends a request without recording it yet. Only while no other client is active. */
  Exchange send(Request request) {
    long calledNanos = clock.nanos();
    Reply reply = client.invoke(request, timeoutMillis);
    return new Exchange(request, reply, calledNanos, clock.nanos());
  }

  /** Records what {@link #send} has returned, with its true times. */
  void record(Exchange exchange) {
    recordEnd(recordCall(exchange.request(), exchange.calledNanos()), exchange);
  }

  /** Returns true if its last operation was acknowledged. */
  boolean wasOk() {
    return wasOk;
  }

  String name() {
    return name;
  }

  /** Returns a client that has the same connection, but is another process in the history. */
  RecordedClient renamed(String otherName) {
    return new RecordedClient(otherName, client, timeoutMillis, shared, counts);
  }

  private long recordCall(Request request, long nanos) {
    String process = unknownOutcomes == 0 ? name : name + "." + unknownOutcomes;
    return recorder.invoke(nanos, process, request.call().f(), request.key(), request.argument());
  }

  private void recordEnd(long op, Exchange exchange) {
    Reply reply = exchange.reply();
    long nowNanos = exchange.endedNanos();
    switch (reply.outcome()) {
      case OK -> recorder.ok(nowNanos, op, reply.value(), reply.node(), reply.status());
      case FAIL -> recorder.fail(nowNanos, op, reply.node(), reply.status(), reply.error());
      case UNKNOWN -> {
        recorder.info(nowNanos, op, reply.node(), reply.status(), reply.error());
        unknownOutcomes++;
      }
    }
    wasOk = reply.isOk();
    lastError = reply.isOk() ? lastError : reply.error();
    counts.add(exchange.request(), reply, exchange.calledNanos(), nowNanos);
  }
}
