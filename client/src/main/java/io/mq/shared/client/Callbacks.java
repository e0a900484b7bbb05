package io.mq.shared.client;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Completes the futures of one session, which runs their callbacks. The threads that do so hold no
 * lock and send no buffered put, so a callback may do anything, for any time.
 *
 * <p>Callbacks run one at a time and in order, because programs rely on that. The next one starts
 * on another thread if the running one waits for a put, has run for a second, or would keep a
 * future incomplete beyond its deadline. Thread-safe.
 */
final class Callbacks {

  /** How often a thread looks at a condition that changes without a signal. */
  static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The least time that callbacks get, both to start in order and to end. A completion starts out
   * of turn once it has waited this long and its put's deadline is at most this far away. {@link
   * #awaitAll} waits for a callback until the put's deadline, but at least this long after the
   * outcome, and for incomplete futures this much longer.
   */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final int MAX_RUNNERS = 1024;

  private static final ThreadLocal<Runner> RUNNER = new ThreadLocal<>();

  /** A future and its result. */
  private static final class Completion {
    final long number;
    final CompletableFuture<?> future;
    final Runnable complete;

    /** No call waits for its callbacks beyond this. */
    final long deadline;

    /** When it must start, for its own sake or that of one behind it. */
    long startBy;

    Completion(
        long number, CompletableFuture<?> future, Runnable complete, long deadline, long startBy) {
      this.number = number;
      this.future = future;
      this.complete = complete;
      this.deadline = deadline;
      this.startBy = startBy;
    }
  }

  /** The work of one thread. The lock guards its fields. */
  private final class Runner implements Runnable {
    Completion running;
    long since;
    boolean waitsForSession;

    @Override
    public void run() {
      RUNNER.set(this);
      try {
        for (Completion each = next(this); each != null; each = next(this)) {
          each.complete.run();
          Thread.interrupted(); // An interrupt that one callback leaves is not for the next.
        }
      } finally {
        RUNNER.remove();
      }
    }

    boolean tryStepAside() {
      lock.lock();
      try {
        return this != current || replaceCurrent();
      } finally {
        lock.unlock();
      }
    }
  }

  private final MqClient client;

  /** Not a monitor: on Java 21, a caller's virtual thread that waits in one blocks its carrier. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition changed = lock.newCondition();
  private final ArrayDeque<Completion> waiting = new ArrayDeque<>();
  private final Set<Runner> runners = new HashSet<>();

  /** The runner that takes the next completion. Not null while one waits. */
  private Runner current;

  private long added;
  private boolean isWatched;

  /** Completions that wait or run. Written under the lock. */
  private final AtomicInteger unfinished = new AtomicInteger();

  Callbacks(MqClient client) {
    this.client = client;
  }

  /** Returns true in a callback of any session of any client. */
  static boolean isInCallback() {
    return RUNNER.get() != null;
  }

  /**
   * In a callback, lets the next ones start, because it is about to wait for a future.
   *
   * @return false if no thread is left for them, so that it must not wait
   */
  static boolean tryStepAside() {
    Runner runner = RUNNER.get();
    return runner == null || runner.tryStepAside();
  }

  /** Like {@link #tryStepAside}, but throws if the callback must not wait. */
  static void stepAside() {
    if (!tryStepAside()) {
      throw new IllegalStateException(
          "this callback cannot wait for a put, because "
              + MAX_RUNNERS
              + " callbacks of its session are running; chain the put with thenCompose instead");
    }
  }

  /** Returns the number of futures whose callbacks have not returned. */
  int unfinished() {
    return unfinished.get();
  }

