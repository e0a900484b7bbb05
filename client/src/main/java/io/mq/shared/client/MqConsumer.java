package io.mq.shared.client;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Passes the messages of a topic to a handler until it is closed. It prefetches, extends the leases
 * of messages that take long, and follows the leader. A message is acknowledged when the handler
 * returns, and delivered again if the handler throws.
 *
 * <p>It keeps the JVM alive. The threads of the handler start on demand, and end after a minute
 * without work. Problems are logged to the {@link System.Logger} of this class. Thread-safe.
 */
public final class MqConsumer implements AutoCloseable {

  /** What a program does with each message. */
  @FunctionalInterface
  public interface Handler {
    /** Handles a message. Throw to have it delivered again. */
    void handle(MqMessage message) throws Exception;
  }

  private static final long IDLE_THREAD_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Two handlers that closed each other's consumers would otherwise wait for each other. */
  private static final ThreadLocal<Boolean> IS_HANDLER = ThreadLocal.withInitial(() -> false);

  private static final Semaphore SUSPECTS_TURN = new Semaphore(1);

  private final MqClient client;
  private final String topic;
  private final int maxThreads;
  private final Handler handler;

  // Threads hold this lock except while they wait, call the cluster or run the handler.
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition forHandlers = lock.newCondition();
  private final Condition ended = lock.newCondition();
  private final Consumption consumption;
  private final Set<Thread> threads = new HashSet<>();
  private int idleThreads;

  /**
   * The next thread for the handler; null while one starts. A thread inherits thread locals and its
   * class loader from its creator. So the caller of {@code consume} creates the first, and each
   * creates the next before it runs any handler.
   */
  private Thread spare = newThread();

  /** Whether a thread has been woken or started, and has not looked for a message yet. */
  private boolean isThreadComing;

  private Future<?> alarm;
  private long alarmAt = Long.MAX_VALUE;
  private boolean hasEnded;

  MqConsumer(MqClient client, String topic, ConsumerSettings settings, Handler handler) {
    this.client = client;
    this.topic = topic;
    this.maxThreads = settings.threads;
    this.handler = handler;
    this.consumption =
        new Consumption(
            client.route(),
            topic,
            settings,
            SUSPECTS_TURN,
            (text, isFatal) -> log(isFatal ? Level.ERROR : Level.WARNING, text, null));
  }

  void start() {
    event(() -> {});
  }

  /** Applies an event to the consumption, and carries out what follows from it. */
  private void event(Runnable change) {
    lock.lock();
    try {
      change.run();
      advance(Clock.now());
    } catch (RuntimeException | Error e) {
      consumption.abort(e, Clock.now());
      log(Level.ERROR, "stopping after an error", e);
      advance(Clock.now());
    } finally {
      lock.unlock();
    }
  }

  private void advance(long now) {
    startCalls(now);
    if (!isThreadComing && consumption.canStart(now)) {
      wakeThread();
    }
    if (!hasEnded && consumption.result() != null) {
      hasEnded = true;
      threads.forEach(Thread::interrupt);
      client.ended(this);
      ended.signalAll();
    }
  }

  private void startCalls(long now) {
    for (Call<?> next = consumption.next(now); next != null; next = consumption.next(now)) {
      Call<?> call = next;
      if (call.mayWait(now)) {
        // Idle consumers do little else, and a thread for each would add up.
        Thread.ofVirtual().name("mq-poll").start(() -> run(call));
      } else {
        client.background().execute(() -> run(call));
      }
    }
    if (consumption.wakeAt() < alarmAt
        || (consumption.isStopping() && consumption.wakeAt() != alarmAt)) {
      setAlarm(consumption.wakeAt(), now);
    }
  }

  private void setAlarm(long time, long now) {
    if (alarm != null) {
      alarm.cancel(false);
    }
    alarmAt = time;
    alarm =
        time == Long.MAX_VALUE
            ? null
            : client.background().schedule(() -> event(() -> alarmAt = Long.MAX_VALUE), time - now);
  }

  private void run(Call<?> call) {
    try {
      client.caller().run(call, Caller::sleep);
    } catch (RuntimeException | Error e) {
      event(() -> {
        throw e;
      });
      return;
    }
    event(() -> consumption.ended(call, Clock.now()));
  }

  /** Each thread wakes the next, so quick handlers leave most threads asleep. */
  private void wakeThread() {
    if (idleThreads > 0) {
      forHandlers.signal();
      isThreadComing = true;
    } else if (threads.size() < maxThreads && spare != null) {
      spare.start();
      threads.add(spare);
      spare = null;
      isThreadComing = true;
    }
  }

  private Thread newThread() {
    return Thread.ofPlatform()
        .daemon(false)
        .name("mq-handler-" + threads.size())
        .unstarted(() -> event(this::handleMessages));
  }

  private void handleMessages() {
    IS_HANDLER.set(true);
    try {
      spare = newThread();
      isThreadComing = false;
      while (!hasEnded) {
        long now = Clock.now();
        Lease lease = consumption.start(now);
        advance(now);
        if (lease != null) {
          consumption.handled(lease, handle(lease.message), Clock.now());
        } else if (!awaitWork()) {
          return;
        }
      }
    } finally {
      threads.remove(Thread.currentThread());
    }
  }

  /** Returns false if the thread is to end. */
  @SuppressWarnings("WaitNotInLoop") // The loop is that of its caller.
  private boolean awaitWork() {
    idleThreads++;
    try {
      return !hasEnded && forHandlers.awaitNanos(IDLE_THREAD_NANOS) > 0;
    } catch (InterruptedException e) {
      return false;
    } finally {
      idleThreads--;
      isThreadComing = false;
    }
  }

  private boolean handle(MqMessage message) {
    lock.unlock();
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
      lock.lock();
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
      while (!hasEnded) {
        ended.await();
      }
      return consumption.result();
    } finally {
      lock.unlock();
    }
  }

  /** Like {@link #close(long)}, with 30 seconds. */
  @Override
  public void close() {
    close(Consumption.CLOSE_MILLIS);
  }

  /**
   * Releases the messages that the handler has not seen, and waits until the others are finished
   * and acknowledged. At the timeout, it interrupts the handler and lets those leases expire. In a
   * handler, it returns at once, and the consumer stops in the background.
   */
  public void close(long timeoutMillis) {
    lock.lock();
    try {
      event(() -> consumption.stop(timeoutMillis, Clock.now()));
      while (!hasEnded && !IS_HANDLER.get()) {
        ended.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Begins to close, without waiting. */
  void stop() {
    event(() -> consumption.stop(Consumption.CLOSE_MILLIS, Clock.now()));
  }

  private void log(Level level, String text, Throwable cause) {
    System.getLogger(MqConsumer.class.getName())
        .log(level, "consumer of " + topic + ": " + text, cause);
  }
}
