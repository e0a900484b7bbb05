package io.mq.node.server.sqs;

/** A request failed with an error that AWS SDKs know. Has no stack trace, which would be slow. */
final class SqsException extends Exception {

  private final SqsError error;

  SqsException(SqsError error, String message) {
    super(message, null, false, false);
    this.error = error;
  }

  /** Returns the error of a parameter with a wrong value. */
  static SqsException invalid(String parameter, Object value, String reason) {
    return new SqsException(
        SqsError.INVALID_PARAMETER,
        "Value %s for parameter %s is invalid. Reason: %s".formatted(value, parameter, reason));
  }

  SqsError error() {
    return error;
  }
}
