package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.Escape;
import io.mq.shared.client.Outcome;
import io.mq.shared.text.Suggestions;
import io.mq.shared.wire.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A request was refused by the cluster, or its outcome is unknown. */
public final class RequestException extends RuntimeException {

  private final Optional<ErrorCode> code;
  private final Optional<String> unknownTopic;

  private RequestException(Optional<ErrorCode> code, String message) {
    this(code, message, Optional.empty());
  }

  private RequestException(
      Optional<ErrorCode> code, String message, Optional<String> unknownTopic) {
    super(message);
    this.code = code;
    this.unknownTopic = unknownTopic;
  }

  /** Returns an exception that suggests the topics that a mistyped one resembles, or this one. */
  public RequestException suggesting(Supplier<List<String>> topics) {
    List<String> near =
        unknownTopic.map(topic -> Suggestions.of(topic, topics.get())).orElse(List.of());
    return near.isEmpty()
        ? this
        : new RequestException(
            code, "there is no topic " + unknownTopic.orElseThrow() + Suggestions.ending(near));
  }

  /**
   * Returns an exception for people. If no leader has answered, it says whether the request may
   * have had an effect, and why.
   *
   * @param state empty if mqctl knows only the URLs of the cluster
   * @param unconfirmed the sentence for an unknown outcome
   * @param unanswered the sentence for a request that had no effect
   * @param isVerbose whether to quote the client's last error even if the cause is known
   */
  public RequestException explained(
      Optional<ClusterState> state, String unconfirmed, String unanswered, boolean isVerbose) {
    String detail = state.map(it -> FailureCause.withNames(getMessage(), it)).orElse(getMessage());
    if (code.isPresent() && code.get() != ErrorCode.NO_LEADER) {
      return new RequestException(code, detail);
    }
    Optional<Diagnosis> found = state.flatMap(FailureCause::diagnose);
    boolean hasCause = found.filter(it -> !it.serves() || !it.reasons().isEmpty()).isPresent();
    return new RequestException(
        code,
        (code.isEmpty() ? unconfirmed : unanswered)
            + (hasCause && !isVerbose ? "" : " The client reports: " + detail)
            + found.map(it -> " " + FailureCause.describe(it)).orElse(""));
  }

  RequestException withMessage(String message) {
    return new RequestException(code, message, unknownTopic);
  }

  /** Returns why the request was refused; empty if the outcome is unknown. */
  public Optional<ErrorCode> code() {
    return code;
  }

  /** Like {@link #require(Outcome)}, but names the topic of the request. */
  public static <T> T require(String topic, Outcome<T> outcome) {
    if (outcome instanceof Outcome.Refused<T>(ErrorCode refusal, String detail)) {
      throw new RequestException(
          Optional.of(refusal),
          sentence(describe(topic, refusal, detail)),
          Optional.of(topic).filter(_ -> refusal == ErrorCode.TOPIC_UNKNOWN));
    }
    return require(outcome);
  }

  private static String describe(String topic, ErrorCode refusal, String detail) {
    return switch (refusal) {
      case TOPIC_UNKNOWN ->
          "there is no topic %s; create it with mqctl topic create %s"
              .formatted(topic, isTypable(topic) ? Escape.shell(topic) : "TOPIC");
      case TOPIC_EXISTS -> "topic " + topic + " already exists";
      case TOPIC_FULL -> "topic " + topic + " is full";
      case QUEUE_EMPTY -> "topic " + topic + " is empty";
      default -> detail;
    };
  }

  /** Returns true if a name is no option, and all shells read it alike between single quotes. */
  private static boolean isTypable(String topic) {
    return topic.matches("[\\p{L}\\p{N}_][^'\\\\\\p{C}]*") && !topic.endsWith(".");
  }

  /** Returns the result of a successful request and throws for any other outcome. */
  public static <T> T require(Outcome<T> outcome) {
    return switch (outcome) {
      case Outcome.Done<T>(T value) -> value;
      case Outcome.Refused<T>(ErrorCode refusal, String detail) ->
          throw new RequestException(Optional.of(refusal), sentence(detail));
      case Outcome.Unknown<T>(String detail) ->
          throw new RequestException(Optional.empty(), sentence(detail));
    };
  }

  private static String sentence(String detail) {
    return detail.endsWith(".") ? detail : detail + ".";
  }
}
