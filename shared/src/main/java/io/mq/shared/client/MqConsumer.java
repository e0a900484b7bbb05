package io.mq.shared.client;

import io.mq.shared.client.Leases.Update;
import io.mq.shared.wire.ErrorCode;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Passes the messages of a topic to a handler until it is closed. It leases ahead, extends the
 * leases of messages that take long, and follows the leader. A message is acknowledged when the
 * handler returns, and delivered again if the handler throws.
 *
 * <p>One thread fetches messages, one keeps their leases, and the others run the handler. They keep
 * the JVM alive. Problems are logged to the {@link System.Logger} of this class. Thread-safe.
 */
public final class MqConsumer implements AutoCloseable {

  /** What a program does with each message. */
  @FunctionalInterface
  public interface Handler {
    /** Handles a message. Throw to have it delivered again. */
    void handle(MqMessage message) throws Exception;
  }

  private static final long CLOSE_MILLIS = 30_000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Two handlers that closed each other's consumers would otherwise wait for each other. */
  private static final ThreadLocal<Boolean> IS_HANDLER = ThreadLocal.withInitial(() -> false);

  private final MqClient client;
  private final String topic;
  private final ConsumerSettings settings;
  private final Handler handler;
  private final List<Thread> threads = new ArrayList<>();

  // The threads hold this lock except while they wait, call the cluster or run the handler.
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition forFetcher = lock.newCondition();
  private final Condition forKeeper = lock.newCondition();
  private final Condition forHandlers = lock.newCondition();
  private final Condition allHandled = lock.newCondition();
  private final Condition ended = lock.newCondition();
  private final Leases leases;

  /** When the keeper wakes up by itself. */
  private long keeperWakesAt;

  private boolean isFetching = true;
  private boolean isStopping;
  private long stopDeadline;
  private long handled;

  /** Why the consumer stops by itself, or null. */
  private Outcome<Long> failure;

  /** Null until the end. */
  private Outcome<Long> result;

  MqConsumer(MqClient client, String topic, ConsumerSettings settings, Handler handler) {
    this.client = client;
    this.topic = topic;
    this.settings = settings;
    this.handler = handler;
    this.leases = new Leases(settings);
    addThread("mq-lease-keeper", this::keepLeases);
    for (int i = 0; i < settings.threads; i++) {
      addThread("mq-handler-" + i, this::handleMessages);
    }
    addThread("mq-fetcher", this::fetchMessages);
  }

  private void addThread(String name, Runnable loop) {
    Runnable guarded =
        () -> {
          try {
            loop.run();
          } catch (RuntimeException | Error e) {
            end(new Outcome.Unknown<>("the consumer has failed: " + e));
            throw e;
          }
        };
    threads.add(Thread.ofPlatform().daemon(false).name(name).unstarted(() -> locked(guarded)));
  }

  void start() {
    threads.forEach(Thread::start);
  }

  private void fetchMessages() {
    ConsumerCalls calls = new ConsumerCalls(client, topic, settings);
    while (!isStopping) {
      Outcome<Boolean> isOrdered = unlocked(calls::isOrdered);
      if (isOrdered instanceof Outcome.Done<Boolean>(Boolean value)) {
        leases.setOrdered(value);
        break;
      }
      retryOrStop(isOrdered);
    }
    while (!isStopping) {
      if (leases.wantsMore()) {
        fetch(calls);
      } else {
        forFetcher.awaitUninterruptibly();
      }
    }
    isFetching = false;
    forKeeper.signal();
  }

  private void fetch(ConsumerCalls calls) {
    Leases.Fetch fetch = leases.fetch();
    long sent = System.nanoTime();
    ConsumerCalls.Fetched fetched = unlocked(() -> calls.fetch(fetch));
    if (fetched.isAcknowledged()) {
      leases.updated(fetch.finished(), Set.of(), sent);
    } else {
      leases.failed(fetch.finished());
    }
    leases.fetched(
        fetched.messages() instanceof Outcome.Done<List<MqMessage>> done ? done.value() : List.of(),
        sent);
    wakeKeeperWithin(Leases.LINGER_NANOS);
    wakeOthers();
    if (!(fetched.messages() instanceof Outcome.Done)) {
      retryOrStop(fetched.messages());
    }
    // A quick handler finishes all in a fraction of a round trip, and then one request does the
    // work of two.
    Waiting.until(
        allHandled,
        leases::isAllHandled,
        Math.min((System.nanoTime() - sent) / 3, Leases.LINGER_NANOS));
  }

  private void handleMessages() {
    IS_HANDLER.set(true);
    while (!isStopping) {
      MqMessage message = leases.start(System.nanoTime());
      if (message == null) {
        forHandlers.awaitUninterruptibly();
        continue;
      }
      // Each thread wakes the next, so quick handlers leave most threads asleep.
      wakeOthers();
      boolean succeeded = unlocked(() -> handle(message));
      handled += succeeded ? 1 : 0;
      leases.handled(message, succeeded, System.nanoTime());
      wakeKeeperWithin(leases.isPressing() ? 0 : Leases.LINGER_NANOS);
      if (leases.isAllHandled()) {
        allHandled.signal();
      }
      if (leases.wantsMore()) {
        forFetcher.signal();
      }
    }
  }

