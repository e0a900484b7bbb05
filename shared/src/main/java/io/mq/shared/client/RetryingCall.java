package io.mq.shared.client;

import io.mq.shared.tls.TlsFileException;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import okhttp3.HttpUrl;

/**
 * Sends a request to one node after the other until it gets a final response or times out.
 * Remembers whether an attempt may have taken effect, which decides between refused and unknown
 * (lessons 33 and 36). Confined to one thread.
 *
 * @param <T> the result of a successful request
 */
final class RetryingCall<T> {

  /** Reads a successful response. */
  interface Reader<T> {
    T read(Reply response) throws IOException;
  }

  /** Whether a request may be retried after an attempt that may have taken effect. */
  enum Retry {
    /** It changes nothing. */
    IDEMPOTENT,
    /** It has a session and a sequence number. */
    IN_SESSION,
    /** A retry could take effect twice. */
    NEVER
  }

  /** A deadline, and exponential backoff. The first retry is immediate. */
  static final class Backoff {
    private static final long MIN_PAUSE_MILLIS = 10;
    private static final long MAX_PAUSE_MILLIS = 200;

    /** A shorter attempt would only end in a misleading "no response". */
    private static final long MIN_ATTEMPT_MILLIS = 50;

    private final long timeoutMillis;
    private final long deadline;
    private long pauseMillis;

    Backoff(long timeoutMillis) {
      this(timeoutMillis, 0);
    }

    /**
     * Creates a deadline for a request that waits for messages.
     *
     * @param timeoutMillis time beyond {@code waitMillis} for all attempts
     */
    Backoff(long timeoutMillis, long waitMillis) {
      this.timeoutMillis = timeoutMillis;
      this.deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis + waitMillis);
    }

    /** Returns how long a node may still wait for messages. */
    long waitMillis() {
      return Math.max(0, leftMillis() - timeoutMillis);
    }

    long leftMillis() {
      return TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
    }

    boolean isOver() {
      return leftMillis() < MIN_ATTEMPT_MILLIS || Thread.currentThread().isInterrupted();
    }

