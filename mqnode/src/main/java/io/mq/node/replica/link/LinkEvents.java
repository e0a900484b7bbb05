package io.mq.node.replica.link;

import io.mq.shared.id.NodeId;

/** Receives messages and connection events from peers. Thread-safe; never blocks for long. */
public interface LinkEvents extends Receiver {

  /** Reports the newest format that {@code peer} supports, whenever it has connected. */
  void supports(NodeId peer, int newestFormat);

  /** Reports an established connection to {@code peer}. */
  void linkUp(NodeId peer);

  /** Reports a closed or failed connection to {@code peer}. */
  void linkDown(NodeId peer);
}
