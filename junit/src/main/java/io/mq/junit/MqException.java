package io.mq.junit;

/** mqctl is missing, or could not do what a test asked for. The message says what to do. */
public final class MqException extends RuntimeException {

  MqException(String message) {
    super(message);
  }

  MqException(String message, Throwable cause) {
    super(message, cause);
  }
}
