package io.mq.ctl.os.sidecar;

/** The {@link Sidecar} rejects a request. The message is shown to the user. */
public final class Refusal extends Exception {

  private static final long serialVersionUID = 1L;

  private final int status;

  /** Rejects a valid request that this cluster cannot serve. */
  public Refusal(String reason) {
    this(409, reason);
  }

  Refusal(int status, String reason) {
    super(reason);
    this.status = status;
  }

  int status() {
    return status;
  }
}
