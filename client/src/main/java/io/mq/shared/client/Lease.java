package io.mq.shared.client;

import java.util.Optional;

/** One message that a consumer holds. Only {@link Leases} changes it. */
final class Lease {

  /** What the cluster can be told about leases. */
  enum Step {
    RENEW,
    /** The handler is about to get the messages. */
    ANNOUNCE,
    ACKNOWLEDGE,
    /** The handler has failed. Deliver the messages again after a pause. */
    RETRY,
    /**
     * Let the leases expire after a pause. If their start was announced, all lost ones then count.
     */
    EXPIRE,
    /** No handler has seen the messages. */
    RETURN
  }

  enum State {
    WAITING,
    /** A thread is set aside for it, and the cluster has not confirmed that yet. */
    ANNOUNCING,
    ANNOUNCED,
    RUNNING,
    ENDED
  }

  /** False if the lease counts as a delivery, whatever becomes of it. */
  final boolean isPrefetched;

  /** Null once the handler is done with it, so that it takes no memory. */
  MqMessage message;

  long startedAt;

  final String receipt;
  final Optional<String> group;
  final boolean isLastAttempt;
  final boolean isSuspect;
  final long arrivedAt;
  State state = State.WAITING;

  /** The lease certainly lasts until then. */
  long expires;

  /** Whether an extension is under way, which a second one could overtake. */
  boolean isBeingExtended;

  Step step;
  long pauseMillis;

  Lease(MqMessage message, boolean isPrefetched, long maxDeliveries, long expires, long now) {
    this.message = message;
    this.isPrefetched = isPrefetched;
    this.receipt = message.receipt;
    this.group = message.group();
    this.isLastAttempt = isPrefetched && message.attempt() >= maxDeliveries;
    this.isSuspect = isLastAttempt && message.lostLeases > 0;
    this.arrivedAt = now;
    this.expires = expires;
  }
}
