package io.mq.shared.fault;

import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A fault as requested from a node.
 *
 * @param direction of the affected messages; used by network effects only
 * @param peers the other ends; empty for all nodes, which leaves out {@link NodeId#CLIENT}
 * @param messages the affected types; empty for all
 * @param port the TCP or UDP port at either end of the affected packets; 0 for all traffic
 * @param seed of random choices; if empty, the node chooses one
 * @param leaseMillis after which the node clears the fault by itself
 */
public record FaultSpec(
    Effect effect,
    Direction direction,
    SortedSet<NodeId> peers,
    SortedSet<MessageType> messages,
    int port,
    OptionalLong seed,
    long leaseMillis) {

  public static final long DEFAULT_LEASE_MILLIS = 60_000;
  public static final long MAX_LEASE_MILLIS = 7 * 24 * 3_600_000L;

  /** The limit on nodes that mqctl has not started on this machine, which may be in production. */
  public static final long MAX_REMOTE_LEASE_MILLIS = 3_600_000;

  public static final int MAX_PORT = 65_535;

  /**
   * Copies the sets.
   *
   * @throws IllegalArgumentException if the lease or the port is out of range
   */
  public FaultSpec {
    FaultFields.checkRange("leaseMillis", leaseMillis, 1, MAX_LEASE_MILLIS);
    FaultFields.checkRange("port", port, 0, MAX_PORT);
    peers = Collections.unmodifiableSortedSet(new TreeSet<>(peers));
    messages = Collections.unmodifiableSortedSet(new TreeSet<>(messages));
  }

  /** Returns a fault of all messages between a node and its peers, in both directions. */
  public static FaultSpec network(NetworkEffect effect, long leaseMillis) {
    return new FaultSpec(
        effect,
        Direction.BOTH,
        new TreeSet<>(),
        new TreeSet<>(),
        0,
        OptionalLong.empty(),
        leaseMillis);
  }

  /** Returns the same fault in one direction. */
  public FaultSpec with(Direction other) {
    return new FaultSpec(effect, other, peers, messages, port, seed, leaseMillis);
  }

  /** Returns the same fault between the node and these peers. */
  public FaultSpec between(Collection<NodeId> others) {
    return new FaultSpec(
        effect, direction, new TreeSet<>(others), messages, port, seed, leaseMillis);
  }

  /** Returns the same fault of these messages. */
  public FaultSpec only(Collection<MessageType> types) {
    return new FaultSpec(effect, direction, peers, new TreeSet<>(types), port, seed, leaseMillis);
  }

  /** Returns the same fault of the packets from or to this port. */
  public FaultSpec onPort(int number) {
    return new FaultSpec(effect, direction, peers, messages, number, seed, leaseMillis);
  }

  /** Returns the same fault with another lease. */
  public FaultSpec lasting(long millis) {
    return new FaultSpec(effect, direction, peers, messages, port, seed, millis);
  }

  /** Returns the same fault with that seed. */
  public FaultSpec seeded(long number) {
    return new FaultSpec(
        effect, direction, peers, messages, port, OptionalLong.of(number), leaseMillis);
  }

  /** Returns true if a message to ({@code OUT}) or from ({@code IN}) a peer is affected. */
  public boolean touches(Direction way, NodeId peer) {
    return effect instanceof NetworkEffect
        && direction.covers(way)
        && (peers.isEmpty() ? !peer.equals(NodeId.CLIENT) : peers.contains(peer));
  }

  /** Returns true if nothing passes on the links that it {@link #touches}. */
  public boolean cutsAllTraffic() {
    return effect instanceof Effect.Block && messages.isEmpty() && port == 0;
  }

  /**
   * Rejects a fault that selects a port or the clients, which only a sandbox can tell apart.
   *
   * @throws IllegalArgumentException if it does
   */
  public void requireNoSandbox() {
    if (port != 0 || peers.contains(NodeId.CLIENT)) {
      throw new IllegalArgumentException(
          "a fault of one port or of the clients' links needs sandbox: true in the cluster file");
    }
  }

  /** Returns a short form for people, such as {@code drop 10% out n2 n3 append}. */
  public String describe() {
    StringBuilder text = new StringBuilder(effect.describe());
    if (effect instanceof NetworkEffect) {
      text.append(' ').append(direction);
      peers.forEach(peer -> text.append(' ').append(peer));
      messages.forEach(type -> text.append(' ').append(type));
      text.append(port == 0 ? "" : " port " + port);
    }
    if (effect.isRandom() && seed.isPresent()) {
      text.append(" seed ").append(seed.getAsLong());
    }
    return text.toString();
  }
}
