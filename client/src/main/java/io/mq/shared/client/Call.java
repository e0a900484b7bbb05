package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.mq.shared.tls.TlsFileException;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import okhttp3.HttpUrl;

/**
 * Decides where a request goes next, until it gets a final response or times out. Remembers whether
 * an attempt may have taken effect, which decides between refused and unknown (lessons 33 and 36).
 *
 * <p>Pure. Its driver repeats {@link #begin}, then {@link #answered} or {@link #lost}, a pause and
 * {@link #resume}, until there is an {@link #outcome}. One thread uses it at a time.
 *
 * @param <T> the result of a successful request
 */
final class Call<T> {

  /** Reads a successful response. */
  interface Reader<T> {
    T read(Reply response) throws IOException;
  }

  /** Whether a request may be retried after an attempt that may have taken effect. */
  enum Retry {
    /** It changes nothing, or nothing more when it is repeated. */
    IDEMPOTENT,
    /** It has a session and a sequence number. */
    IN_SESSION,
    /** A retry could take effect twice. */
    NEVER
  }

  /** What to send now, and where. */
  record Attempt(String url, Change change, Patience patience) {}

  /**
   * A response after which the same request would be refused again.
   *
   * @param isFromNode false if it may come from a proxy or another program
   * @param since when the call was first answered so
   */
  record Rejection(ErrorCode code, String detail, boolean isFromNode, long since) {}

  private static final long MAX_SILENCE_MILLIS = 5_000;

  /** Without retries there is no reason to give up early. */
  private static final long ENDLESS_NANOS = Long.MAX_VALUE / 2;

  /** Together with the pauses, about as long as an election takes. */
  private static final int MAX_IGNORED_REDIRECTS = 7;

  /** So that a call ends even if something cuts each of its transfers short. */
  private static final int MAX_CREDITS = 5;

  /** Such a request is not sent again on the chance that a node leads. Its status says so first. */
  private static final int LARGE_CHARS = 64 << 10;

  /** How many nodes are asked for that. Behind a load balancer, the leader may never be the one. */
  private static final int SCOUTS = 8;

  private final Route route;
  private final Change change;
  private final Retry retry;
  private final Reader<T> reader;
  private final Deadline deadline;
  private boolean givesUpWhenFull;
  private boolean mayWait = true;
  private volatile boolean isLastAttempt;
  private volatile long heldUntil;

  private long silenceMillis;
  private long connectMillis;
  private int unreachedNodes;
  private int credits;
  private int scouts;
  private boolean isScouting;
  private boolean asksForForwarding;

  /** Whether the next attempt asks for the status, to learn what has answered 404. */
  private boolean asksWhatAnswers;

  private long creditedNanos;
  private volatile String lastNode = "";
  private String hangingNode = "";
  private int ignoredRedirects;
  private long attemptStart;
  private long attemptNanos;
  private long waitNanos;
  private long pauseMillis;
  private boolean waitsForRoom;
  private boolean mayHaveTakenEffect;
  private Optional<Rejection> rejection = Optional.empty();
  private String lastError = "no node was asked";

  /** The last refusal; empty again once a node could not be reached. */
  private Optional<Outcome.Refused<T>> lastRefusal = Optional.empty();

  private Outcome<T> outcome;

  Call(Route route, Change change, Retry retry, Reader<T> reader, Deadline deadline) {
    this.route = route;
    this.change = change;
    this.retry = retry;
    this.reader = reader;
    this.deadline = deadline;
    this.silenceMillis = route.settings.tryTimeoutMillis();
    this.connectMillis = route.settings.connectTimeoutMillis();
  }

  /** Makes a refusal for lack of room final, for a caller that can try again with less. */
  void giveUpWhenFull() {
    givesUpWhenFull = true;
  }

  /** Marks a request that only prepares one which waits for a message, and shares its deadline. */
  void neverWait() {
    mayWait = false;
  }

  /** Ends the call after its first attempt, or the one under way. Any thread may call this. */
  void stopRetrying() {
    isLastAttempt = true;
  }

  /** Lets the node be silent until then, because the request waits for an earlier one. */
  void holdUntil(long time) {
    heldUntil = time;
  }

  /** Notes that an earlier call has sent the same request, and got no answer. */
  void repeatUnanswered() {
    mayHaveTakenEffect = true;
  }

  /** Ends a call that has not begun. */
  void skip(Outcome<T> result) {
    outcome = result;
  }

  /** Returns null until the call has ended. */
  Outcome<T> outcome() {
    return outcome;
  }

  /** Returns true if an attempt was left without a definite answer. */
  boolean mayHaveTakenEffect() {
    return mayHaveTakenEffect || outcome instanceof Outcome.Unknown;
  }

