package io.mq.ctl.os.sandbox.net;

import io.mq.shared.id.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Lets the machine of one host vanish without a word to its peers. Its kernel lives on, and would
 * close each connection of the killed processes, so the outlet ends those on this side alone.
 * Thread-safe.
 */
final class Outlet {

  /** By then, Linux has given up all connections whose processes have ended. */
  private static final long ORPHAN_NANOS = TimeUnit.MINUTES.toNanos(3);

  /** With more new connections than this, the old ones are no longer told from them. */
  private static final int MAX_FLOWS = 50_000;

  /** What becomes of a packet that the host sends. */
  enum Fate {
    PASSES,
    DROPPED,
    /** It is dropped, and the host gets a reset, so that it forgets the connection. */
    REFUSED
  }

  /** TCP sends again what is dropped beyond this. */
  private static final int MAX_ATTEMPTS = 1_000;

  private record Flow(int peer, int ports) {}

  private final Set<Flow> sincePlugged = new HashSet<>();

  /** False while every packet passes, so that those need no lock. */
  private volatile boolean isFiltering;

  private Set<NodeId> told = Set.of();
  private boolean isPlugged = true;
  private long pluggedNanos;

  /** Whether only new connections meet silence. */
  private boolean isDeaf;

  private final Map<Flow, Packet> attempts = new HashMap<>();

  /** Cuts the host off from all but those who are to learn of its end as after a kill. */
  synchronized void unplug(Set<NodeId> except, boolean closes) {
    isDeaf = closes;
    told = Set.copyOf(except);
    isPlugged = false;
    isFiltering = true;
    sincePlugged.clear();
  }

  /**
   * Returns the attempts to connect that are still waiting. A machine is up before its services,
   * and refuses them then. That moment is too short here for TCP to send them again by itself.
   */
  synchronized List<Packet> plugIn() {
    if (!isPlugged) {
      isPlugged = true;
      isFiltering = !isDeaf;
      isDeaf = false;
      pluggedNanos = System.nanoTime();
    }
    List<Packet> waiting = List.copyOf(attempts.values());
    attempts.clear();
    return waiting;
  }

  synchronized boolean isDeaf() {
    return isDeaf;
  }

  boolean isFiltering() {
    return isFiltering;
  }

  /** Returns true if a peer learns that the connections of the host have ended. */
  synchronized boolean tells(NodeId peer) {
    return isPlugged || isDeaf || told.contains(peer);
  }

  synchronized boolean hears(NodeId sender, Packet packet) {
    boolean waits = isDeaf && !told.contains(sender) && packet.has(Packet.SYN);
    if (waits && attempts.size() < MAX_ATTEMPTS) {
      attempts.put(new Flow(packet.source(), packet.ports()), packet);
    }
    return !waits && tells(sender);
  }

  /**
   * Takes the packets of the host in their order. A last word of an old connection may come long
   * after the host is back, so a connection counts as new only if its SYN has passed since then.
   */
  synchronized Fate meet(NodeId receiver, Packet packet) {
    if (isPlugged
        && (System.nanoTime() - pluggedNanos > ORPHAN_NANOS || sincePlugged.size() >= MAX_FLOWS)) {
      isFiltering = false;
      sincePlugged.clear();
    }
    if (!isFiltering || isDeaf || told.contains(receiver)) {
      return Fate.PASSES;
    }
    if (!isPlugged) {
      return packet.has(Packet.FIN) ? Fate.REFUSED : Fate.DROPPED;
    }
    Flow flow = new Flow(packet.destination(), packet.ports());
    if (packet.has(Packet.SYN)) {
      sincePlugged.add(flow);
    }
    if (packet.abortsConnection() && !sincePlugged.contains(flow)) {
      return Fate.DROPPED;
    }
    // A machine that has started again answers a packet of an old connection with a reset.
    return !packet.has(Packet.ACK) || packet.has(Packet.RST) || sincePlugged.contains(flow)
        ? Fate.PASSES
        : Fate.REFUSED;
  }
}
