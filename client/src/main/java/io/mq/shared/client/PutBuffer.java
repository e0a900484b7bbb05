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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps the calls of one session in order. Background threads send its asynchronous puts as the
 * {@link PutQueue} decides, and a blocking call waits for its turn among them, whichever thread
 * makes it.
 *
 * <p>No code of the user runs here; see {@link Callbacks}. So every wait ends with a command, or by
 * its deadline. Thread-safe.
 */
final class PutBuffer {

  /** From this many unfinished callbacks on, puts are slowed down. */
  private static final int MANY_CALLBACKS = 16 << 10;

  /** From here on, they are refused. */
  private static final int MAX_CALLBACKS = 4 * MANY_CALLBACKS;

  private static final Outcome<Boolean> YIELDED =
      new Outcome.Refused<>(
          ErrorCode.TOPIC_FULL, "the topic is full, and a later call cannot wait longer");

  private static final String CLOSED = "the session is closed";

  /** A blocking call. */
  private record Turn(SessionCall call, Condition isNext) {}

  private final MqClient client;
  private final Consumer<String> lastNode;
  private final SessionClock clock;
  private final Numbering session;
  private final PutQueue puts;
  private final Callbacks callbacks;

  /** Taken before the lock of the callbacks. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition putsEnded = lock.newCondition();
  private final Condition callArrived = lock.newCondition();
  private final Condition commandIsDue = lock.newCondition();

  /** The blocking calls, including one that is being sent. */
  private final ArrayDeque<Turn> turns = new ArrayDeque<>();

  /** The puts that wait for room in this buffer. */
  private final List<SessionCall> blocked = new ArrayList<>();

  private long calls;
  private long lastPut;
  private long latestDeadline;

  /** Whether a thread is about to take the next command. Others may be sending theirs. */
  private boolean hasPicker;

  private boolean isWatched;
  private boolean isClosed;

  /** Whether a put has failed since the last command left. */
  private boolean hasFailed;

  /** How long the senders have waited for callbacks in all. */
  private long held;

  /** The number of the last call to which the first command has yielded, or 0. */
  private long yieldedTo;

  /** Work for {@link Callbacks} that no thread has taken yet, or null. */
  private Runnable runCallbacks;

  /**
   * Creates an empty buffer.
   *
   * @param lastNode is told where each command was sent
   */
  PutBuffer(MqClient client, Numbering session, boolean isStrict, Consumer<String> lastNode) {
    this.client = client;
    this.lastNode = lastNode;
    this.session = session;
    this.clock = new SessionClock(isStrict);
    this.puts = new PutQueue(session, client.route().link, clock, this::end);
    this.callbacks = new Callbacks(client);
  }

  void makeStrict() {
    lock.lock();
    try {
      clock.makeStrict(Clock.now());
    } finally {
      lock.unlock();
    }
  }

  private long time() {
    return clock.time(Clock.now());
  }

  /** Like {@link Waiting#until}, up to a time of the session's clock. */
  private boolean awaitUntil(Condition signal, BooleanSupplier isTrue, long time) {
    for (long left = time - time(); left > 0 && !isTrue.getAsBoolean(); left = time - time()) {
      Waiting.until(signal, isTrue, sleepFor(left));
    }
    return isTrue.getAsBoolean();
  }

  /** A clock that stands just before a deadline must not make its thread spin. */
  private long sleepFor(long nanos) {
    return clock.isStrict() ? nanos : Math.max(nanos, Callbacks.TICK_NANOS);
  }