  private boolean handle(MqMessage message) {
    try {
      handler.handle(message);
      return true;
    } catch (Exception | Error e) {
      log(
          Level.WARNING,
          "the handler failed at attempt " + message.attempt() + " of message " + message.id(),
          e);
      return false;
    } finally {
      Thread.interrupted(); // An interrupt that the handler has left would fail the next message.
    }
  }

  private void keepLeases() {
    ConsumerCalls calls = new ConsumerCalls(client, topic, settings);
    while (result == null) {
      long now = System.nanoTime();
      long left = isStopping ? stopDeadline - now : TimeUnit.DAYS.toNanos(1);
      long due = leases.nanosUntilUpdate(now);
      if (isStopping && !isFetching && leases.isEmpty()) {
        end(new Outcome.Done<>(handled));
      } else if (left <= 0) {
        giveUp();
      } else if (due <= 0) {
        send(calls, leases.update(now), now);
      } else {
        keeperWakesAt = now + Math.min(due, left);
        try {
          forKeeper.awaitNanos(keeperWakesAt - now);
        } catch (InterruptedException e) {
          giveUp();
        }
      }
    }
  }

  private void send(ConsumerCalls calls, Update update, long now) {
    Outcome<List<String>> outcome = unlocked(() -> calls.send(update));
    if (outcome instanceof Outcome.Done<List<String>>(List<String> stale)) {
      int lost = leases.updated(update, Set.copyOf(stale), now);
      if (lost > 0) {
        log(Level.WARNING, "the leases of " + lost + " messages have ended early", null);
      }
    } else if (retryOrStop(outcome)) {
      leases.failed(update);
    } else {
      leases.updated(update, Set.copyOf(update.receipts()), now);
    }
    wakeOthers();
  }

  /** Pauses after a failed request, and returns true. Stops the consumer if no retry can help. */
  private boolean retryOrStop(Outcome<?> outcome) {
    if (outcome instanceof Outcome.Refused<?>(ErrorCode code, String detail)
        && code.retryRule() == ErrorCode.RetryRule.NEVER
        && code != ErrorCode.SESSION_UNKNOWN) {
      if (failure == null) {
        failure = new Outcome.Refused<>(code, detail);
        log(Level.ERROR, "stopping: " + detail, null);
      }
      stop(CLOSE_MILLIS);
      return false;
    }
    if (result == null) {
      log(Level.WARNING, "trying again after: " + outcome.detail(), null);
      Waiting.until(ended, () -> result != null, PAUSE_NANOS);
    }
    return true;
  }

  private void wakeOthers() {
    if (leases.hasWaiting()) {
      forHandlers.signal();
    }
    if (leases.wantsMore()) {
      forFetcher.signal();
    }
  }

  private void wakeKeeperWithin(long nanos) {
    if (keeperWakesAt - System.nanoTime() > nanos) {
      forKeeper.signal();
    }
  }

  /**
   * Waits until the consumer has ended.
   *
   * @return {@code Done} with the number of messages that the handler has finished, after a clean
   *     {@link #close}; {@code Refused} if it has stopped by itself, as for a topic that does not
   *     exist; {@code Unknown} if closing timed out, so that messages may come again
   */
  public Outcome<Long> await() throws InterruptedException {
    lock.lock();
    try {
      while (result == null) {
        ended.await();
      }
      return result;
    } finally {
      lock.unlock();
    }
  }

  /** Like {@link #close(long)}, with 30 seconds. */
  @Override
  public void close() {
    close(CLOSE_MILLIS);
  }

  /**
   * Releases the messages that the handler has not seen, and waits until the others are finished
   * and acknowledged. At the timeout, it interrupts the handler and lets the leases expire. In a
   * handler, it returns at once, and the consumer stops in the background.
   */
  public void close(long timeoutMillis) {
    locked(
        () -> {
          stop(timeoutMillis);
          if (!IS_HANDLER.get()
              && !Waiting.until(ended, () -> result != null, stopDeadline - System.nanoTime())) {
            giveUp();
          }
        });
  }

  /** Begins to close, without waiting. */
  void stop() {
    locked(() -> stop(CLOSE_MILLIS));
  }

  private void stop(long timeoutMillis) {
    long now = System.nanoTime();
    long nanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, timeoutMillis));
    stopDeadline = now + (isStopping ? Math.min(nanos, stopDeadline - now) : nanos);
    isStopping = true;
    leases.stop(now);
    List.of(forFetcher, forKeeper, forHandlers).forEach(Condition::signalAll);
  }

  private void giveUp() {
    end(new Outcome.Unknown<>("closing timed out; unfinished messages will be delivered again"));
  }

  private void end(Outcome<Long> outcome) {
    if (result == null) {
      result = failure != null ? failure : outcome;
      stop(0);
      threads.forEach(Thread::interrupt);
      client.consumers().remove(this);
      ended.signalAll();
    }
  }

  private void locked(Runnable task) {
    lock.lock();
    try {
      task.run();
    } finally {
      lock.unlock();
    }
  }

  private <T> T unlocked(Supplier<T> task) {
    lock.unlock();
    try {
      return task.get();
    } finally {
      lock.lock();
    }
  }

  private void log(Level level, String text, Throwable cause) {
    System.getLogger(MqConsumer.class.getName())
        .log(level, "consumer of " + topic + ": " + text, cause);
  }
}
