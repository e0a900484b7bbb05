package io.mq.ctl.cli.base;

import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;

/** A request was refused by the cluster, or its outcome is unknown. */
public final class RequestException extends RuntimeException {

  private final Optional<ErrorCode> code;

  private RequestException(Optional<ErrorCode> code, String message) {
    super(message);
    this.code = code;
  }

  /** Returns why the request was refused; empty if the outcome is unknown. */
  public Optional<ErrorCode> code() {
    return code;
  }

  /** Like {@link #require(Outcome)}, but names the topic of the request. */
  public static <T> T require(String topic, Outcome<T> outcome) {
    return outcome instanceof Outcome.Refused<T>(ErrorCode refusal, String detail)
        ? require(new Outcome.Refused<>(refusal, describe(topic, refusal, detail)))
        : require(outcome);
  }

  private static String describe(String topic, ErrorCode refusal, String detail) {
    return switch (refusal) {
      case TOPIC_UNKNOWN -> "there is no topic " + topic + "; mqctl topic create creates one";
      case TOPIC_EXISTS -> "topic " + topic + " already exists";
      case TOPIC_FULL -> "topic " + topic + " is full";
      case QUEUE_EMPTY -> "topic " + topic + " is empty";
      default -> detail;
    };
  }

  /** Returns the result of a successful request and throws for any other outcome. */
  public static <T> T require(Outcome<T> outcome) {
    return switch (outcome) {
      case Outcome.Done<T>(T value) -> value;
      case Outcome.Refused<T>(ErrorCode refusal, String detail) ->
          throw new RequestException(Optional.of(refusal), sentence(detail));
      case Outcome.Unknown<T>(String detail) ->
          throw new RequestException(
              Optional.empty(), "outcome unknown, it may have happened: " + sentence(detail));
    };
  }

  private static String sentence(String detail) {
    return detail.endsWith(".") ? detail : detail + ".";
  }
}
