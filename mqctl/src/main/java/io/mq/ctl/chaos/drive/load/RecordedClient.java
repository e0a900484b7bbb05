package io.mq.ctl.chaos.drive.load;

import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.Session;
import io.mq.ctl.support.Threads;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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

  private final String name;
  private final Client client;
  private final RunClock clock;
  private final HistoryRecorder recorder;
  private final Counts counts;
  private int timeoutMillis;
  private int unknownOutcomes;
  private long values;
  private String lastError = "";
  private boolean wasOk;
  private volatile CountDownLatch resumed = new CountDownLatch(0);

  RecordedClient(
      String name,
      Client client,
      int timeoutMillis,
      RunClock clock,
      HistoryRecorder recorder,
      Counts counts) {
    this.name = name;
    this.client = client;
    this.timeoutMillis = timeoutMillis;
    this.clock = clock;
    this.recorder = recorder;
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
    Request request = new Request(call, key, argument);
    long calledNanos = clock.nanos();
    long op = recordCall(request, calledNanos);
    Reply reply = client.invoke(request, timeoutMillis);
    recordEnd(op, new Exchange(request, reply, calledNanos, clock.nanos()));
    return reply;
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
    return new RecordedClient(otherName, client, timeoutMillis, clock, recorder, counts);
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
