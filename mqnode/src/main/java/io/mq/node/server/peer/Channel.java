package io.mq.node.server.peer;

import java.util.Arrays;
import java.util.Optional;

/** The purpose of a connection between two nodes. */
enum Channel {
  /** Carries Raft messages. Losing it is reported to the node as a lost link. */
  LINK("link", "link"),

  /** Carries snapshot pieces and their acknowledgements. Losing it is not reported. */
  SNAPSHOT("snapshot", "snapshot connection"),

  /** Carries the requests that a follower forwards, and their responses; see {@link Pipe}. */
  FORWARD("forward", "forwarding connection");

  /**
   * Limit on the messages that wait to be sent on a connection. Fits one with the largest allowed
   * body. OkHttp closes a connection at 16 MiB.
   */
  static final long MAX_QUEUED_BYTES = 12L << 20;

  private final String word;
  private final String title;

  Channel(String word, String title) {
    this.word = word;
    this.title = title;
  }

  static Optional<Channel> of(String word) {
    return Arrays.stream(values()).filter(channel -> channel.word.equals(word)).findFirst();
  }

  /** Returns the name used in the handshake. */
  String word() {
    return word;
  }

  /** Returns the name used in log lines. */
  String title() {
    return title;
  }
}