  Optional<Rejection> rejection() {
    return rejection;
  }

  boolean wasRefusedByNodeAs(ErrorCode code) {
    return rejection.filter(Rejection::isFromNode).map(Rejection::code).orElse(null) == code;
  }

  /** Returns true if the session expired before the request could take effect. */
  boolean needsNewSession() {
    return rejection.map(Rejection::code).orElse(null) == ErrorCode.SESSION_UNKNOWN
        && !mayHaveTakenEffect;
  }

  /** Returns the URL of the node of the last attempt. */
  String lastNode() {
    return lastNode;
  }

  /** Returns false if its attempt has gone to another node. Any thread may call this. */
  boolean mayBeAt(String url) {
    return lastNode.isEmpty() || lastNode.equals(url);
  }

  /** Returns true if the next attempt lets the node wait for messages. */
  boolean mayWait(long now) {
    return mayWait && deadline.waitMillis(now) > 0;
  }

  /** Returns true if the last attempt let the node wait for messages. */
  boolean hasWaited() {
    return waitNanos > 0;
  }

  /** Returns how long the last attempt that was answered took. */
  long attemptNanos() {
    return attemptNanos;
  }

  /** Returns the part of that time in which the node was certainly not waiting for messages. */
  long transferNanos() {
    return Math.max(0, attemptNanos - waitNanos);
  }

  /** Returns for how long the attempts of a call that is done were making progress. */
  long progressNanos() {
    return creditedNanos + attemptNanos;
  }

  long leftMillis(long now) {
    return deadline.leftMillis(now);
  }

  long pauseMillis() {
    return pauseMillis;
  }

  /** Returns true if the pause is for room in a full topic. */
  boolean waitsForRoom() {
    return waitsForRoom;
  }

  Attempt begin(long now) {
    lastNode = route.target();
    if (isIgnored(lastNode)) {
      route.leave(lastNode);
      lastNode = route.target();
    }
    long waitMillis = mayWait ? deadline.waitMillis(now) : 0;
    attemptStart = now;
    asksForForwarding = route.asksForForwarding(now);
    waitNanos = MILLISECONDS.toNanos(waitMillis);
    waitsForRoom = false;
    long way = connectMillis == 0 ? 0 : NANOSECONDS.toMillis(2 * route.link.usualNanos());
    Patience patience =
        new Patience(
            (int) Math.min(connectMillis + way, Integer.MAX_VALUE),
            retry == Retry.NEVER ? ENDLESS_NANOS : MILLISECONDS.toNanos(silenceMillis),
            waitNanos,
            () -> heldUntil,
            deadline.end(),
            deadline.isStrict);
    isScouting = asksWhatAnswers || (scouts > 0 && !route.knowsLeader());
    if (isScouting) {
      return new Attempt(lastNode, Change.alone(HttpRequest.of("GET", "/status")), patience);
    }
    scouts = change.request().body().length() >= LARGE_CHARS && route.leadsToMq() ? SCOUTS : 0;
    Change sent = hasWaited() ? Change.alone(change.request().waiting(waitMillis)) : change;
    return new Attempt(lastNode, sent, patience);
  }

  /**
   * Returns true for a node that has just timed out. The others may still name it as the leader
   * until they notice, and are ignored meanwhile.
   */
  private boolean isIgnored(String node) {
    return node.equals(hangingNode) && ignoredRedirects < MAX_IGNORED_REDIRECTS;
  }

  void answered(Reply reply, long now) {
    attemptNanos = now - attemptStart;
    unreachedNodes = 0;
    if (isScouting) {
      conclude(scouted(reply), now);
      return;
    }
    Outcome<T> known = evaluate(reply);
    if (route.listener != null) {
      report(known instanceof Outcome.Done, describe(reply));
    }
    // A node reads all of a request before it turns it away, which is slow if that is large.
    if (known == null
        && reply.status() != ErrorCode.OUTCOME_UNKNOWN.httpStatus()
        && !waitsForRoom) {
      credit(route.link.uploadNanos(change.request().body().length(), transferNanos()));
    }
    conclude(known, now);
  }

  private static String describe(Reply reply) {
    if (reply.isSuccess()) {
      return "done" + reply.entry().map(entry -> ", " + entry.replace('=', ' ')).orElse("");
    }
    return reply.status() == 307 && reply.location().isPresent()
        ? "redirect to " + reply.location().get().replaceFirst("(//[^/]*)/.*", "$1")
        : reply.errorCode().orElse("status " + reply.status());
  }

