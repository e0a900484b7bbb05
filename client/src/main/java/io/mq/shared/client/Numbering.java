package io.mq.shared.client;

import io.mq.shared.client.Call.Retry;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Pipelining;

/** A session in the cluster, which numbers requests so that each takes effect once. */
final class Numbering {

  private static final long UNOPENED = 0;
  private static final long RECHECK_REQUESTS = 1_000;

  /** An open session, and its last number. Nodes up to 0.7 name no format. */
  record Opened(long id, long format, long sequence) {}

  private final Route route;
  private volatile boolean isSupported;
  private long id = UNOPENED;
  private long sequence;
  private long format;

  /** The last number whose request may still take effect, or 0. */
  private long unknown;

  /**
   * Creates a session that is not open yet.
   *
   * @param isSupported false to send all requests without a session
   */
  Numbering(Route route, boolean isSupported) {
    this.route = route;
    this.isSupported = isSupported;
  }

  /** Returns false without a session, and once the nodes have turned out to have none. */
  boolean isSupported() {
    return isSupported;
  }

  boolean isOpen() {
    return id != UNOPENED;
  }

  /** Returns true if every node keeps chained puts in order, and lets consumers prefetch. */
  boolean isPipelined() {
    return isOpen() && format >= Pipelining.FORMAT;
  }

  /** Returns the call that opens it. An additional session does no harm, and expires. */
  Call<Opened> open(Deadline deadline) {
    Call<Opened> call =
        new Call<>(
            route,
            Change.alone(HttpRequest.of("POST", "/v1/sessions")),
            Retry.IDEMPOTENT,
            response -> {
              JsonObject json = response.json();
              return new Opened(json.number("session"), json.number("format", 0), 0);
            },
            deadline);
    call.neverWait();
    return call;
  }

  void opened(Opened session) {
    id = session.id();
    format = session.format();
    unknown = 0;
    sequence = session.sequence();
    route.openedSession();
  }

  /**
   * Ends the call of {@link #open} for a user's session. That also serves programs without
   * sessions, and the client closes it.
   *
   * @return the outcome of the request that needed the session, or null if that can be sent
   */
  <T> Outcome<T> openedOrDoneWithout(Outcome<Opened> outcome) {
    switch (outcome) {
      case Outcome.Done<Opened>(Opened session) -> {
        opened(session);
        route.sessions.opened(id);
      }
      case Outcome.Refused<Opened>(ErrorCode code, String detail) -> {
        if (code != ErrorCode.NOT_FOUND || !route.leadsToOtherProgram()) {
          return new Outcome.Refused<>(code, detail);
        }
        isSupported = false;
      }
      case Outcome.Unknown<Opened>(String detail) -> {
        return new Outcome.Refused<>(ErrorCode.NO_LEADER, detail); // The request was not sent.
      }
    }
    return null;
  }

  /** Returns true if it has to be opened before the next request. Takes an idle one if it can. */
  boolean needsOpening() {
    Opened idle = isSupported && !isOpen() ? route.sessions.borrow() : null;
    if (idle != null) {
      opened(idle);
    }
    return isSupported && !isOpen();
  }

  /** Takes the end of a numbered request. One that is done rules out those before it. */
  void ended(long number, Call<?> call) {
    if (call.outcome() instanceof Outcome.Done) {
      unknown = number >= unknown ? 0 : unknown;
    } else if (call.outcome() == null || call.mayHaveTakenEffect()) {
      unknown = Math.max(unknown, number);
    }
  }

  /** Returns false while a request in another session could overtake one that was made here. */
  boolean isSettled() {
    return unknown == 0;
  }

  /** Gives an open session back. Returns the call that closes it if it is not needed, or null. */
  Call<Boolean> release(long now) {
    // Replacing the sessions of an old cluster now and then shows when it has been upgraded.
    boolean isDue = !isPipelined() && sequence > RECHECK_REQUESTS;
    if (isDue || !route.sessions.offer(new Opened(id, format, sequence))) {
      return close(route.deadline(now, 0));
    }
    id = UNOPENED;
    return null;
  }

  /** Returns the number for a new request. */
  long next() {
    return ++sequence;
  }

  /** Returns the call of a request that confirms all before it, or of one without a session. */
  <T> Call<T> call(Change change, long number, Call.Reader<T> reader, Deadline deadline) {
    return isSupported
        ? new Call<>(
            route, change.numbered(id, number, number - 1), Retry.IN_SESSION, reader, deadline)
        : new Call<>(route, Change.alone(change.request()), Retry.NEVER, reader, deadline);
  }

  /** Returns the call of a put that is to take effect only if the one before it has. */
  Call<Boolean> chained(Change put, long number, long confirmed, Deadline deadline) {
    return new Call<>(
        route, put.chained(id, number, confirmed), Retry.IN_SESSION, response -> true, deadline);
  }

  /** Forgets a session that the cluster no longer knows. */
  void expired() {
    route.sessions.expired(id, isSettled());
    id = UNOPENED;
  }

  /** Forgets the session, and returns the call that closes it. If that fails, it expires. */
  Call<Boolean> close(Deadline deadline) {
    long closed = id;
    id = UNOPENED;
    return new Call<>(
        route, Change.alone(closing(closed)), Retry.IDEMPOTENT, response -> true, deadline);
  }

  static HttpRequest closing(long session) {
    return HttpRequest.of("DELETE", "/v1/sessions/" + session);
  }
}
