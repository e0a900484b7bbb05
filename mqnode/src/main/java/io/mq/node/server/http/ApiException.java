package io.mq.node.server.http;

import io.mq.node.server.auth.DeniedException;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * A request failed. Handlers throw it or fail their future with it, and the route's API writes the
 * response.
 *
 * <p>Has no stack trace, which would be slow: polling empty queues throws thousands a second. It is
 * a {@link CompletionException} because futures wrap any other exception in one, with a stack
 * trace.
 */
public final class ApiException extends CompletionException {

  private final ErrorCode code;
  private final String leaderUrl;
  private boolean isThrottled;
  private transient NodeId leader;

  /** An error with one sentence for the caller. */
  public ApiException(ErrorCode code, String detail) {
    this(code, detail, Optional.empty());
  }

  /** An error with the URL of the leader, if known. */
  public ApiException(ErrorCode code, String detail, Optional<String> leaderUrl) {
    super(detail);
    this.code = code;
    this.leaderUrl = leaderUrl.orElse(null);
  }

  /** Returns an UNAUTHORIZED or FORBIDDEN error, whose cause tells more. */
  static ApiException denied(DeniedException cause) {
    boolean isKnown = cause.reason() == DeniedException.Reason.MISSING_RIGHT;
    ApiException error =
        new ApiException(
            isKnown ? ErrorCode.FORBIDDEN : ErrorCode.UNAUTHORIZED, cause.getMessage());
    error.initCause(cause);
    return error;
  }

  /**
   * Returns the BUSY error of a request that was not admitted, because its client floods the port.
   */
  static ApiException throttled(String detail) {
    ApiException error = new ApiException(ErrorCode.BUSY, detail);
    error.isThrottled = true;
    return error;
  }

  /** Returns true if the client must slow down. */
  public boolean isThrottled() {
    return isThrottled;
  }

  /** Returns a BAD_REQUEST error. */
  public static ApiException badRequest(String detail) {
    return new ApiException(ErrorCode.BAD_REQUEST, detail);
  }

  /** Returns the error of a request whose path means nothing. */
  public static ApiException noRoute(HttpRequest request) {
    return new ApiException(
        ErrorCode.NOT_FOUND, "no route " + request.method() + " " + request.path());
  }

  /** Returns the result of a call, or that of the fallback if the call fails with the code. */
  public static <T> T recover(ErrorCode code, Supplier<T> call, Supplier<T> fallback) {
    try {
      return call.get();
    } catch (ApiException e) {
      if (e.code() != code) {
        throw e;
      }
      return fallback.get();
    }
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }

  /** Returns the error code. */
  public ErrorCode code() {
    return code;
  }

  /** Returns the leader's URL on this kind of port, if known. */
  public Optional<String> leaderUrl() {
    return Optional.ofNullable(leaderUrl);
  }

  /** Names the leader, and returns this error. */
  public ApiException naming(Optional<NodeId> node) {
    leader = node.orElse(null);
    return this;
  }

  /** Returns the leader that the replica has named. */
  public Optional<NodeId> leader() {
    return Optional.ofNullable(leader);
  }
}