  /**
   * Queues the completion of a future.
   *
   * @param nanosLeft until the deadline of its put
   * @return work that the caller must run or start, or null. A thread that has nothing else to do
   *     saves a switch of threads by running it
   */
  Runnable add(CompletableFuture<?> future, Runnable complete, long nanosLeft) {
    long now = System.nanoTime();
    long deadline = now + Math.max(nanosLeft, GRACE_NANOS);
    long startBy = now + Math.max(nanosLeft - GRACE_NANOS, GRACE_NANOS);
    lock.lock();
    try {
      for (Iterator<Completion> earlier = waiting.descendingIterator(); earlier.hasNext(); ) {
        Completion each = earlier.next();
        if (each.startBy - startBy <= 0) {
          break;
        }
        each.startBy = startBy;
      }
      waiting.add(new Completion(++added, future, complete, deadline, startBy));
      unfinished.incrementAndGet();
      if (current == null) {
        client.runningCallbacks().add(this);
        current = new Runner();
        runners.add(current);
        return current;
      }
      if (!isWatched) {
        client.background().execute(this::watch);
        isWatched = true;
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  private boolean replaceCurrent() {
    if (runners.size() >= MAX_RUNNERS) {
      return false;
    }
    if (waiting.isEmpty()) {
      current = null;
      changed.signalAll();
    } else {
      Runner next = new Runner();
      client.background().execute(next);
      runners.add(next);
      current = next;
    }
    return true;
  }

  /** Returns null if the runner is to end. */
  private Completion next(Runner runner) {
    long now = System.nanoTime();
    lock.lock();
    try {
      if (runner.running != null) {
        unfinished.decrementAndGet();
      }
      boolean takesNext = !waiting.isEmpty() && (runner == current || isOverdue(now));
      runner.running = takesNext ? waiting.remove() : null;
      runner.since = now;
      runner.waitsForSession = false;
      if (!takesNext) {
        runners.remove(runner);
        current = runner == current ? null : current;
        if (runners.isEmpty()) {
          client.runningCallbacks().remove(this);
        }
        changed.signalAll();
      }
      return runner.running;
    } finally {
      lock.unlock();
    }
  }

  private boolean isOverdue(long now) {
    return now - waiting.getFirst().startBy >= 0;
  }

  private boolean isCurrentSlow() {
    return current.running != null && System.nanoTime() - current.since >= SLOW_NANOS;
  }

  /** Starts further runners while completions wait behind a slow callback. */
  private void watch() {
    lock.lock();
    try {
      while (!waiting.isEmpty()) {
        if (isCurrentSlow()) {
          replaceCurrent();
        } else if (isOverdue(System.nanoTime())) {
          doubleRunners();
        }
        Waiting.until(changed, waiting::isEmpty, TICK_NANOS);
      }
    } finally {
      isWatched = false;
      lock.unlock();
    }
  }

  /** Starts the threads without the lock, because that takes long on a busy machine. */
  private void doubleRunners() {
    int busy = unfinished() - waiting.size();
    int wanted = Math.min(busy + Math.min(busy, waiting.size()), MAX_RUNNERS);
    while (runners.size() < wanted && !waiting.isEmpty() && isOverdue(System.nanoTime())) {
      Runner runner = new Runner();
      runners.add(runner);
      lock.unlock();
      try {
        client.background().execute(runner);
      } finally {
        lock.lock();
      }
    }
  }

  /** Notes that the calling callback, if it is one of these, waits for earlier puts to be sent. */
  void noteWaitForSession() {
    Runner runner = RUNNER.get();
    if (runner != null) {
      lock.lock();
      try {
        if (runner == current) {
          runner.waitsForSession = true;
          changed.signalAll();
        }
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Lets quick callbacks end. Does not wait for one that is slow or waits for the session.
   *
   * @return false if the time was too short
   */
  boolean awaitQuickOnes(long nanos) {
    return unfinished() == 0
        || await(
            () ->
                current == null
                    || current.waitsForSession
                    || (waiting.isEmpty() && isCurrentSlow()),
            nanos);
  }

  /** Waits until fewer than {@code limit} are unfinished. */
  void awaitFewerThan(int limit, long nanos) {
    await(() -> unfinished() < limit, nanos);
  }

  /**
   * Waits until the futures that are queued now are complete, and for each one's callbacks until
   * its deadline. A callback waits only for the futures, because two could wait for each other.
   */
  void awaitAll(long maxNanos) {
    boolean waitsForCallbacks = !isInCallback();
    lock.lock();
    try {
      long last = added;
      long start = System.nanoTime();
      long nanos = 0;
      for (Completion each : waiting) {
        nanos = Math.max(nanos, each.deadline - start);
      }
      for (Runner runner : runners) {
        nanos = Math.max(nanos, runner.running == null ? 0 : runner.running.deadline - start);
      }
      await(() -> hasEnded(last, waitsForCallbacks), Math.min(nanos + GRACE_NANOS, maxNanos));
    } finally {
      lock.unlock();
    }
  }

  private boolean hasEnded(long last, boolean withCallbacks) {
    if (!waiting.isEmpty() && waiting.getFirst().number <= last) {
      return false;
    }
    long now = System.nanoTime();
    return runners.stream()
        .map(runner -> runner.running)
        .filter(each -> each != null && each.number <= last)
        .allMatch(each -> each.future.isDone() && (!withCallbacks || now - each.deadline >= 0));
  }

  private boolean await(BooleanSupplier condition, long nanos) {
    long start = System.nanoTime();
    lock.lock();
    try {
      long left = nanos;
      while (!Waiting.until(changed, condition, Math.min(left, TICK_NANOS))) {
        left = nanos - (System.nanoTime() - start);
        if (left <= 0) {
          return false;
        }
      }
      return true;
    } finally {
      lock.unlock();
    }
  }
}
