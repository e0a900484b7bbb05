package io.mq.node.main;

/** A node cannot start. The message is shown to the user. */
final class StartFailedException extends Exception {

  StartFailedException(String message) {
    super(message);
  }

  StartFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
