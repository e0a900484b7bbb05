package io.mq.node.sim;

import io.mq.node.raft.Greeting;
import io.mq.node.raft.RaftCore;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The connections between simulated servers. Like real ones, they exist only between nodes of which
 * one knows the other, begin with greetings, and close if either side objects.
 */
final class ServerNetwork {

  private static final long DIAL_MILLIS = 200;
  private static final long MAX_DELAY_NANOS = 3 * Scheduler.MILLIS;

  private static final class Connection {
    private long lastArrivalNanos;
  }

  private final Site site;
  private final RandomGenerator random;
  private final Map<NodeId, ServerProcess> running = new TreeMap<>();
  private final Map<Integer, Connection> connections = new TreeMap<>();
  private final Set<NodeId> isolated = new TreeSet<>();

  ServerNetwork(Site site) {
    this.site = site;
    this.random = site.seeds().of("network of servers");
  }

  void started(NodeId node, ServerProcess process) {
    running.put(node, process);
    site.within(DIAL_MILLIS, random, () -> dial(node, process));
  }

  void stopped(NodeId node) {
    running.remove(node);
    running.keySet().forEach(peer -> close(node, peer));
  }

  /** Cuts these nodes off from the others, in place of any earlier partition. */
  void partition(List<NodeId> side) {
    isolated.clear();
    isolated.addAll(side);
    for (NodeId node : side) {
      running.keySet().stream().filter(it -> !side.contains(it)).forEach(it -> close(node, it));
    }
  }

  boolean isConnected(NodeId one, NodeId other) {
    return connections.containsKey(key(one, other));
  }

  Optional<ServerProcess> process(NodeId node) {
    return Optional.ofNullable(running.get(node));
  }

  /** Returns true if a running node keeps dialing another, and they exchange greetings. */
  boolean greets(NodeId node, NodeId peer) {
    ServerProcess dialer = running.get(node);
    ServerProcess dialed = running.get(peer);
    return dialer != null
        && dialed != null
        && knows(dialer.core(), peer)
        && isolated.contains(node) == isolated.contains(peer)
        && dialer.formats().overlap(dialed.formats());
  }

  private static int key(NodeId one, NodeId other) {
    return Math.min(one.number(), other.number()) << 16 | Math.max(one.number(), other.number());
  }

  private void dial(NodeId node, ServerProcess process) {
    for (NodeId peer : List.copyOf(running.keySet())) {
      if (process.isAlive() && !peer.equals(node) && running.containsKey(peer)) {
        RaftCore own = process.core();
        if (rejects(own, peer) || rejects(running.get(peer).core(), node)) {
          close(node, peer);
          turnAway(node, peer);
        } else if (greets(node, peer)
            && !isConnected(node, peer)
            && greet(node, peer)
            && greet(peer, node)) {
          connections.put(key(node, peer), new Connection());
          announce(node, peer);
          announce(peer, node);
        }
      }
    }
    if (process.isAlive()) {
      site.within(DIAL_MILLIS, random, () -> dial(node, process));
    }
  }

  private void turnAway(NodeId node, NodeId peer) {
    if (greets(node, peer)) {
      ServerProcess dialer = running.get(node);
      ServerProcess dialed = running.get(peer);
      dialed.checkForRival(node, dialer.greeting(peer));
      dialer.checkForRival(peer, dialed.greeting(node));
    }
  }

  private static boolean knows(RaftCore core, NodeId peer) {
    return core.addresses().containsKey(peer);
  }

  private static boolean rejects(RaftCore core, NodeId peer) {
    return core.configuration().isOutside(peer) && !knows(core, peer);
  }

  /** The dialed node answers with its own greeting even if it objects. */
  private boolean greet(NodeId from, NodeId to) {
    ServerProcess dialer = running.get(from);
    ServerProcess dialed = running.get(to);
    if (dialer == null || dialed == null) {
      return false;
    }
    boolean isAccepted = dialed.meet(from, dialer.greeting(to));
    Greeting answer = dialed.greeting(from);
    return dialer.meet(to, answer) && isAccepted;
  }

  void greetAgain(NodeId node) {
    for (NodeId peer : List.copyOf(running.keySet())) {
      if (isConnected(node, peer) && !greet(node, peer)) {
        close(node, peer);
      }
    }
  }

  private void announce(NodeId node, NodeId peer) {
    ServerProcess process = running.get(node);
    if (process != null && running.containsKey(peer)) {
      int newestFormat = running.get(peer).formats().newest();
      process.run(
          () -> {
            process.replica().supports(peer, newestFormat);
            process.replica().wantsDigests(peer);
            process.replica().linkUp(peer);
          });
    }
  }

  private void close(NodeId one, NodeId other) {
    if (connections.remove(key(one, other)) != null) {
      reportClosed(one, other);
      reportClosed(other, one);
    }
  }

  private void reportClosed(NodeId node, NodeId peer) {
    ServerProcess process = running.get(node);
    if (process != null) {
      site.scheduler().after(0, () -> process.run(() -> process.replica().linkDown(peer)));
    }
  }

  void send(NodeId from, NodeId to, ByteBuffer message) {
    Connection connection = connections.get(key(from, to));
    if (connection == null) {
      return;
    }
    long arrival = site.scheduler().nowNanos() + random.nextLong(MAX_DELAY_NANOS);
    connection.lastArrivalNanos = Math.max(connection.lastArrivalNanos, arrival);
    site.scheduler().at(connection.lastArrivalNanos, () -> arrive(connection, from, to, message));
  }

  private void arrive(Connection connection, NodeId from, NodeId to, ByteBuffer message) {
    if (connection.equals(connections.get(key(from, to)))) {
      site.trace(to, () -> "from " + from + ": " + Narrator.describe(message));
      ServerProcess receiver = running.get(to);
      receiver.run(() -> receiver.replica().received(from, message));
    }
  }
}
