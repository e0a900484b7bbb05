package io.mq.ctl.cluster.bench;

import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a benchmark. Each client has a thread and sends its next request after the response to the
 * last. Clients stop when they find the topic empty; the run ends early when all have stopped.
 */
public final class BenchRun {

  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LAST_REQUESTS_SECONDS = 2;

  /** A client that sends one request at a time. */
  public interface Client {

    /** Sends a request and returns the number of its messages. */
    Outcome<Integer> send() throws InterruptedException;
  }

  /**
   * The last second of a run.
   *
   * @param elapsedSeconds since the start, including the warm-up
   */
  public record Progress(
      boolean warmingUp,
      double elapsedSeconds,
      double messagesPerSecond,
      long p50Micros,
      long p99Micros,
      long refused,
      long unknown) {}

  private final BenchPlan plan;
  private final Consumer<Progress> progress;
  private final CountDownLatch running;
  private final Trend trend = new Trend();
  private Counts counts = new Counts();
  private String lastProblem = "";
  private long unanswered;
  private volatile boolean stopping;

  /** Creates a run that reports its progress every second, on the thread of {@link #run}. */
  public BenchRun(BenchPlan plan, Consumer<Progress> progress) {
    this.plan = plan;
    this.progress = progress;
    this.running = new CountDownLatch(plan.clients());
  }

  /**
   * Runs the benchmark. Requests that end after the duration do not count.
   *
   * @throws InterruptedException if interrupted; all clients have been interrupted then
   */
  public BenchResult run(Supplier<Client> clients) throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    try {
      for (int i = 0; i < plan.clients(); i++) {
        Client client = clients.get();
        threads.add(Thread.ofVirtual().name("bench-" + i).start(() -> sendRepeatedly(client)));
      }
      BenchResult result = measure();
      stopping = true;
      // Without a majority, the last requests would wait until their deadline.
      unanswered = running.await(LAST_REQUESTS_SECONDS, TimeUnit.SECONDS) ? 0 : running.getCount();
      return result;
    } finally {
      stopping = true;
      threads.forEach(Thread::interrupt);
    }
  }

  /** Returns how many requests were still waiting well after the end. No count includes them. */
  public long unanswered() {
    return unanswered;
  }

  private void sendRepeatedly(Client client) {
    try {
      boolean empty = false;
      while (!empty && !stopping) {
        long startNanos = System.nanoTime();
        Outcome<Integer> outcome = client.send();
        empty =
            outcome instanceof Outcome.Refused<Integer> refusal
                && refusal.code() == ErrorCode.QUEUE_EMPTY;
        add(outcome, System.nanoTime() - startNanos, empty ? "" : outcome.detail());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      String problem = "a client failed: " + e;
      add(new Outcome.Unknown<>(problem), 0, problem);
    } finally {
      running.countDown();
    }
  }

  private synchronized void add(Outcome<Integer> outcome, long nanos, String problem) {
    counts.add(outcome, nanos);
    if (!problem.isEmpty()) {
      lastProblem = problem;
    }
  }

  /** Returns the counts since the last call. */
  private synchronized Counts takeCounts() {
    Counts taken = counts;
    counts = new Counts();
    return taken;
  }

  private BenchResult measure() throws InterruptedException {
    long startNanos = System.nanoTime();
    Counts total = new Counts();
    boolean allStopped = watch(true, startNanos, plan.warmup(), new Counts());
    long measuredNanos = System.nanoTime();
    if (!allStopped) {
      allStopped = watch(false, startNanos, plan.duration(), total);
    }
    double seconds = seconds(System.nanoTime() - measuredNanos);
    boolean ranEmpty = plan.operation() == BenchPlan.Operation.GET && allStopped;
    synchronized (this) {
      return BenchResult.of(plan, seconds, total, ranEmpty, trend.rise(), lastProblem);
    }
  }

  /** Adds up the counts for that time. Returns true as soon as all clients have stopped. */
  private boolean watch(boolean warmingUp, long startNanos, Duration duration, Counts total)
      throws InterruptedException {
    long lastNanos = System.nanoTime();
    long endNanos = lastNanos + duration.toNanos();
    boolean allStopped = false;
    while (!allStopped && endNanos - System.nanoTime() > 0) {
      long wait = Math.min(PROGRESS_NANOS, endNanos - System.nanoTime());
      allStopped = running.await(Math.max(wait, 0), TimeUnit.NANOSECONDS);
      Counts last = takeCounts();
      long now = System.nanoTime();
      double rate = last.messages / seconds(now - lastNanos);
      // The rest of a second at the end has too few requests for a reliable rate.
      if (!warmingUp && now - lastNanos > PROGRESS_NANOS / 2) {
        trend.add(rate);
      }
      progress.accept(
          new Progress(
              warmingUp,
              seconds(now - startNanos),
              rate,
              last.latencyMicros.getValueAtPercentile(50),
              last.latencyMicros.getValueAtPercentile(99),
              last.refused,
              last.unknown));
      total.add(last);
      lastNanos = now;
    }
    return allStopped;
  }

  /** Returns at least a microsecond, because callers divide by it. */
  private static double seconds(long nanos) {
    return Math.max(nanos, 1_000) / 1e9;
  }
}
