package io.mq.shared.client;

import java.util.function.LongSupplier;

/**
 * How long one attempt may take.
 *
 * @param silenceNanos how long nothing may arrive, beyond what {@link Link} allows for the way
 * @param waitNanos how long the node may wait for messages first
 * @param heldUntil until when the node may hold it behind an earlier request; may become earlier
 * @param isStrict true if it ends at the deadline even while it makes progress
 */
record Patience(
    int connectMillis,
    long silenceNanos,
    long waitNanos,
    LongSupplier heldUntil,
    long deadline,
    boolean isStrict) {

  /** Returns the limits of a request that carries the operations of both. */
  Patience or(Patience other) {
    return new Patience(
        Math.max(connectMillis, other.connectMillis),
        Math.max(silenceNanos, other.silenceNanos),
        Math.max(waitNanos, other.waitNanos),
        heldUntil,
        Math.max(deadline, other.deadline),
        isStrict && other.isStrict);
  }
}
