package io.mq.node.replica.link;

import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;

/**
 * Speaks for a node's data directory when a connection opens, in either direction. The links carry
 * the greetings and do not read them. Thread-safe.
 */
public interface Greeter {

  /** Says nothing and accepts every peer. */
  Greeter SILENT = new Greeter() {};

  /** Returns the greeting for a peer. Does not block. */
  default Optional<String> greet(NodeId peer) {
    return Optional.empty();
  }

  /**
   * Takes the greeting of a peer that this node has dialed, before any of its messages.
   *
   * @return why the peer is refused, if it is
   */
  default Optional<String> answered(NodeId peer, String greeting) {
    return Optional.empty();
  }

  /**
   * Takes the answer of a peer that this node has dialed, and that has refused it.
   *
   * @param greeting empty if it is missing or not authentic
   */
  default void refusedBy(NodeId peer, ErrorCode code, Optional<String> greeting) {}
}
