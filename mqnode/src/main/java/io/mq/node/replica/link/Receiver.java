package io.mq.node.replica.link;

import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;

/** Receives messages from peers. Thread-safe; never blocks for long. */
public interface Receiver {

  /** Handles a message from {@code from}, whose identity the connection has verified. */
  void received(NodeId from, ByteBuffer message);
}
