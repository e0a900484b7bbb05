package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.mq.shared.client.Leases.Update;
import io.mq.shared.wire.ErrorCode;
import java.util.List;
import java.util.Map;

/**
 * A consumer's requests for messages, one at a time, and their session. Pure; not thread-safe.
 *
 * <p>A request keeps its sequence number until it has a definite answer, however long that takes.
 * So no message is on lease without the consumer's knowledge, also when it closes.
 */
final class Fetches {

  /** Short, so that a consumer soon leaves a leader that hangs. */
  private static final long WAIT_MILLIS = 1_000;

  /** How long a consumer that closes asks a cluster that does not respond. */
  private static final long FAREWELL_MILLIS = 2_000;

  /** How often a new session finds out whether the cluster has been upgraded. */
  private static final long RECHECK_NANOS = SECONDS.toNanos(60);

  private static final long NONE = 0;

  /**
   * The end of a request for messages.
   *
   * @param expires the leases certainly last until then
   * @param finished the acknowledgement that it carried
   */
  record Fetched(
      List<MqMessage> messages,
      boolean arePrefetched,
      long expires,
      Update finished,
      boolean isAcknowledged) {}

  private final Route route;
  private final String topic;
  private final Numbering session;
  private Call<Numbering.Opened> opening;
  private Call<Boolean> closing;
  private long openedAt;

  private Call<List<MqMessage>> fetching;
  private Update finished;
  private Piggyback piggyback;

  /** The sequence number to use again, or {@link #NONE}. */
  private long number = NONE;

  /** Whether an attempt with that number may have leased messages. */
  private boolean isUnanswered;

  /** Whether only a request that does not wait can still settle that. */
  private boolean mustNotWait;

  private boolean isLast;
  private long expires;

  Fetches(Route route, String topic) {
    this.route = route;
    this.topic = topic;
    this.session = new Numbering(route, true);
  }

  boolean prefetches() {
    return session.isPipelined();
  }

  boolean isBusy() {
    return opening != null || fetching != null || closing != null;
  }

  boolean isFetching() {
    return fetching != null;
  }

  /** Returns true if the request under way may be waiting for messages. */
  boolean isPolling() {
    return fetching != null && finished.leases().isEmpty() && !isLast;
  }

  /** Returns true if messages may be on lease that have not arrived. */
  boolean isUnanswered() {
    return isUnanswered;
  }

  boolean isOpen() {
    return session.isOpen();
  }

  /** Returns the call that has to come before the next request for messages, or null. */
  Call<?> prepare(long now) {
    if (!session.isOpen()) {
      opening = session.open(route.deadline(now, 0));
      return opening;
    }
    return !prefetches() && !isUnanswered && now - openedAt > RECHECK_NANOS ? close(now) : null;
  }

  /**
   * Begins a request. One without acknowledgements waits for messages.
   *
   * @param parameters of the lease, with its length
   */
  Call<?> fetch(Map<String, Object> parameters, Update acknowledgement, long now) {
    finished = acknowledgement;
    Change lease = Changes.lease(topic, parameters);
    boolean isAlone = finished.leases().isEmpty();
    piggyback =
        isAlone
            ? null
            : new Piggyback(Changes.settle("acknowledge", topic, finished.receipts(), Map.of()));
    long millis = ((Number) parameters.get("leaseMillis")).longValue();
    long own = now + MILLISECONDS.toNanos(millis);
    expires = isUnanswered ? Math.min(expires, own) : own;
    number = number == NONE ? session.next() : number;
    Deadline deadline =
        isLast
            ? new Deadline(now, FAREWELL_MILLIS, false)
            : route.deadline(now, isAlone && !mustNotWait ? WAIT_MILLIS : 0);
    fetching = session.call(lease.carrying(piggyback), number, Replies::delivered, deadline);
    return fetching;
  }

  /** Gives up a wait for messages. The last request then has its number, and ends it. */
  void stop() {
    if (isPolling()) {
      fetching.stopRetrying();
      fetching = null;
      isUnanswered = true;
    } else if (fetching != null && !isLast) {
      fetching.stopRetrying();
    } else if (opening != null) {
      opening.stopRetrying();
    }
  }

  /** Begins the request that finds out what an unanswered one has leased. */
  Call<?> fetchLast(Map<String, Object> parameters, Update acknowledgement, long now) {
    isLast = true;
    return fetch(parameters, acknowledgement, now);
  }

  Call<?> close(long now) {
    closing = session.close(new Deadline(now, FAREWELL_MILLIS, false));
    number = NONE;
    return closing;
  }

  /** Returns true if this was a call about the session. */
  boolean sessionCallEnded(Call<?> call, long now) {
    if (call.equals(closing)) {
      closing = null;
      return true;
    }
    if (!call.equals(opening)) {
      return false;
    }
    if (opening.outcome() instanceof Outcome.Done<Numbering.Opened>(Numbering.Opened opened)) {
      session.opened(opened);
      openedAt = now;
    }
    opening = null;
    return true;
  }

  /** Returns null unless this is the request under way. */
  Fetched ended(Call<?> call) {
    if (!call.equals(fetching)) {
      return null;
    }
    Outcome<List<MqMessage>> outcome = fetching.outcome();
    Fetched fetched =
        new Fetched(
            outcome instanceof Outcome.Done<List<MqMessage>> done ? done.value() : List.of(),
            prefetches(),
            expires,
            finished,
            piggyback == null || piggyback.isAnswered());
    boolean isEmpty = call.wasRefusedByNodeAs(ErrorCode.QUEUE_EMPTY);
    // The session does not remember that a wait for a prefetch has found nothing.
    boolean isRemembered =
        outcome instanceof Outcome.Done || (isEmpty && !(prefetches() && call.hasWaited()));
    boolean isGone = call.wasRefusedByNodeAs(ErrorCode.SESSION_UNKNOWN);
    if (isGone) {
      session.expired();
    }
    boolean isSettled = isRemembered || isGone || isLast;
    number = isSettled ? NONE : number;
    isUnanswered = !isSettled && (isUnanswered || call.mayHaveTakenEffect());
    mustNotWait = isUnanswered && isEmpty;
    fetching = null;
    finished = null;
    piggyback = null;
    return fetched;
  }
}
