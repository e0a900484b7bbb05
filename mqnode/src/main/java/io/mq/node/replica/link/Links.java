package io.mq.node.replica.link;

import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;

/** Sends messages to other replicas. May drop messages; never blocks or throws. */
public interface Links {

  /** Sends or drops an encoded message. The caller must not modify the buffer afterwards. */
  void send(NodeId to, ByteBuffer message);
}
