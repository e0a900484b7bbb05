package io.mq.node.http;

/**
 * The limits that all routes of a port share. Each port has its own, so that clients cannot lock
 * out operators and peers.
 */
public record Limits(InFlightLimit inFlight, TransferBudget transfers) {

  /**
   * Returns new limits.
   *
   * @param transferBytes memory for all request bodies and responses together
   */
  public static Limits of(int maxInFlightRequests, long transferBytes) {
    return new Limits(new InFlightLimit(maxInFlightRequests), new TransferBudget(transferBytes));
  }

  /** Returns new limits for the peer port, which has few callers and bodies of at most 1 MiB. */
  public static Limits ofPeerPort() {
    return of(1024, 4 << 20);
  }
}
