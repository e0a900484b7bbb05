package io.mq.shared.history;

import java.io.IOException;

/** Thrown for an invalid history file. The message contains the file, the line and the problem. */
public final class HistoryFormatException extends IOException {

  /** Creates an exception. */
  public HistoryFormatException(String message) {
    super(message);
  }

  /** Creates an exception with a cause. */
  public HistoryFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
