package io.mq.node.server.peer;

import java.nio.ByteBuffer;

/**
 * A connection between two nodes. Unlike a link, it loses no message without closing. Thread-safe,
 * and never blocks.
 */
public interface Pipe {

  /** Hears of one pipe. It must not block. */
  interface Listener {

    /** Comes before any message, unless the pipe cannot be opened. */
    void opened(Pipe pipe);

    void received(ByteBuffer message);

    /** May be called more than once. */
    void closed();
  }

  /** Sends a message, and runs {@code whenSent} once the pipe has room for more, or has closed. */
  void send(ByteBuffer message, Runnable whenSent);

  void close();
}
