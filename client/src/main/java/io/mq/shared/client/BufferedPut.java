package io.mq.shared.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An asynchronous put without an outcome.
 *
 * @param json the message as a text, or as an object with its options
 * @param startsRun whether it cannot share a command with the put before it
 * @param seriesFailed null unless it belongs to a {@link PutSeries}
 */
record BufferedPut(
    SessionCall call,
    String json,
    boolean startsRun,
    AtomicBoolean seriesFailed,
    CompletableFuture<Outcome<Boolean>> future) {

  /** Puts share a command, and so a deadline, only if theirs differ by a tenth, or by this. */
  private static final long MIN_SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  String topic() {
    return call.topic();
  }

  boolean hasOptions() {
    return json.charAt(0) == '{';
  }

  /** Returns true if it was cancelled, or follows a failure in its series. */
  boolean isWithdrawn() {
    return future.isDone() || (seriesFailed != null && seriesFailed.get());
  }

  boolean canJoin(BufferedPut first) {
    long slack = Math.max(MIN_SLACK_NANOS, Math.min(call.timeout(), first.call.timeout()) / 10);
    return topic().equals(first.topic())
        && Math.abs(call.deadline() - first.call.deadline()) <= slack
        && !isWithdrawn();
  }
}
