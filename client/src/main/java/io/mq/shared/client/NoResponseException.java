package io.mq.shared.client;

import java.io.IOException;

/** A request got no response. The message is short, such as "connection refused". */
public final class NoResponseException extends IOException {
  private final boolean connected;
  private final boolean sent;
  private final boolean timeout;
  private long progressNanos;

  NoResponseException(
      String message, boolean connected, boolean sent, boolean timeout, IOException cause) {
    super(message, cause);
    this.connected = connected;
    this.sent = sent;
    this.timeout = timeout;
  }

  /** Returns this failure as that of a request which the client has cut off. */
  NoResponseException asTimeout(long millis) {
    return new NoResponseException(noResponseWithin(millis), connected, sent, true, this);
  }

  static String noResponseWithin(long millis) {
    return "no response within " + millis + " ms";
  }

  /** Notes for how long the transfer had made progress, and returns this. */
  NoResponseException after(long nanos) {
    progressNanos = nanos;
    return this;
  }

  long progressNanos() {
    return progressNanos;
  }

  /** Returns true if the request timed out. */
  public boolean isTimeout() {
    return timeout;
  }

  /** Returns true if the node accepted the connection, and was then silent for too long. */
  boolean isHanging() {
    return timeout && connected;
  }

  /** Returns true if the request may have reached the node and taken effect. */
  public boolean wasSent() {
    return sent;
  }
}
