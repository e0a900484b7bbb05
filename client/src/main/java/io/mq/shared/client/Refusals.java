package io.mq.shared.client;

import io.mq.shared.wire.ErrorCode;
import java.util.Locale;

/** Reads the responses that report no success, also those of proxies and other programs. */
final class Refusals {

  private Refusals() {}

  static String detail(ErrorCode code, Reply response) {
    if (!response.detail().isEmpty()) {
      return response.detail();
    }
    return switch (code) {
      case TOPIC_UNKNOWN -> "the topic does not exist";
      case TOPIC_EXISTS -> "the topic already exists";
      case QUEUE_EMPTY -> "the topic is empty";
      case TOO_LARGE -> "the request is too large for the node or a proxy, which names no limit";
      case BAD_REQUEST -> "the node refused the request with status " + response.status();
      default -> code.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    };
  }

  /** Returns the {@code Mq-Error} of a response, or else derives the code from the HTTP status. */
  static ErrorCode code(
      HttpRequest request, Reply response, boolean isInSession, boolean asksForLeader) {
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
    if (request.path().startsWith("/message/")
        && meansEmpty(response, isInSession, asksForLeader)) {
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
  private static boolean meansEmpty(Reply response, boolean isInSession, boolean asksForLeader) {
    if (response.errorCode().isPresent()) {
      return false; // A code of a later release.
    }
    return switch (response.status()) {
      case 307, 401, 403, 408, 429 -> false;
      case 400, 404 -> response.reportsFailure() || asksForLeader;
      case 500 -> response.reportsFailure() && !isInSession;
      default -> response.reportsFailure() && response.status() < 500;
    };
  }
}
