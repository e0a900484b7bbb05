package io.mq.node.server.fault;

import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.Receiver;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.Timers;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Applies the active faults to the messages between the replica and its peers, in both directions.
 * Link events are not affected. Thread-safe.
 *
 * <p>Raft messages and snapshots use separate instances, as they use separate connections: a
 * delayed snapshot does not delay Raft messages, and each connection has the full bandwidth.
 */
public final class FaultyLinks implements Links {

  private final FaultTable table;
  private final Links links;
  private final Timers timers;
  private final BiConsumer<Direction, NodeId> reset;
  private final Map<NodeId, FaultyLink> outgoing = new ConcurrentHashMap<>();

  /**
   * Creates faulty links that send through {@code links}.
   *
   * @param reset closes the connection that carries messages to (OUT) or from (IN) a peer
   */
  public FaultyLinks(
      FaultTable table, Links links, BiConsumer<Direction, NodeId> reset, Timers timers) {
    this.table = table;
    this.links = links;
    this.timers = timers;
    this.reset = reset;
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    link(outgoing, Direction.OUT, to, next -> links.send(to, next)).send(message);
  }

  /** Returns a listener that applies the faults to messages and passes them to {@code events}. */
  public LinkEvents incoming(LinkEvents events) {
    Receiver messages = receiving(events);
    return new LinkEvents() {
      @Override
      public void received(NodeId from, ByteBuffer message) {
        messages.received(from, message);
      }

      @Override
      public void supports(NodeId peer, int newestFormat) {
        events.supports(peer, newestFormat);
      }

      @Override
      public void linkUp(NodeId peer) {
        events.linkUp(peer);
      }

      @Override
      public void linkDown(NodeId peer) {
        events.linkDown(peer);
      }
    };
  }

  /** Returns a receiver that applies the faults and passes messages to {@code receiver}. */
  public Receiver receiving(Receiver receiver) {
    Map<NodeId, FaultyLink> incoming = new ConcurrentHashMap<>();
    return (from, message) ->
        link(incoming, Direction.IN, from, next -> receiver.received(from, next)).send(message);
  }

  /** Returns the link to a peer, which is created on first use because members change. */
  private FaultyLink link(
      Map<NodeId, FaultyLink> existing,
      Direction direction,
      NodeId peer,
      Consumer<ByteBuffer> next) {
    FaultyLink known = existing.get(peer);
    return known != null
        ? known
        : existing.computeIfAbsent(
            peer,
            _ -> {
              FaultyLink link = new FaultyLink(direction, peer, table, timers, reset, next);
              table.onChange(link::faultsChanged);
              return link;
            });
  }
}
