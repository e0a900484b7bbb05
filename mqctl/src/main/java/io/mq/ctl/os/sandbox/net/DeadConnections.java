package io.mq.ctl.os.sandbox.net;

import io.mq.shared.id.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiPredicate;

/**
 * The latest connections on which hosts have sent data to an address that its host has left. An
 * idle connection is never among them. Thread-safe.
 */
final class DeadConnections {

  /** A connection that is forgotten comes back with its next retransmission. */
  private static final int MAX_CONNECTIONS = 10_000;

  private record Flow(NodeId sender, int destination, int ports) {}

  private final SequencedMap<Flow, Packet> latest = new LinkedHashMap<>();

  /** Takes the headers of a packet to such an address. */
  synchronized void note(NodeId sender, Packet packet) {
    if (packet.hasTcpData()) {
      latest.putLast(new Flow(sender, packet.destination(), packet.ports()), packet);
      if (latest.size() > MAX_CONNECTIONS) {
        latest.pollFirstEntry();
      }
    }
  }

  /** Returns a reset for each connection of a host whose local and remote port pass a test. */
  synchronized List<Packet> resets(NodeId sender, BiPredicate<Integer, Integer> ports) {
    return latest.entrySet().stream()
        .filter(each -> each.getKey().sender().equals(sender))
        .map(each -> each.getValue())
        .filter(packet -> ports.test(packet.sourcePort(), packet.destinationPort()))
        .map(Packet::resetForSender)
        .toList();
  }
}
