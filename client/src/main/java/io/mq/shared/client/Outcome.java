package io.mq.shared.client;

import io.mq.shared.wire.ErrorCode;
import java.util.function.Function;

/**
 * The outcome of a request.
 *
 * @param <T> the result of a successful request
 */
public sealed interface Outcome<T> {

  /** Returns why the request failed, without a full stop; empty if it succeeded. */
  String detail();

  /** The request took effect once. */
  record Done<T>(T value) implements Outcome<T> {

    @Override
    public String detail() {
      return "";
    }
  }

  /**
   * The request did not take effect, and never will.
   *
   * @param code {@code NO_LEADER} also if no node could be reached in time
   */
  record Refused<T>(ErrorCode code, String detail) implements Outcome<T> {}

  /** The request may have taken effect, or may do so later. */
  record Unknown<T>(String detail) implements Outcome<T> {}

  /** Converts the result of a successful request. */
  default <R> Outcome<R> map(Function<? super T, ? extends R> change) {
    return switch (this) {
      case Done<T>(T value) -> new Done<>(change.apply(value));
      case Refused<T>(ErrorCode code, String detail) -> new Refused<>(code, detail);
      case Unknown<T>(String detail) -> new Unknown<>(detail);
    };
  }
}
