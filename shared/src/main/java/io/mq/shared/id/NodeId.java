package io.mq.shared.id;

import java.util.Optional;

/**
 * The identity of one member of a cluster, written {@code n1}, {@code n2}, ...
 *
 * <p>Numbers start at 1 and are never reused in a cluster, so that a node which comes back with an
 * empty disk cannot be taken for the one that voted before (lesson 26). Only programs that were
 * written for Maelstrom have an {@code n0}. Immutable.
 *
 * @param number 0 or more
 */
public record NodeId(int number) implements Comparable<NodeId> {

  /**
   * Stands for the clients' host of a sandbox at one end of a link. It is never a member, and no
   * node can have its number.
   */
  public static final NodeId CLIENT = new NodeId(Integer.MAX_VALUE);

  private static final String CLIENT_NAME = "client";

  /**
   * Checks the range.
   *
   * @throws IllegalArgumentException if {@code number} is negative
   */
  public NodeId {
    if (number < 0) {
      throw new IllegalArgumentException("a node id is n1, n2, ...; got n" + number);
    }
  }

  /** Reads {@code n3}; empty for any other text. */
  public static Optional<NodeId> parse(String text) {
    if (!text.matches("n[1-9][0-9]{0,8}")) {
      return Optional.empty();
    }
    return Optional.of(new NodeId(Integer.parseInt(text.substring(1))));
  }

  /** Reads {@code n3} or {@code n0}; empty for any other text. */
  public static Optional<NodeId> parseFromZero(String text) {
    return text.equals("n0") ? Optional.of(new NodeId(0)) : parse(text);
  }

  /** Reads one end of a link: {@code n3}, {@code n0} or {@code client}. */
  public static Optional<NodeId> parseHost(String text) {
    return text.equals(CLIENT_NAME) ? Optional.of(CLIENT) : parseFromZero(text);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NodeId that && number == that.number;
  }

  @Override
  public int hashCode() {
    return number;
  }

  @Override
  public int compareTo(NodeId other) {
    return Integer.compare(number, other.number);
  }

  @Override
  public String toString() {
    return equals(CLIENT) ? CLIENT_NAME : "n" + number;
  }
}
