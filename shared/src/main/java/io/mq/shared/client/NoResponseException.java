package io.mq.shared.client;

import java.io.IOException;

/** A request got no response. The message is short, such as "connection refused". */
public final class NoResponseException extends IOException {
  private final boolean connected;
  private final boolean sent;
  private final boolean timeout;

  NoResponseException(
      String message, boolean connected, boolean sent, boolean timeout, IOException cause) {
    super(message, cause);
    this.connected = connected;
    this.sent = sent;
    this.timeout = timeout;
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
