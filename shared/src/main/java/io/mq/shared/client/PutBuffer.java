package io.mq.shared.client;

import io.mq.shared.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps the calls of one session in order. Asynchronous puts wait here for a background thread, and
 * a blocking call waits for its turn among them, whichever thread makes it.
 *
 * <p>The next command leaves only when the one before has ended. With several in flight, a node
 * could refuse one and accept the next, which would break their order. A command whose outcome
 * stayed unknown cannot overtake either: the next one confirms it, and the session then refuses it.
 *
 * <p>No code of the user runs here; see {@link Callbacks}. So every wait ends by the deadline of a
 * command. Thread-safe.
 */
final class PutBuffer {

  private static final int MAX_PUTS = 16 << 10;
  private static final long MAX_CHARS = 16 << 20;

  /**
   * A put that cannot join the one before it costs a round trip. Thousands of them would time out
   * in the buffer, where the caller should rather be slowed down.
   */
  private static final int MAX_RUNS = 128;

  /** From {@link #MAX_PUTS} unfinished callbacks on, puts are slowed down; from here, refused. */
  private static final int MAX_CALLBACKS = 4 * MAX_PUTS;

  private static final Outcome<Boolean> YIELDED =
      new Outcome.Refused<>(
          ErrorCode.TOPIC_FULL, "the topic is full, and a later call cannot wait longer");

  /** A blocking call. */
  private record Turn(SessionCall call, Condition isNext) {}

  private final MqClient client;
  private final MqSession session;
  private final PutSender sender;
  private final Callbacks callbacks;

  /** Taken before the lock of the callbacks. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition putsEnded = lock.newCondition();
  private final Condition callArrived = lock.newCondition();

  /** The puts without an outcome. The first {@link #underWay} of them are being sent. */
  private final ArrayDeque<BufferedPut> puts = new ArrayDeque<>();

  /** The blocking calls, including one that is being sent. */
  private final ArrayDeque<Turn> turns = new ArrayDeque<>();

  /** The puts that wait for room in this buffer. */
  private final List<SessionCall> blocked = new ArrayList<>();

  private long calls;
  private long lastPut;
  private volatile long latestDeadline;
  private long chars;
  private int runs;
  private int underWay;
  private boolean isSending;
  private boolean isWatched;

  /** Whether a put has failed since the last command left. */
  private boolean hasFailed;

  /** How long the sender has waited for callbacks in all. */
  private long held;

  /** The number of the last call to which the command under way has yielded, or 0. */
  private long yieldedTo;

  PutBuffer(MqClient client, MqSession session) {
    this.client = client;
    this.session = session;
    this.sender = new PutSender(session);
    this.callbacks = new Callbacks(client);
  }

  /** Adds a put. Blocks while the buffer is full, until the put's deadline. */
  CompletableFuture<Outcome<Boolean>> add(
      String topic, String json, int timeoutMillis, AtomicBoolean seriesFailed) {
    long start = System.nanoTime();
    long timeout = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    if (callbacks.unfinished() >= MAX_PUTS && !Callbacks.isInCallback()) {
      // Slows the caller down by at most a tenth of the put's time, so the put can still succeed.
      callbacks.awaitFewerThan(MAX_PUTS, timeout / 10);
    }
    if (callbacks.unfinished() >= MAX_CALLBACKS) {
      return refused(ErrorCode.BUSY, "the callbacks of " + MAX_CALLBACKS + " puts have not ended");
    }
    lock.lock();
    try {
      if (isFull() && !awaitSpace(new SessionCall(Long.MAX_VALUE, topic, start, timeout, held))) {
        return refused(ErrorCode.BUSY, "the buffer of asynchronous puts is full");
      }
      if (puts.isEmpty()) {
        // Before the check: either close() finds this buffer, or this put finds the client closed.
        client.sendingBuffers().add(this);
      }
      if (client.isClosed()) {
        advance();
        return refused(ErrorCode.STOPPING, "the client is closed");
      }
      return append(new SessionCall(++calls, topic, start, timeout, held), json, seriesFailed);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return refused(ErrorCode.BUSY, "interrupted while the buffer of puts was full");
    } finally {
      lock.unlock();
    }
  }

  private static CompletableFuture<Outcome<Boolean>> refused(ErrorCode code, String detail) {
    return CompletableFuture.completedFuture(new Outcome.Refused<>(code, detail));
  }

  private boolean isFull() {
    return puts.size() >= MAX_PUTS || chars >= MAX_CHARS || runs >= MAX_RUNS;
  }

  private boolean awaitSpace(SessionCall call) throws InterruptedException {
    callbacks.noteWaitForSession();
    blocked.add(call);
    callArrived.signal();
    try {
      long left = call.deadline() - System.nanoTime();
      while (isFull() && left > 0) {
        left = putsEnded.awaitNanos(left);
      }
      return !isFull();
    } finally {
      blocked.remove(call);
    }
  }

