package io.mq.ctl.os.proxy;

import io.mq.shared.id.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Who has opened a connection. Finding that out can take seconds on a busy machine, so traffic
 * waits for the answer only while a fault is active. Thread-safe.
 */
record Caller(CompletableFuture<Caller.Identity> identity, NodeId target, LinkFaults faults) {

  /** What a lookup has found. */
  sealed interface Identity {
    record Node(NodeId id) implements Identity {}

    record Client() implements Identity {}

    /** The caller closed its socket before the lookup. */
    record HungUp() implements Identity {}

    record Unknown(int port) implements Identity {}
  }

  /**
   * Returns the node whose faults apply to the traffic that is about to pass. That is the target if
   * none do, because there is no fault between a node and itself. Faults that the traffic of an
   * unknown caller escapes become unproven.
   */
  synchronized NodeId node() throws InterruptedException {
    if (!identity.isDone() && !faults.isAnyActive()) {
      return target;
    }
    try {
      return switch (identity.get()) {
        case Identity.Node(NodeId id) -> id;
        case Identity.Client() -> target;
        case Identity.HungUp() ->
            faults.holdUntilUndisturbed(target) ? target : escape("it hung up too soon");
        case Identity.Unknown(int port) -> escape("from port " + port);
      };
    } catch (ExecutionException e) {
      return escape(e.getCause().toString());
    }
  }

  private NodeId escape(String detail) {
    faults.doubtAll(
        target,
        "%s exchanged data with a caller that could not be identified (%s)"
            .formatted(target, detail));
    return target;
  }
}
