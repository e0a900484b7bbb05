package io.mq.node.queue.command;

import java.util.List;

/**
 * What has become of the leases that consumers took of one message {@linkplain Command.Ahead ahead}
 * of its handling. Such a lease counts as a delivery only if the handler fails.
 *
 * <p>A consumer that dies cannot say which of its messages was the cause, so a lease that expires
 * does not count. Instead, a consumer announces the start of a message whose leases keep expiring.
 * If that lease expires too, all the lost ones count.
 *
 * @param returned leases that were given back
 * @param lost leases that have expired. The latest one is among them until it ends in another way,
 *     so that an expiry need not change the message
 */
public record AheadLeases(int returned, int lost, Latest latest) {

  /** The state of the latest lease. */
  public enum Latest {
    /** It is an ordinary lease, or its consumer has said how it ended. */
    SETTLED,
    AHEAD,
    /** The consumer has announced that it starts the handler. */
    STARTED;

    /** Snapshots and hashes contain the positions in this list. */
    public static final List<Latest> STORED = List.of(SETTLED, AHEAD, STARTED);
  }

  /** The record of a message that was never leased ahead. */
  public static final AheadLeases NONE = new AheadLeases(0, 0, Latest.SETTLED);

  private static final AheadLeases FIRST = new AheadLeases(0, 1, Latest.AHEAD);

  /** Checks that an open lease is counted. */
  public AheadLeases {
    if (returned < 0 || lost < (latest == Latest.SETTLED ? 0 : 1)) {
      throw new IllegalArgumentException(returned + " returned, " + lost + " lost, " + latest);
    }
  }

  /** Returns a shared instance for the usual values, which take no memory. */
  public static AheadLeases of(int returned, int lost, Latest latest) {
    AheadLeases leases = new AheadLeases(returned, lost, latest);
    if (leases.equals(NONE)) {
      return NONE;
    }
    return leases.equals(FIRST) ? FIRST : leases;
  }

  /** Returns the record after one more lease. */
  public AheadLeases leased(boolean isAhead) {
    return isAhead ? of(returned, lost + 1, Latest.AHEAD) : of(returned, lost, Latest.SETTLED);
  }

  /** Returns the record after the latest lease was given back. */
  public AheadLeases givenBack() {
    return isOpen() ? of(returned + 1, lost - 1, Latest.SETTLED) : this;
  }

  /** Returns the record after a report on the latest lease. A consumer may repeat its reports. */
  public AheadLeases after(Command.Handling handling) {
    return switch (handling) {
      case UNREPORTED -> this;
      case STARTED -> isOpen() ? of(returned, lost, Latest.STARTED) : this;
      case FAILED -> isOpen() ? of(returned, lost - 1, Latest.SETTLED) : this;
      case UNSENT, BINARY -> isOpen() ? givenBack() : of(returned + 1, lost, latest);
    };
  }

  /** Returns true if the latest lease was taken ahead, and is neither returned nor failed. */
  public boolean isOpen() {
    return latest != Latest.SETTLED;
  }

  /** Returns how many leases are no deliveries, once the latest one is over. */
  public int uncounted() {
    return returned + (latest == Latest.STARTED ? 0 : lost);
  }

  /** Adds this record to a hash. {@link #NONE} leaves it as older formats have it. */
  public long addTo(long hash) {
    return equals(NONE) ? hash : Hashes.of(hash, returned, lost, Latest.STORED.indexOf(latest));
  }
}
