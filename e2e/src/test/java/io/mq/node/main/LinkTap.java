package io.mq.node.main;

import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.Links;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Shows what really crosses the links of one life of a node. It sits where the replica does, so its
 * probes meet the faults of both ends, and the sockets between them. Thread-safe.
 */
public final class LinkTap {

  /** No message of Raft starts with these bytes. */
  private static final long PROBE = 0x7F70726F62650000L;

  private record Arrival(long sentNanos, long arrivedNanos) {}

  private final Map<NodeId, Long> messages = new ConcurrentHashMap<>();
  private final Map<NodeId, Arrival> lastProbes = new ConcurrentHashMap<>();
  private volatile Links outgoing;

  LinkTap() {}

  void sendThrough(Links links) {
    outgoing = links;
  }

  /** Returns a listener that counts messages, and keeps the probes from the replica. */
  LinkEvents before(LinkEvents replica) {
    return new LinkEvents() {
      @Override
      public void received(NodeId from, ByteBuffer message) {
        messages.merge(from, 1L, Long::sum);
        int start = message.position();
        if (message.remaining() == 2 * Long.BYTES && message.getLong(start) == PROBE) {
          lastProbes.put(from, new Arrival(message.getLong(start + Long.BYTES), System.nanoTime()));
        } else {
          replica.received(from, message);
        }
      }

      @Override
      public void supports(NodeId peer, int newestFormat) {
        replica.supports(peer, newestFormat);
      }

      @Override
      public void linkUp(NodeId peer) {
        replica.linkUp(peer);
      }

      @Override
      public void linkDown(NodeId peer) {
        replica.linkDown(peer);
      }
    };
  }

  public void probe(NodeId to) {
    outgoing.send(
        to, ByteBuffer.allocate(2 * Long.BYTES).putLong(PROBE).putLong(System.nanoTime()).flip());
  }

  /** Returns how many messages and probes have arrived from a peer. */
  public long messagesFrom(NodeId peer) {
    return messages.getOrDefault(peer, 0L);
  }

  /** Returns how long the last probe from a peer took, if it was sent since that time. */
  public OptionalLong probeNanos(NodeId peer, long sinceNanos) {
    Arrival last = lastProbes.get(peer);
    return last == null || last.sentNanos() - sinceNanos < 0
        ? OptionalLong.empty()
        : OptionalLong.of(last.arrivedNanos() - last.sentNanos());
  }
}
