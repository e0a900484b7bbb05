package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.FailureCause;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.Outcome;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Says when the cluster stops answering, and when it answers again. The client retries a request
 * until its timeout, which may be long after an outage has begun. Thread-safe.
 */
final class OutageWatch implements AutoCloseable {

  /** The longest that a watched request may wait for messages. */
  static final long WAIT_MILLIS = 2_000;

  private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS + 3_000);
  private static final long PERIOD_MILLIS = 500;

  private final ClusterState state;
  private final Consumer<String> warnings;
  private final Thread thread;
  private boolean isAsking;
  private long askedAt;
  private boolean hasWarned;

  OutageWatch(ClusterState state, Consumer<String> warnings) {
    this.state = state;
    this.warnings = warnings;
    this.thread = Threads.daemon("outage-watch", () -> Threads.repeat(PERIOD_MILLIS, this::check));
  }

  /** Sends a request. */
  <T> Outcome<T> ask(Supplier<Outcome<T>> request) {
    begin();
    Outcome<T> outcome = request.get();
    end(outcome instanceof Outcome.Done || ReceiveCommand.isEmpty(outcome));
    return outcome;
  }

  private synchronized void begin() {
    isAsking = true;
    askedAt = System.nanoTime();
  }

  private synchronized void end(boolean isServed) {
    isAsking = false;
    if (isServed && hasWarned) {
      hasWarned = false;
      warnings.accept("the cluster answers again.");
    }
  }

  private synchronized boolean isOverdue() {
    return isAsking && !hasWarned && System.nanoTime() - askedAt > OVERDUE_NANOS;
  }

  private void check() {
    if (isOverdue()) {
      String warning = warning("the cluster does not answer");
      // The diagnosis takes time, in which the answer may have come.
      synchronized (this) {
        if (isOverdue()) {
          warn(warning);
        }
      }
    }
  }

  /** Says that a request has failed, and will be sent again. */
  void retrying(Outcome<?> failure) {
    warn(warning(FailureCause.withNames(failure.detail(), state)));
  }

  private String warning(String withoutCause) {
    return FailureCause.find(state)
        .map(why -> "no leader answers; retrying. " + why)
        .orElse(withoutCause + "; retrying.");
  }

  private synchronized void warn(String warning) {
    hasWarned = true;
    warnings.accept(warning);
  }

  @Override
  public void close() {
    end(false);
    thread.interrupt();
  }
}