  private void report(boolean isDone, String result) {
    Consumer<AttemptReport> listener = route.listener;
    if (listener != null) {
      String request = change.request().method() + " " + change.request().path();
      listener.accept(new AttemptReport(lastNode, request, isDone, result));
    }
  }

  private Outcome<T> scouted(Reply status) {
    route.learnStatus(status);
    if (asksWhatAnswers && route.leadsToOtherProgram()) {
      return refused(ErrorCode.NOT_FOUND, rejection.orElseThrow().detail(), false);
    }
    asksWhatAnswers = false;
    scouts--;
    if (Replies.leads(status)) {
      route.learnLeader(lastNode);
    } else {
      route.leave(lastNode);
    }
    return null;
  }

  void lost(NoResponseException failure, long now) {
    report(false, failure.getMessage());
    boolean isOwnFile = failure.getCause() instanceof TlsFileException;
    if (isOwnFile || failure.getCause() instanceof ProxyLoginException) {
      ErrorCode code = isOwnFile ? ErrorCode.BAD_REQUEST : ErrorCode.UNAUTHORIZED;
      rejection = Optional.of(new Rejection(code, failure.getMessage(), true, now));
      conclude(refused(code, failure.getMessage(), false), now);
      return;
    }
    if (failure.isHanging()) {
      silenceMillis = Math.min(2 * silenceMillis, MAX_SILENCE_MILLIS);
      hangingNode = lastNode;
      ignoredRedirects = 0;
    } else if (failure.isTimeout() && ++unreachedNodes >= route.urls().size()) {
      // If no node is reached in time, the way may just be long.
      connectMillis = Math.max(connectMillis, Math.min(2 * connectMillis, MAX_SILENCE_MILLIS));
    }
    if (!failure.wasSent()) {
      route.missed(lastNode, now);
    }
    credit(failure.progressNanos());
    lastRefusal = Optional.empty();
    conclude(failed(failure.getMessage(), failure.wasSent() && !isScouting), now);
  }

  private void credit(long nanos) {
    if (nanos > 0 && credits++ < MAX_CREDITS) {
      deadline.credit(nanos);
      creditedNanos += nanos;
    }
  }

  /** Notes that no attempt could begin, because no node reports to be the leader. */
  void foundNoLeader(long now) {
    lastError = "no node reports to be the leader";
    conclude(null, now);
  }

  private void conclude(Outcome<T> known, long now) {
    outcome = known == null && isLastAttempt ? timedOut() : known;
    pauseMillis = outcome == null ? deadline.nextPauseMillis(now) : 0;
  }

  /** Ends the pause, and the call too if it is not to go on or its time is over. */
  void resume(boolean goesOn, long now) {
    boolean isTooLate =
        deadline.isOver(now) || (waitsForRoom && now + attemptNanos > deadline.end());
    if (!goesOn || isLastAttempt || isTooLate) {
      outcome = timedOut();
    }
  }

  /** Returns the outcome, or null to retry. */
  private Outcome<T> evaluate(Reply response) {
    if (response.isSuccess()) {
      try {
        if (retry == Retry.IN_SESSION && response.isForeign()) {
          throw new IOException("it is not JSON"); // Such as the login page of a proxy.
        }
        return new Outcome.Done<>(reader.read(response));
      } catch (IOException | IllegalArgumentException e) {
        return new Outcome.Unknown<>("invalid response from " + lastNode + ": " + e.getMessage());
      }
    }
    if (response.status() == 307 && response.location().isPresent()) {
      return response.errorCode().equals(Optional.of(ErrorCode.NOT_LEADER.name()))
          ? redirected(response.location().get())
          : redirectedByGateway();
    }
    if (response.status() == 404 && isFromProxyOfMq(response)) {
      lastRefusal = Optional.empty();
      return failed("status 404 from a proxy", false);
    }
    ErrorCode code =
        Refusals.code(
            change.request(), response, retry == Retry.IN_SESSION, route.settings.asksForLeader());
    return switch (code.retryRule()) {
      case NEVER -> rejected(code, response);
      case ALWAYS -> postponed(code, response);
      case WITH_SESSION -> {
        lastRefusal = Optional.empty();
        yield failed(response.errorCode().orElse("status " + response.status()), true);
      }
    };
  }

  /** A proxy that has lost its route must not be taken for a program without sessions or leases. */
  private boolean isFromProxyOfMq(Reply response) {
    return route.leadsToMq() && response.errorCode().isEmpty() && !response.reportsFailure();
  }

