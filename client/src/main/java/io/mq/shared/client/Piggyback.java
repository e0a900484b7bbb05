package io.mq.shared.client;

import io.mq.shared.wire.ErrorCode;

/**
 * An acknowledgement that travels in the request of a lease, so that both share one round of
 * replication. It needs no session, because repeating it is harmless. Confined to one thread.
 */
final class Piggyback {

  final Change change;
  private boolean isAnswered;

  Piggyback(Change change) {
    this.change = change;
  }

  void received(Reply reply) {
    isAnswered =
        reply.isSuccess()
            || reply.errorCode().filter(ErrorCode.RECEIPT_STALE.name()::equals).isPresent();
  }

  /** Returns false if it must be sent again, as to a node that has no shared requests. */
  boolean isAnswered() {
    return isAnswered;
  }
}
