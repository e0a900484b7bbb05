package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.mq.shared.client.Call.Retry;
import io.mq.shared.client.Leases.Update;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * The decisions of one consumer: what to lease, extend and release, and when it has ended. Pure;
 * not thread-safe.
 *
 * <p>After each event, its driver runs the calls of {@link #next} and reports their ends, lets idle
 * threads {@link #start} messages, and calls {@code next} again at {@link #wakeAt}.
 */
final class Consumption {

  /** How long a consumer waits for its handlers when it stops, unless it is told. */
  static final long CLOSE_MILLIS = 30_000;

  /** How long an acknowledgement waits for a request for messages that could carry it. */
  private static final long LINGER_NANOS = MILLISECONDS.toNanos(10);

  private static final long PAUSE_NANOS = MILLISECONDS.toNanos(200);

  /** How long refusals may last that might pass, and how long a closed consumer tidies up. */
  private static final long GRACE_NANOS = SECONDS.toNanos(10);

  /** The most messages that an ordinary lease takes. */
  private static final int MAX_PLAIN_LEASE = 256;

  /** With fewer, a far consumer would wait for them. With more, fewer leases share a request. */
  private static final int MAX_UPDATES = 4;

  /** How soon a consumer notices another limit of deliveries. */
  private static final long DESCRIBE_NANOS = SECONDS.toNanos(10);

  private static final long NEVER = Long.MAX_VALUE;

  /** Gets what the user should know. It must not call back. */
  interface Log {
    void problem(String text, boolean isFatal);
  }

  private record Sent(Update update, Call<List<String>> call, long at) {}

  private final Route route;
  private final String topic;
  private final ConsumerSettings settings;
  private final Log log;
  private final Leases leases;
  private final Prefetch prefetch;
  private final RetryPauses pauses;
  private final Fetches fetches;
  private final Map<Call<?>, Sent> updates = new HashMap<>();
  private Call<Description> describing;
  private long describedAt;
  private long maxDeliveries;
  private boolean knowsTopic;
  private long handled;
  private long wakeAt = NEVER;
  private long pausedUntil;
  private long gatherUntil;
  private long lastFetchNanos;

  /** Whether the request under way may bring messages that would overtake returned ones. */
  private boolean returnsNextMessages;

  /** Whether a group waits for its acknowledgement. */
  private boolean hasFinishedGroup;

  /** An acknowledgement that has to travel alone, as to a node without batches; or null. */
  private Update uncarried;

  private long refusedSince = NEVER;
  private long stopDeadline = NEVER;

  /** Why the consumer stops by itself, or null. */
  private Outcome<Long> failure;

  private Outcome<Long> result;
  private boolean isOver;

  Consumption(
      Route route, String topic, ConsumerSettings settings, Semaphore suspectsTurn, Log log) {
    this.route = route;
    this.topic = topic;
    this.settings = settings;
    this.log = log;
    this.leases =
        new Leases(
            Math.min(settings.threads, settings.maxUnacknowledged(true)),
            MILLISECONDS.toNanos(settings.leaseMillis),
            suspectsTurn);
    this.prefetch = new Prefetch(settings.threads, route.link);
    this.pauses = new RetryPauses(settings.retryDelayMillis);
    this.fetches = new Fetches(route, topic);
    Optional<Outcome<Long>> refusal = Changes.refusal(topicRequest());
    refusal.ifPresent(outcome -> fail(outcome, 0));
  }

  private HttpRequest topicRequest() {
    return HttpRequest.of("GET", Changes.topicPath(topic));
  }

  /** Returns null until the consumer has ended. It may still tidy up then. */
  Outcome<Long> result() {
    return result;
  }

  /** Returns when {@link #next} has to be called again, or {@link Long#MAX_VALUE}. */
  long wakeAt() {
    return wakeAt;
  }

  /** Returns true if a time has come, and otherwise remembers to wake up for it. */
  private boolean isDue(long time, long now) {
    wakeAt = time > now ? Math.min(wakeAt, time) : wakeAt;
    return time <= now;
  }

  private static long later(long time, long nanos) {
    return time == NEVER ? NEVER : time + nanos;
  }

  /** Returns the size of the messages that wait for a thread. */
  long waitingBytes() {
    return leases.waitingBytes();
  }

  boolean isStopping() {
    return stopDeadline != NEVER;
  }

  /** Returns the next call to run, or null. */
  Call<?> next(long now) {
    wakeAt = NEVER;
    if (isStopping()) {
      endIfDue(now);
    } else {
      returnOverdue(now);
    }
    if (isOver || !isDue(pausedUntil, now)) {
      return null;
    }
    if (uncarried != null) {
      Update acknowledgement = uncarried;
      uncarried = null;
      return send(acknowledgement, now);
    }
    Call<?> call = isStopping() ? nextToStop(now) : nextToFetch(now);
    return call != null ? call : nextUpdate(now);
  }

  private void returnOverdue(long now) {
    long nanos = prefetch.maxWaitNanos(leases.isOrdered());
    leases.postponeSuspects(NANOSECONDS.toMillis(5 * nanos), now);
    if (!isDue(leases.overdueAt(nanos), now)) {
      return;
    }
    if (leases.hasIdleThread()) {
      leases.returnWaiting(lease -> leases.overdueAt(lease, nanos) <= now, now);
      returnOverdue(now);
    } else {
      leases.returnWaiting(lease -> true, now);
      prefetch.clogged();
      returnsNextMessages = fetches.isFetching();
    }
  }

  private record Description(Map<String, Object> settings, long retryRoom) {}

  private Call<?> nextToFetch(long now) {
    if (describing == null
        && (!knowsTopic || now - describedAt > DESCRIBE_NANOS || pauses.needsRoom(now))) {
      describing =
          new Call<>(
              route,
              Change.alone(topicRequest().with(Headers.RETRY_ROOM, "true")),
              Retry.IDEMPOTENT,
              response ->
                  new Description(
                      Replies.info(response.json()).settings(),
                      response.json().number("retryRoom", 0)),
              route.deadline(now, 0));
      return describing;
    }
    if (fetches.isBusy()) {
      return null;
    }
    Call<?> preparation = fetches.prepare(now);
    if (preparation != null || !knowsTopic || !isDue(pauses.restsUntil(), now)) {
      return preparation;
    }
    int window = Math.min(prefetch.window(leases.isOrdered()), limit());
    window =
        Math.min(
            window,
            Math.max(settings.threads, pauses.room(now) - leases.unacknowledged() + leases.work()));
    int max = Math.min(limit() - leases.unacknowledged(), window - leases.work());
    long bytes = Math.min(prefetch.maxBytes(), Prefetch.MAX_WAITING_BYTES - waitingBytes());
    boolean isWorthIt =
        !leases.hasWaiting()
            || (leases.hasIdleThread() && !leases.canStart(now))
            || (2 * max >= window && 2 * bytes >= prefetch.maxBytes());
    boolean hasRoom = max > 0 && bytes > 0 && (leases.isOrdered() || !leases.isReturning());
    // A quick handler finishes all in a fraction of a round trip, and then one request does the
    // work of two.
    if (fetches.isUnanswered()
        || (hasRoom && isWorthIt && (leases.isAllHandled() || isDue(gatherUntil, now)))) {
      hasFinishedGroup = false;
      return fetches.fetch(lease(max, bytes, window), leases.acknowledgement(), now);
    }
    return null;
  }

  private int limit() {
    return settings.maxUnacknowledged(fetches.prefetches());
  }

  private Map<String, Object> lease(int max, long bytes, int window) {
    // A lease must outlast the transfer of its messages.
    long millis =
        Math.clamp(
            NANOSECONDS.toMillis(3 * lastFetchNanos),
            settings.leaseMillis,
            ConsumerSettings.MAX_LEASE_MILLIS);
    if (!fetches.prefetches()) {
      return Json.object("max", Math.clamp(max, 1, MAX_PLAIN_LEASE), "leaseMillis", millis);
    }
    Map<String, Object> lease =
        Json.object(
            "max", Math.max(max, 1), "leaseMillis", millis, "aheadBytes", Math.max(bytes, 1));
    if (leases.isOrdered()) {
      // Each thread is to get a group of its own. If there seem to be fewer, each may have more.
      int groups = leases.groups() == 0 ? settings.threads : leases.groups() + 1;
      lease.put("perGroup", Math.ceilDiv(window, Math.min(groups, settings.threads)));
    }
    return lease;
  }

  private Call<?> nextToStop(long now) {
    if (fetches.isBusy()) {
      return null;
    }
    if (fetches.isUnanswered()) {
      return fetches.fetchLast(lease(1, 1, 1), leases.acknowledgement(), now);
    }
    return fetches.isOpen() ? fetches.close(now) : null;
  }

  private Call<?> nextUpdate(long now) {
    Update update = leases.renewal(now);
    wakeAt = Math.min(wakeAt, leases.renewAt());
    if (update == null && updates.size() < MAX_UPDATES) {
      update = leases.report();
      if (update == null && isDue(later(leases.finishedSince(), lingerNanos()), now)) {
        hasFinishedGroup = false;
        update = leases.acknowledgement();
      }
    }
    return update == null ? null : send(update, now);
  }

  private Call<?> send(Update update, long now) {
    Call<List<String>> call =
        new Call<>(route, change(update), Retry.IDEMPOTENT, Replies::stale, route.deadline(now, 0));
    updates.put(call, new Sent(update, call, now));
    return call;
  }

  private long lingerNanos() {
    boolean isPressing =
        isStopping()
            || leases.hasLastAttempts()
            || (fetches.isPolling() && (hasFinishedGroup || leases.isAllHandled()));
    return isPressing ? 0 : Math.max(LINGER_NANOS, route.link.fastestNanos() / MAX_UPDATES);
  }

  /** Repeating any of these is harmless, so they need no session. */
  private Change change(Update update) {
    List<String> receipts = update.receipts();
    return switch (update.step()) {
      case ACKNOWLEDGE -> Changes.settle("acknowledge", topic, receipts, Map.of());
      case RETURN -> Changes.settle("return", topic, receipts, Map.of());
      case RENEW -> extend(update, settings.leaseMillis, null);
      case RETRY -> extend(update, update.pauseMillis(), "failed");
      // An extension by 0 would return the messages.
      case EXPIRE -> extend(update, Math.max(1, update.pauseMillis()), null);
      case ANNOUNCE -> extend(update, settings.leaseMillis + update.pauseMillis(), "started");
    };
  }

  private Change extend(Update update, long millis, String handling) {
    Map<String, Object> parameters =
        Json.object("leaseMillis", Math.min(millis, ConsumerSettings.MAX_LEASE_MILLIS));
    if (handling != null && update.leases().getFirst().isPrefetched) {
      parameters.put("handling", handling);
    }
    return Changes.settle("extend", topic, update.receipts(), parameters);
  }

  /** Takes the end of a call. */
  void ended(Call<?> call, long now) {
    Sent sent = updates.remove(call);
    Fetches.Fetched fetched = fetches.ended(call);
    if (sent != null) {
      updated(sent, now);
    } else if (fetched != null) {
      fetched(call, fetched, now);
    } else if (call.equals(describing)) {
      if (describing.outcome()
          instanceof Outcome.Done<Description>(Description(var its, long room))) {
        pauses.allow(room, now);
        if (!knowsTopic) {
          leases.setOrdered(Boolean.TRUE.equals(its.get("ordered")));
        }
        maxDeliveries =
            its.get("maxDeliveries") instanceof Number limit ? limit.longValue() : NEVER;
        describedAt = now;
        knowsTopic = true;
      }
      describing = null;
      if (!isStopping()) {
        judge(call, now);
      }
    } else if (fetches.sessionCallEnded(call, now) && !isStopping()) {
      judge(call, now);
    }
  }

  private void fetched(Call<?> call, Fetches.Fetched fetched, long now) {
    if (fetched.isAcknowledged()) {
      leases.updated(fetched.finished(), Set.of(), now, now);
    } else {
      uncarried = fetched.finished();
    }
    leases.add(fetched.messages(), fetched.arePrefetched(), maxDeliveries, fetched.expires(), now);
    if (isStopping() || returnsNextMessages) {
      leases.returnWaiting(lease -> true, now);
    }
    returnsNextMessages &= fetches.isUnanswered();
    if (!fetched.messages().isEmpty()) {
      lastFetchNanos = call.transferNanos();
      long bytes = fetched.messages().stream().mapToLong(message -> message.size).sum();
      prefetch.fetched(bytes, call.transferNanos(), call.attemptNanos());
      gatherUntil = now + Math.min(prefetch.fetchNanos() / 3, LINGER_NANOS);
    } else if (call.outcome() instanceof Outcome.Refused<?> refused
        && refused.code() == ErrorCode.BUSY) {
      prefetch.shrink();
    }
    if (!isStopping()) {
      judge(call, now);
    }
  }

  private void updated(Sent sent, long now) {
    Update update = sent.update();
    boolean mayRetry = judge(sent.call(), now);
    List<String> stale =
        sent.call().outcome() instanceof Outcome.Done<List<String>>(List<String> some)
            ? some
            : null;
    if (stale == null && mayRetry && !sent.call().wasRefusedByNodeAs(ErrorCode.RECEIPT_STALE)) {
      leases.unanswered(update, now);
      return;
    }
    if (update.step() == Lease.Step.RETRY || update.step() == Lease.Step.EXPIRE) {
      update.leases().forEach(lease -> pauses.waits(update.pauseMillis(), now));
    }
    int lost =
        leases.updated(
            update, Set.copyOf(stale == null ? update.receipts() : stale), sent.at(), now);
    if (lost > 0) {
      log.problem("the leases of " + lost + " messages have ended early", false);
    }
  }

  /** Pauses after a call that has failed. Returns false, and stops, if no retry can help. */
  private boolean judge(Call<?> call, long now) {
    if (call.outcome() instanceof Outcome.Done
        || call.wasRefusedByNodeAs(ErrorCode.QUEUE_EMPTY)
        || call.wasRefusedByNodeAs(ErrorCode.RECEIPT_STALE)
        || call.wasRefusedByNodeAs(ErrorCode.SESSION_UNKNOWN)) {
      refusedSince = knowsTopic && fetches.isOpen() ? NEVER : refusedSince;
      return true;
    }
    Optional<Call.Rejection> rejection = call.rejection();
    if (rejection.isPresent()) {
      refusedSince = Math.min(refusedSince, rejection.get().since());
      if (now - refusedSince >= graceNanos(rejection.get())) {
        fail(new Outcome.Refused<>(rejection.get().code(), rejection.get().detail()), now);
        return false;
      }
    }
    if (result == null) {
      log.problem("trying again after: " + call.outcome().detail(), false);
    }
    pausedUntil = now + PAUSE_NANOS;
    return true;
  }

  /**
   * Returns how long a refusal is retried. That of a proxy is an outage like any other, unless the
   * URL has never led to a node. A token that has worked may be just being replaced.
   */
  private long graceNanos(Call.Rejection rejection) {
    if (!rejection.isFromNode()) {
      return knowsTopic && route.leadsToMq() ? NEVER : GRACE_NANOS;
    }
    return knowsTopic && rejection.code() == ErrorCode.UNAUTHORIZED ? GRACE_NANOS : 0;
  }

  private void fail(Outcome<Long> outcome, long now) {
    if (failure == null) {
      failure = outcome;
      log.problem("stopping: " + outcome.detail(), true);
    }
    stop(CLOSE_MILLIS, now);
  }

  /** Returns true if an idle thread should call {@link #start}. */
  boolean canStart(long now) {
    return leases.canStart(now);
  }

  /** Returns the next message for the handler, or null. */
  Lease start(long now) {
    return leases.start(now);
  }

  /** Notes that the handler has returned or thrown. */
  void handled(Lease lease, boolean succeeded, long now) {
    if (result != null) {
      return; // It was interrupted, so its return does not mean that it has finished.
    }
    long nanos = now - lease.startedAt;
    prefetch.handled(nanos);
    if (succeeded) {
      handled++;
      hasFinishedGroup |= leases.succeeded(lease, now);
    } else {
      long cost = prefetch.cost(nanos, lease.message.size, limit());
      leases.failed(lease, pauses.pauseMillis(lease.message.attempt(), cost, now), now);
    }
  }

  /** Begins to close. A later call can only shorten the time. */
  void stop(long timeoutMillis, long now) {
    long nanos = MILLISECONDS.toNanos(Math.max(0, timeoutMillis));
    stopDeadline = Math.min(stopDeadline, now + Math.min(nanos, NEVER / 2));
    leases.returnAll(now);
    fetches.stop();
    if (describing != null) {
      describing.stopRetrying();
    }
  }

  /** Ends the consumer at once, because its driver cannot go on. */
  void abort(Throwable cause, long now) {
    failure =
        failure != null ? failure : new Outcome.Unknown<>("the consumer has failed: " + cause);
    stop(0, now);
  }

  private void endIfDue(long now) {
    boolean holdsNothing = leases.isEmpty() && !fetches.isUnanswered() && !fetches.isFetching();
    boolean isTidy = holdsNothing && !fetches.isBusy() && !fetches.isOpen();
    if (result == null && (isTidy || isDue(stopDeadline, now))) {
      Outcome<Long> timedOut =
          new Outcome.Unknown<>("closing timed out; unfinished messages will be delivered again");
      result = failure != null ? failure : holdsNothing ? new Outcome.Done<>(handled) : timedOut;
      leases.abandonRunning();
    }
    isOver = result != null && (isTidy || isDue(stopDeadline + GRACE_NANOS, now));
  }
}