  private CompletableFuture<Outcome<Boolean>> append(
      SessionCall call, String json, AtomicBoolean seriesFailed) {
    boolean startsRun =
        puts.isEmpty() || !puts.getLast().topic().equals(call.topic()) || !session.isNumbered();
    boolean endsLast = puts.isEmpty() || call.deadline() - latestDeadline >= 0;
    BufferedPut put = new BufferedPut(call, json, startsRun, seriesFailed, new PutFuture<>());
    puts.add(put);
    lastPut = call.number();
    if (endsLast) {
      latestDeadline = call.deadline();
    }
    chars += json.length();
    if (startsRun) {
      runs++;
      callArrived.signal();
    }
    if (!isWatched && !(endsLast && turns.isEmpty())) {
      client.inBackground(this::watchDeadlines);
      isWatched = true;
    }
    advance();
    return put.future();
  }

  /**
   * Sends a blocking call when all earlier calls have ended, or refuses it at its deadline.
   *
   * @param topic that it puts messages into; null if it is no put
   */
  <T> Outcome<T> inTurn(String topic, long timeoutMillis, Supplier<Outcome<T>> send) {
    long start = System.nanoTime();
    long timeout = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    Turn turn;
    lock.lock();
    try {
      turn = new Turn(new SessionCall(++calls, topic, start, timeout, held), lock.newCondition());
      turns.add(turn);
      if (!isNext(turn)) {
        callbacks.noteWaitForSession();
        callArrived.signal();
        if (!Waiting.until(turn.isNext(), () -> isNext(turn), turn.call().expires() - start)) {
          leave(turn);
          return sender.timedOut(turn.call());
        }
      }
    } finally {
      lock.unlock();
    }
    try {
      // The caller may look at the futures of earlier puts when this call has returned.
      // Their callbacks get at most a tenth of the time left, so that this call can still succeed.
      if (callbacks.unfinished() > 0 && !Callbacks.isInCallback()) {
        callbacks.awaitQuickOnes((turn.call().deadline() - System.nanoTime()) / 10);
      }
      return send.get();
    } finally {
      leave(turn);
    }
  }

  /** Returns true if no put is left whose callback could call the session. */
  boolean isIdle() {
    lock.lock();
    try {
      return puts.isEmpty() && callbacks.unfinished() == 0;
    } finally {
      lock.unlock();
    }
  }

  private boolean isNext(Turn turn) {
    return !isSending && nextTurn() == turn.call().number() && !isPutNext();
  }

  private long nextTurn() {
    return turns.isEmpty() ? Long.MAX_VALUE : turns.getFirst().call().number();
  }

  private boolean isPutNext() {
    return !puts.isEmpty() && puts.getFirst().call().number() < nextTurn();
  }

  private void leave(Turn turn) {
    lock.lock();
    try {
      turns.remove(turn);
      advance();
    } finally {
      lock.unlock();
    }
  }

  /** Lets the next call start if none is being sent. Follows each change of the queues. */
  private void advance() {
    if (!isSending && isPutNext()) {
      client.inBackground(this::sendAll);
      isSending = true;
    } else if (!isSending && !turns.isEmpty()) {
      turns.getFirst().isNext().signal();
    }
    if (puts.isEmpty()) {
      client.sendingBuffers().remove(this);
    }
  }

  /**
   * Waits until the futures of the puts so far are complete. Outside callbacks, also waits for the
   * callbacks and for the puts that those make, until the deadline of the puts so far.
   */
  void flush() {
    Callbacks.stepAside();
    long end = latestDeadline;
    long left = Long.MAX_VALUE;
    for (long flushed = -1; left > 0; left = end - System.nanoTime()) {
      long start = System.nanoTime();
      long last = awaitOutcomes(left);
      if (last == flushed) {
        return;
      }
      callbacks.awaitAll(left - (System.nanoTime() - start));
      if (Callbacks.isInCallback()) {
        return;
      }
      flushed = last;
    }
  }