    long nextPauseMillis() {
      long millis = Math.min(pauseMillis, Math.max(0, leftMillis()));
      pauseMillis = Math.clamp(pauseMillis * 2, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
      return millis;
    }

    void pause() {
      long millis = nextPauseMillis();
      if (millis > 0) {
        try {
          Thread.sleep(millis);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  private static final long MAX_ATTEMPT_MILLIS = 5_000;

  /** Together with the pauses, about as long as an election takes. */
  private static final int MAX_IGNORED_REDIRECTS = 7;

  private final MqClient client;
  private final PutBuffer buffer;
  private final Retry retry;
  private final Reader<T> reader;
  private final Backoff backoff;
  private long attemptMillis;
  private String lastNode = "";
  private String hangingNode = "";
  private int ignoredRedirects;
  private boolean mayHaveTakenEffect;
  private boolean sessionIsGone;
  private boolean givesUpWhenFull;
  private boolean mayWait = true;
  private String lastError = "no node was asked";

  /** The last refusal; empty again once a node could not be reached. */
  private Optional<Outcome.Refused<T>> lastRefusal = Optional.empty();

  RetryingCall(MqClient client, PutBuffer buffer, Retry retry, Reader<T> reader, Backoff backoff) {
    this.client = client;
    this.buffer = buffer;
    this.retry = retry;
    this.reader = reader;
    this.backoff = backoff;
    this.attemptMillis = client.settings().tryTimeoutMillis();
  }

  /** Returns true if the session expired before the request could take effect. */
  boolean needsNewSession() {
    return sessionIsGone && !mayHaveTakenEffect;
  }

  /** Returns the URL of the node of the last attempt. */
  String lastNode() {
    return lastNode;
  }

  /** Makes a refusal for lack of room final, for a caller that can try again with less. */
  void giveUpWhenFull() {
    givesUpWhenFull = true;
  }

  /** Marks a request that only prepares one which waits for a message, and shares its deadline. */
  void neverWait() {
    mayWait = false;
  }

  /** Sends a request. */
  Outcome<T> run(Change change) {
    HttpRequest request = change.request();
    do {
      if (!client.findLeader(backoff.leftMillis())) {
        lastError = "no node reports to be the leader";
        backoff.pause();
        continue;
      }
      String target = target();
      lastNode = target;
      Outcome<T> outcome;
      try {
        long left = backoff.leftMillis();
        long wait = mayWait ? backoff.waitMillis() : 0;
        // Without retries there is no reason to give up early.
        long timeout = retry == Retry.NEVER ? left : Math.min(attemptMillis + wait, left);
        Reply reply =
            wait > 0 || change.operation() == null
                ? client.http().send(target, wait > 0 ? request.waiting(wait) : request, timeout)
                : client.lane(target).send(change, timeout);
        outcome = evaluate(target, request, reply);
      } catch (NoResponseException e) {
        if (e.getCause() instanceof TlsFileException) {
          return refused(ErrorCode.BAD_REQUEST, e.getMessage(), false);
        }
        if (e.isHanging()) {
          attemptMillis = Math.min(2 * attemptMillis, MAX_ATTEMPT_MILLIS);
          hangingNode = target;
          ignoredRedirects = 0;
        }
        lastRefusal = Optional.empty();
        outcome = failed(target, e.getMessage(), e.wasSent());
      }
      if (outcome != null) {
        return outcome;
      }
    } while (!backoff.isOver());
    return timedOut();
  }

  private String target() {
    String target = client.target();
    if (isIgnored(target)) {
      client.leave(target);
      return client.target();
    }
    return target;
  }

  /**
   * Returns true for a node that has just timed out. The others may still name it as the leader
   * until they notice, and are ignored meanwhile.
   */
  private boolean isIgnored(String node) {
    return node.equals(hangingNode) && ignoredRedirects < MAX_IGNORED_REDIRECTS;
  }

  /** Returns the outcome, or null to retry. */
  private Outcome<T> evaluate(String target, HttpRequest request, Reply response) {
    if (response.isSuccess()) {
      try {
        if (retry == Retry.IN_SESSION && response.isForeign()) {
          throw new IOException("it is not JSON"); // Such as the login page of a proxy.
        }
        return new Outcome.Done<>(reader.read(response));
      } catch (IOException | IllegalArgumentException e) {
        return new Outcome.Unknown<>("invalid response from " + target + ": " + e.getMessage());
      }
    }
    if (response.status() == 307 && response.location().isPresent()) {
      return redirected(target, response.location().get());
    }
    ErrorCode code = code(request, response);
    return switch (code.retryRule()) {
      case NEVER -> refused(code, response);
      case ALWAYS -> {
        lastRefusal = Optional.of(new Outcome.Refused<>(code, detail(code, response)));
        boolean isFull = code == ErrorCode.TOPIC_FULL || code == ErrorCode.QUEUES_FULL;
        if (isFull && givesUpWhenFull && !mayHaveTakenEffect) {
          yield lastRefusal.get();
        }
        if (code == ErrorCode.TOPIC_FULL) {
          // Only the leader says this. Forgetting it would send all other threads on a search.
          lastError = target + ": " + code.name();
          yield buffer.awaitRoom(backoff.nextPauseMillis()) ? null : timedOut();
        }
        yield failed(target, code.name(), false);
      }
      case WITH_SESSION -> {
        lastRefusal = Optional.empty();
        yield failed(target, response.errorCode().orElse("status " + response.status()), true);
      }
    };
  }

  private Outcome<T> redirected(String target, String location) {
    HttpUrl url = HttpUrl.parse(location);
    if (url == null) {
      return failed(target, "redirected to the invalid URL " + location, false);
    }
    String leader = url.scheme() + "://" + url.uri().getRawAuthority();
    if (target.startsWith("https:") && !url.isHttps()) {
      return failed(target, "redirected to " + leader + ", which is not encrypted", false);
    }
    if (!client.settings().followsRedirects()) {
      return refused(ErrorCode.NOT_LEADER, target + " is not the leader; ask " + leader, false);
    }
    lastError = target + " redirected to " + leader;
    if (isIgnored(leader)) {
      ignoredRedirects++;
      client.leave(target);
    } else {
      client.learnLeader(leader);
    }
    backoff.pause();
    return null;
  }

  private Outcome<T> refused(ErrorCode code, Reply response) {
    if (code == ErrorCode.SESSION_UNKNOWN) {
      sessionIsGone = true;
    }
    String detail = detail(code, response);
    return retry != Retry.IDEMPOTENT && !code.isDefinite()
        ? new Outcome.Unknown<>(detail)
        : refused(code, detail, response.errorCode().filter(code.name()::equals).isPresent());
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
  private Outcome<T> failed(String target, String error, boolean mayTakeEffect) {
    lastError = target + ": " + error;
    client.leave(target);
    if (mayTakeEffect && retry != Retry.IDEMPOTENT) {
      mayHaveTakenEffect = true;
      if (retry == Retry.NEVER) {
        return new Outcome.Unknown<>(lastError + ", after the request was sent");
      }
    }
    backoff.pause();
    return null;
  }

  private Outcome<T> timedOut() {
    if (mayHaveTakenEffect) {
      return new Outcome.Unknown<>("timed out; last error: " + lastError);
    }
    return lastRefusal.orElseGet(
        () ->
            new Outcome.Refused<>(
                ErrorCode.NO_LEADER, "no leader responded in time; last error: " + lastError));
  }

  private static String detail(ErrorCode code, Reply response) {
    if (!response.detail().isEmpty()) {
      return response.detail();
    }
    return switch (code) {
      case TOPIC_UNKNOWN -> "the topic does not exist";
      case TOPIC_EXISTS -> "the topic already exists";
      case QUEUE_EMPTY -> "the topic is empty";
      case BAD_REQUEST -> "the node refused the request with status " + response.status();
      default -> code.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    };
  }

  /** Returns the {@code Mq-Error} of a response, or else derives the code from the HTTP status. */
  private ErrorCode code(HttpRequest request, Reply response) {
    for (ErrorCode code : ErrorCode.values()) {
      if (response.errorCode().filter(code.name()::equals).isPresent()) {
        return code;
      }
    }
    int status = response.status();
    if (request.path().startsWith("/v1/") && (status == 404 || status == 405 || status == 501)) {
      return ErrorCode.NOT_FOUND; // Another program, without the /v1 API.
    }
    if (isFromProxy(response)) {
      return ErrorCode.OUTCOME_UNKNOWN;
    }
    if (request.path().startsWith("/message/") && meansEmpty(response)) {
      return ErrorCode.QUEUE_EMPTY;
    }
    return switch (status) {
      case 200, 201, 400, 405, 415 -> ErrorCode.BAD_REQUEST;
      case 401, 403 -> ErrorCode.UNAUTHORIZED;
      case 404 -> ErrorCode.TOPIC_UNKNOWN;
      case 409 -> ErrorCode.TOPIC_EXISTS;
      case 410 -> ErrorCode.SESSION_UNKNOWN;
      case 413 -> ErrorCode.TOO_LARGE;
      case 307, 503 -> ErrorCode.NO_LEADER;

      default -> ErrorCode.INTERNAL;
    };
  }

  /**
   * Returns true for the statuses with which a proxy reports that it got no response. It may have
   * passed the request on before, even if it answers 503.
   */
  private static boolean isFromProxy(Reply response) {
    int status = response.status();
    boolean isFromNode = response.reportsFailure() || response.errorCode().isPresent();
    return status == 502 || status == 504 || (status == 503 && !isFromNode);
  }

  /**
   * Other programs have no error codes, and answer a get from an empty topic with many statuses.
   */
  private boolean meansEmpty(Reply response) {
    if (response.errorCode().isPresent()) {
      return false; // A code of a later release.
    }
    return switch (response.status()) {
      case 307, 401, 403, 408, 429 -> false;
      case 400, 404 -> response.reportsFailure() || client.settings().asksForLeader();
      case 500 -> response.reportsFailure() && retry != Retry.IN_SESSION;
      default -> response.reportsFailure() && response.status() < 500;
    };
  }
}