  /** Adds a put. Blocks while the buffer is full, until the put's deadline. */
  CompletableFuture<Outcome<Boolean>> add(
      String topic, String json, int timeoutMillis, AtomicBoolean seriesFailed) {
    long called = Clock.now();
    long timeout = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    if (callbacks.unfinished() >= MANY_CALLBACKS && !Callbacks.isInCallback()) {
      // Slows the caller down by at most a tenth of the put's time, so the put can still succeed.
      callbacks.awaitFewerThan(MANY_CALLBACKS, timeout / 10);
    }
    if (callbacks.unfinished() >= MAX_CALLBACKS) {
      return refused(ErrorCode.BUSY, "the callbacks of " + MAX_CALLBACKS + " puts have not ended");
    }
    lock.lock();
    try {
      long start = clock.time(called);
      if (puts.isFull()
          && !awaitSpace(new SessionCall(Long.MAX_VALUE, topic, start, timeout, held))) {
        return refused(ErrorCode.BUSY, "the buffer of asynchronous puts is full");
      }
      if (puts.isEmpty()) {
        // Before the check: either close() finds this buffer, or this put finds the client closed.
        client.sendingBuffers().add(this);
      }
      if (isClosed || client.isClosed()) {
        advance(called);
        return refused(ErrorCode.STOPPING, isClosed ? CLOSED : "the client is closed");
      }
      BufferedPut put =
          new BufferedPut(
              new SessionCall(++calls, topic, start, timeout, held),
              json,
              puts.startsRun(topic),
              seriesFailed,
              new PutFuture<>());
      append(put);
      advance(called);
      return put.future();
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

  private boolean awaitSpace(SessionCall call) throws InterruptedException {
    callbacks.noteWaitForSession();
    blocked.add(call);
    callArrived.signal();
    try {
      while (puts.isFull() && call.deadline() > time()) {
        putsEnded.awaitNanos(sleepFor(call.deadline() - time()));
      }
      return !puts.isFull();
    } finally {
      blocked.remove(call);
    }
  }

  private void append(BufferedPut put) {
    SessionCall call = put.call();
    boolean endsLast = puts.isEmpty() || call.deadline() >= latestDeadline;
    puts.add(put);
    lastPut = call.number();
    if (endsLast) {
      latestDeadline = call.deadline();
    }
    if (put.startsRun()) {
      callArrived.signal();
    }
    if (!isWatched && !(endsLast && turns.isEmpty())) {
      client.background().execute(this::watchDeadlines);
      isWatched = true;
    }
  }

  /**
   * Sends a blocking call when all earlier calls have ended, or refuses it at its deadline.
   *
   * @param topic that it puts messages into; null if it is no put
   */
  <T> Outcome<T> inTurn(String topic, Deadline deadline, Supplier<Outcome<T>> send) {
    Turn turn;
    lock.lock();
    try {
      if (isClosed) {
        return new Outcome.Refused<>(ErrorCode.STOPPING, CLOSED);
      }
      long now = Clock.now();
      SessionCall call =
          new SessionCall(++calls, topic, clock.time(now), deadline.end() - now, held);
      turn = new Turn(call, lock.newCondition());
      turns.add(turn);
      if (!isNext(turn)) {
        callbacks.noteWaitForSession();
        callArrived.signal();
        if (!awaitUntil(turn.isNext(), () -> isNext(turn), call.expires())) {
          leave(turn);
          return puts.timedOut(call);
        }
        deadline.credit(Clock.now() - now - (time() - call.start()));
      }
    } finally {
      lock.unlock();
    }
    try {
      // The caller may look at the futures of earlier puts when this call has returned.
      // Their callbacks get at most a tenth of the time left, so that this call can still succeed.
      if (callbacks.unfinished() > 0 && !Callbacks.isInCallback()) {
        callbacks.awaitQuickOnes((deadline.end() - Clock.now()) / 10);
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
    return nextTurn() == turn.call().number() && !puts.comesBefore(nextTurn());
  }

  private long nextTurn() {
    return turns.isEmpty() ? Long.MAX_VALUE : turns.getFirst().call().number();
  }

  private void leave(Turn turn) {
    lock.lock();
    try {
      turns.remove(turn);
      advance(Clock.now());
    } finally {
      lock.unlock();
    }
  }

  /** Lets the next call start if it may. Follows each change of the queues. */
  private void advance(long now) {
    long nanos = puts.nanosUntilNext(nextTurn(), now);
    if (!hasPicker && nanos != Long.MAX_VALUE) {
      client.background().execute(this::sendAll);
      hasPicker = true;
    } else if (nanos <= 0) {
      commandIsDue.signal();
    } else if (!turns.isEmpty()) {
      turns.getFirst().isNext().signal();
    }
    if (puts.isEmpty()) {
      client.sendingBuffers().remove(this);
    }
    if (puts.isEmpty()
        && turns.isEmpty()
        && session.isOpen()
        && (isClosed || session.isSettled())) {
      Call<?> closing = session.release(now);
      if (closing != null) {
        client.background().execute(() -> client.caller().run(closing, Caller::sleep));
      }
    }
  }

  void close() {
    lock.lock();
    try {
      isClosed = true;
      advance(Clock.now());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until the futures of the puts so far are complete. Outside callbacks, also waits for the
   * callbacks and for the puts that those make, until the deadline of the puts so far.
   */
  void flush() {
    Callbacks.stepAside();
    long end;
    lock.lock();
    try {
      end = Clock.now() + latestDeadline - time();
    } finally {
      lock.unlock();
    }
    long left = Long.MAX_VALUE;
    for (long flushed = -1; left > 0; left = end - Clock.now()) {
      long start = Clock.now();
      long last = awaitOutcomes(left);
      if (last == flushed) {
        return;
      }
      callbacks.awaitAll(left - (Clock.now() - start));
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
      Waiting.until(putsEnded, () -> puts.isEmpty() || puts.first().call().number() > last, nanos);
      return last;
    } finally {
      lock.unlock();
    }
  }

  /** The {@link Caller.Pause} of the blocking call whose turn it is. */
  boolean pauseBlockingCall(Call<?> call) {
    return call.waitsForRoom() ? awaitRoom(call.pauseMillis(), false) : Caller.sleep(call);
  }

  private boolean pauseCommand(Call<?> call) {
    lock.lock();
    try {
      clock.stall(Clock.now());
    } finally {
      lock.unlock();
    }
    return call.waitsForRoom() ? awaitRoom(call.pauseMillis(), true) : Caller.sleep(call);
  }

  /**
   * Pauses the first call, whose topic is full. A later call cannot overtake it, so it has to yield
   * before that call runs out of time.
   *
   * @return false if it is to give up
   */
  private boolean awaitRoom(long pauseMillis, boolean isAsynchronous) {
    lock.lock();
    try {
      SessionCall own = isAsynchronous ? puts.first().call() : turns.getFirst().call();
      long end = time() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
      while (true) {
        long now = time();
        long patience = Long.MAX_VALUE;
        long mostUrgent = 0;
        for (SessionCall later : waitingCalls().filter(call -> !call.equals(own)).toList()) {
          long left = later.timeForRoom(own, now);
          patience = Math.min(patience, left);
          mostUrgent = left <= 0 ? Math.max(mostUrgent, later.number()) : mostUrgent;
        }
        if (patience <= 0) {
          yieldedTo = isAsynchronous ? mostUrgent : 0;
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
        puts.all().filter(put -> !put.isWithdrawn()).map(BufferedPut::call),
        Stream.concat(turns.stream().map(Turn::call), blocked.stream()));
  }

  /** Takes and sends commands for as long as no other thread is about to. */
  private void sendAll() {
    Runnable lastWork;
    lock.lock();
    try {
      for (Call<?> call = pick(); call != null; call = hasPicker ? null : pick()) {
        startCallbacks();
        send(call);
      }
      advance(Clock.now());
      lastWork = runCallbacks;
      runCallbacks = null;
    } finally {
      lock.unlock();
    }
    if (lastWork != null) {
      lastWork.run(); // This thread is no longer a sender.
    }
  }

  /** Returns the next command when it is due, or null if another one has to end first. */
  private Call<?> pick() {
    hasPicker = true;
    Call<?> call = null;
    while (call == null) {
      long nanos = puts.nanosUntilNext(nextTurn(), Clock.now());
      if (nanos == Long.MAX_VALUE) {
        break;
      } else if (hasFailed) {
        startCallbacks();
        hasFailed = !holdForCallbacks();
      } else if (nanos > 0) {
        startCallbacks();
        Waiting.until(commandIsDue, () -> puts.nanosUntilNext(nextTurn(), Clock.now()) <= 0, nanos);
      } else {
        call = puts.next(nextTurn(), Clock.now());
      }
    }
    hasPicker = false;
    advance(Clock.now());
    return call;
  }

  /**
   * Gives the callbacks of a failed put a moment to withdraw the puts behind it. The pause ends
   * when a callback has run for a second, or when it has cost a waiting call a tenth of its time.
   *
   * @return true if there is no reason or no time to wait any longer
   */
  private boolean holdForCallbacks() {
    long start = Clock.now();
    long time = clock.time(start);
    long nanos =
        waitingCalls().mapToLong(call -> call.timeForCallbacks(time, held)).min().orElse(0);
    lock.unlock();
    try {
      return nanos <= 0 || callbacks.awaitQuickOnes(Math.min(nanos, Callbacks.TICK_NANOS));
    } finally {
      lock.lock();
      held += Clock.now() - start;
    }
  }

  private void send(Call<?> call) {
    Throwable failure = null;
    Call<Numbering.Opened> opening = puts.opening();
    Runnable run = () -> client.caller().run(call, this::pauseCommand);
    lock.unlock();
    try {
      if (call.equals(opening)) {
        client.route().sessions.open(opening, run);
      } else {
        run.run();
      }
      lastNode.accept(call.lastNode());
    } catch (RuntimeException | Error e) {
      failure = e; // Such as an invalid URL, which a blocking put throws to its caller.
    } finally {
      lock.lock();
    }
    BufferedPut first = puts.first();
    puts.ended(call, failure, Clock.now());
    if (yieldedTo > 0 && call.waitsForRoom()) {
      // An attempt for each of thousands would take the time that is left to the later call.
      puts.refuse(
          put -> put.call().number() < yieldedTo && put.topic().equals(first.topic()),
          any -> YIELDED);
      yieldedTo = 0;
    }
  }

  /** Refuses puts at their deadlines while they may wait behind a call with a later one. */
  private void watchDeadlines() {
    lock.lock();
    try {
      while (!Waiting.until(putsEnded, puts::isEmpty, Callbacks.TICK_NANOS)) {
        long time = time();
        puts.refuse(put -> put.call().expires() < time, puts::timedOut);
        startCallbacks();
        advance(Clock.now());
      }
    } finally {
      isWatched = false;
      lock.unlock();
    }
  }

  private void startCallbacks() {
    if (runCallbacks != null) {
      client.background().execute(runCallbacks);
      runCallbacks = null;
    }
  }

  /** Passes a put that has left the queue on to {@link Callbacks}. */
  private void end(BufferedPut put, Outcome<Boolean> outcome, Throwable failure) {
    putsEnded.signalAll();
    CompletableFuture<Outcome<Boolean>> future = put.future();
    if (future.isDone()) {
      return;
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
    Runnable work = callbacks.add(future, complete, put.call().deadline() - time());
    if (work != null) {
      startCallbacks();
      runCallbacks = work;
    }
  }
}