  /** Waits for the outcomes of the puts so far, and returns the number of the last. */
  long awaitOutcomes(long nanos) {
    lock.lock();
    try {
      long last = lastPut;
      Waiting.until(
          putsEnded, () -> puts.isEmpty() || puts.getFirst().call().number() > last, nanos);
      return last;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Pauses the command under way, whose topic is full. A later call cannot overtake it, so the
   * command has to yield before that call runs out of time.
   *
   * @return false if it is to give up
   */
  boolean awaitRoom(long pauseMillis) {
    lock.lock();
    try {
      SessionCall own = isSending ? puts.getFirst().call() : turns.getFirst().call();
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
      while (true) {
        long now = System.nanoTime();
        long patience = Long.MAX_VALUE;
        long mostUrgent = 0;
        for (SessionCall later : waitingCalls().filter(call -> !call.equals(own)).toList()) {
          long left = later.timeForRoom(own, now);
          patience = Math.min(patience, left);
          mostUrgent = left <= 0 ? Math.max(mostUrgent, later.number()) : mostUrgent;
        }
        if (patience <= 0) {
          yieldedTo = isSending ? mostUrgent : 0;
          return false;
        }
        if (end - now <= 0) {
          return true;
        }
        callArrived.awaitNanos(Math.min(end - now, patience));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }

  private Stream<SessionCall> waitingCalls() {
    return Stream.concat(
        puts.stream().filter(put -> !put.isWithdrawn()).map(BufferedPut::call),
        Stream.concat(turns.stream().map(Turn::call), blocked.stream()));
  }

  private void sendAll() {
    for (List<BufferedPut> group = nextGroup(); !group.isEmpty(); ) {
      Runnable runCallbacks = send(group);
      group = nextGroup();
      if (runCallbacks != null && group.isEmpty()) {
        runCallbacks.run(); // This thread is no longer the sender.
      } else {
        start(runCallbacks);
      }
    }
  }

  private void start(Runnable runCallbacks) {
    if (runCallbacks != null) {
      client.inBackground(runCallbacks);
    }
  }

  /** Returns the first puts, which stay in the buffer. If there are none, the sender has ended. */
  private List<BufferedPut> nextGroup() {
    lock.lock();
    try {
      underWay = 0;
      while (hasFailed && isPutNext()) {
        hasFailed = !holdForCallbacks();
      }
      while (isPutNext() && puts.getFirst().isWithdrawn()) {
        start(end(puts.remove(), new Outcome.Refused<>(ErrorCode.BUSY, "withdrawn"), null));
      }
      List<BufferedPut> group = sender.group(puts, nextTurn());
      underWay = group.size();
      isSending = !group.isEmpty();
      advance();
      return group;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Gives the callbacks of a failed put a moment to withdraw the puts behind it. The pause ends
   * when a callback has run for a second, or when it has cost a waiting call a tenth of its time.
   *
   * @return true if there is no reason or no time to wait any longer
   */
  private boolean holdForCallbacks() {
    long start = System.nanoTime();
    long nanos =
        waitingCalls().mapToLong(call -> call.timeForCallbacks(start, held)).min().orElse(0);
    lock.unlock();
    try {
      return nanos <= 0 || callbacks.awaitQuickOnes(Math.min(nanos, Callbacks.TICK_NANOS));
    } finally {
      lock.lock();
      held += System.nanoTime() - start;
    }
  }

  /** Sends the puts that are under way. Returns work for {@link Callbacks}, or null. */
  private Runnable send(List<BufferedPut> group) {
    Outcome<Boolean> outcome = null;
    Throwable failure = null;
    try {
      outcome = sender.send(group);
      if (outcome == null) {
        return null;
      }
    } catch (RuntimeException | Error e) {
      failure = e; // Such as an invalid URL, which a blocking put throws to its caller.
    }
    lock.lock();
    try {
      Runnable runCallbacks = null;
      for (; underWay > 0; underWay--) {
        Runnable work = end(puts.remove(), outcome, failure);
        runCallbacks = work == null ? runCallbacks : work;
      }
      if (yieldedTo > 0) {
        // An attempt for each of thousands would take the time that is left to the later call.
        String topic = group.getFirst().topic();
        refuse(
            put -> put.call().number() < yieldedTo && put.topic().equals(topic), call -> YIELDED);
        yieldedTo = 0;
      }
      if (hasFailed) {
        start(runCallbacks);
        return null;
      }
      return runCallbacks;
    } finally {
      lock.unlock();
    }
  }

  /** Refuses puts at their deadlines while they may wait behind a call with a later one. */
  private void watchDeadlines() {
    lock.lock();
    try {
      while (!Waiting.until(putsEnded, puts::isEmpty, Callbacks.TICK_NANOS)) {
        long now = System.nanoTime();
        refuse(put -> put.call().expires() - now < 0, sender::timedOut);
        advance();
      }
    } finally {
      isWatched = false;
      lock.unlock();
    }
  }

  /** Refuses some of the puts that are not under way. */
  private void refuse(
      Predicate<BufferedPut> which, Function<SessionCall, Outcome<Boolean>> refusal) {
    List<BufferedPut> refused = puts.stream().skip(underWay).filter(which).toList();
    if (refused.isEmpty()) {
      return;
    }
    long first = refused.getFirst().call().number();
    puts.removeIf(put -> put.call().number() >= first && which.test(put));
    for (BufferedPut put : refused) {
      start(end(put, refusal.apply(put.call()), null));
    }
  }

  /**
   * Passes a put that has left the buffer on to {@link Callbacks}, and returns their work or null.
   *
   * @param outcome null if there is a failure
   */
  private Runnable end(BufferedPut put, Outcome<Boolean> outcome, Throwable failure) {
    chars -= put.json().length();
    runs -= put.startsRun() ? 1 : 0;
    putsEnded.signalAll();
    CompletableFuture<Outcome<Boolean>> future = put.future();
    if (future.isDone()) {
      return null;
    }
    if (!(outcome instanceof Outcome.Done)) {
      hasFailed = true;
      if (put.seriesFailed() != null) {
        put.seriesFailed().set(true);
      }
    }
    Runnable complete =
        failure == null
            ? () -> future.complete(outcome)
            : () -> future.completeExceptionally(failure);
    return callbacks.add(future, complete, put.call().deadline());
  }
}