  private Outcome<T> postponed(ErrorCode code, Reply response) {
    lastRefusal = Optional.of(new Outcome.Refused<>(code, Refusals.detail(code, response)));
    boolean isFull = code == ErrorCode.TOPIC_FULL || code == ErrorCode.QUEUES_FULL;
    if (isFull && givesUpWhenFull && !mayHaveTakenEffect) {
      return lastRefusal.get();
    }
    waitsForRoom = code == ErrorCode.TOPIC_FULL;
    if (waitsForRoom || (isLastAttempt && code == ErrorCode.BUSY)) {
      // Only the leader says this. Forgetting it would send all other threads on a search.
      lastError = lastNode + ": " + code.name();
      return null;
    }
    return failed(code.name(), false);
  }

  /** The host that a gateway names, such as that of a login page, must not get the token. */
  private Outcome<T> redirectedByGateway() {
    String error = "status 307 from a server that is no mq node, which is not followed";
    lastRefusal =
        Optional.of(
            new Outcome.Refused<>(
                ErrorCode.NOT_FOUND,
                lastNode + ": " + error + "; check the URL, and the routes of any proxy"));
    return failed(error, false);
  }

  private Outcome<T> redirected(String location) {
    HttpUrl url = HttpUrl.parse(location);
    if (url == null) {
      return failed("redirected to the invalid URL " + location, false);
    }
    String leader = url.scheme() + "://" + url.uri().getRawAuthority();
    boolean losesTls = lastNode.startsWith("https:") && !url.isHttps();
    long now = attemptStart + attemptNanos;
    if ((losesTls || route.hasMissed(leader, now)) && route.settings.followsRedirects()) {
      route.askForForwarding(now);
      // A node redirects although it was asked to forward if a proxy has dropped the header.
      if (!asksForForwarding && !losesTls) {
        return failed("redirected to " + leader + ", which cannot be reached", false);
      }
    }
    if (losesTls) {
      return failed("redirected to " + leader + ", which is not encrypted", false);
    }
    if (!route.settings.followsRedirects()) {
      return refused(ErrorCode.NOT_LEADER, lastNode + " is not the leader; ask " + leader, false);
    }
    lastError = lastNode + " redirected to " + leader;
    if (isIgnored(leader)) {
      ignoredRedirects++;
      route.leave(lastNode);
    } else {
      route.learnLeader(leader);
    }
    return null;
  }

  private Outcome<T> rejected(ErrorCode code, Reply response) {
    String detail = Refusals.detail(code, response);
    boolean isFromNode = response.errorCode().filter(code.name()::equals).isPresent();
    rejection =
        Optional.of(
            new Rejection(
                code,
                detail,
                isFromNode,
                rejection
                    .filter(it -> it.code() == code)
                    .map(Rejection::since)
                    .orElse(attemptStart)));
    if (code == ErrorCode.NOT_FOUND && !isFromNode && !route.leadsToOtherProgram()) {
      // A gateway without a route answers just like a program without the /v1 API.
      asksWhatAnswers = true;
      lastError = lastNode + ": status " + response.status() + " for " + change.request().path();
      lastRefusal =
          Optional.of(
              new Outcome.Refused<>(
                  code, lastError + "; check the URL, and the routes of any proxy"));
      return null;
    }
    return retry != Retry.IDEMPOTENT && !code.isDefinite()
        ? new Outcome.Unknown<>(detail)
        : refused(code, detail, isFromNode);
  }

  /**
   * After an attempt that may have taken effect, only the state machine's own response to this
   * sequence number is final: others may differ from node to node.
   */
  private Outcome<T> refused(ErrorCode code, String detail, boolean namedByNode) {
    boolean isFinal =
        switch (code) {
          case TOPIC_UNKNOWN, TOPIC_EXISTS, QUEUE_EMPTY, RECEIPT_STALE -> namedByNode;
          default -> false;
        };
    return mayHaveTakenEffect && !isFinal
        ? new Outcome.Unknown<>(detail + "; an earlier attempt may have taken effect")
        : new Outcome.Refused<>(code, detail);
  }

  /** Returns the outcome of a failed attempt, or null to retry. */
  private Outcome<T> failed(String error, boolean mayTakeEffect) {
    lastError = lastNode + ": " + error;
    route.leave(lastNode);
    if (mayTakeEffect && retry != Retry.IDEMPOTENT) {
      mayHaveTakenEffect = true;
      if (retry == Retry.NEVER) {
        return new Outcome.Unknown<>(lastError + ", after the request was sent");
      }
    }
    return null;
  }

  private Outcome<T> timedOut() {
    if (mayHaveTakenEffect) {
      return new Outcome.Unknown<>("timed out; last error: " + lastError);
    }
    return lastRefusal.orElseGet(() ->
        new Outcome.Refused<>(
            ErrorCode.NO_LEADER, "no leader responded in time; last error: " + lastError));
  }
}
