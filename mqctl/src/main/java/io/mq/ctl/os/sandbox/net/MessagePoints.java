package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.os.sandbox.sql.Request;
import io.mq.shared.id.NodeId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/**
 * Names what the nodes send over TCP, and offers it as points: {@code request PUBLISH on 7000 to
 * n2}, and {@code reply PUBLISH on 7000 to n1}. A message begins where the direction of a
 * connection changes. Further segments in the same direction are named {@code continue reply ...}.
 *
 * <p>The sender of a packet has run on by the time that it arrives here. So once a trap has sprung,
 * all that the node sends is held, and the others see it stand exactly at the point. Thread-safe.
 */
final class MessagePoints {

  private static final int MAX_FLOWS = 20_000;
  private static final int MAX_PORTS = 10_000;
  private static final int MAX_SQL_CHARS = 200;

  /** TCP sends again what is dropped beyond this. */
  private static final int MAX_HELD = 1_000;

  /** Passes a packet on, through the faults of its link or around them. */
  interface Wire {
    void carry(NodeId from, NodeId to, Packet packet);

    void deliver(NodeId to, Packet packet);

    /** Tells the receiver of a packet that its sender has died before it. */
    void closeBefore(NodeId from, NodeId to, Packet packet);
  }

  private record End(NodeId host, int port) {}

  private record Ends(End client, End server) {}

  private record Held(NodeId to, Packet packet) {}

  private static final class Flow {
    final boolean isProbe;
    String word = "";
    Optional<Boolean> wasRequest = Optional.empty();

    /** The end of the data so far, of the client and of the server. */
    final Integer[] sent = new Integer[2];

    Flow(boolean isProbe) {
      this.isProbe = isProbe;
    }
  }

  private final Points points;
  private final Wire wire;
  private final IntPredicate isOwnPort;
  private final SqlConnections databases = new SqlConnections();
  private final Set<End> listening = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, String> names = new ConcurrentHashMap<>();
  private final SequencedMap<Ends, Flow> flows = new LinkedHashMap<>();
  private final Map<NodeId, List<Held>> held = new ConcurrentHashMap<>();

  MessagePoints(Points points, Wire wire, IntPredicate isOwnPort) {
    this.points = points;
    points.expectMessages();
    this.wire = wire;
    this.isOwnPort = isOwnPort;
  }

  void name(NodeId node, String name) {
    names.put(node, name);
  }

  /** Takes the answer to a new connection. Connections may be older than any interest in them. */
  void accepted(NodeId host, Packet answer) {
    if (listening.size() < MAX_PORTS) {
      listening.add(new End(host, answer.sourcePort()));
    }
  }

  /** Sees each packet. Returns true if it has taken one, which then must not be passed on. */
  boolean takes(NodeId from, NodeId to, MemorySegment bytes) {
    Optional<Request> sql = databases.follow(from, to, bytes);
    return (points.wants(Point.Kind.MESSAGE) || !held.isEmpty()) && holds(from, to, bytes, sql);
  }

  private synchronized boolean holds(
      NodeId from, NodeId to, MemorySegment bytes, Optional<Request> sql) {
    Packet start = PacketSwitch.headers(bytes);
    Optional<Trap> trap = Optional.empty();
    if (!held.containsKey(from)) {
      Optional<Point> reached = point(from, to, start, sql);
      trap =
          points
              .restraining(from.toString())
              .filter(it -> it.threads() == Trap.Threads.STOP && start.hasTcpData())
              .or(() -> reached.flatMap(point -> points.reach(from.toString(), point)));
      trap.ifPresent(_ -> held.put(from, new ArrayList<>()));
    }
    List<Held> waiting = held.get(from);
    if (waiting == null || !start.hasTcpData()) {
      return false;
    }
    if (waiting.size() < MAX_HELD) {
      waiting.add(new Held(to, new Packet(bytes.toArray(ValueLayout.JAVA_BYTE))));
    }
    trap.ifPresent(sprung -> {
      var _ = sprung.released().thenAccept(how -> release(from, how));
    });
    return true;
  }

  private synchronized void release(NodeId from, Trap.Release how) {
    List<Held> waiting = held.get(from);
    Held first = waiting.getFirst();
    for (Held each : waiting) {
      boolean isOfPoint =
          each.to().equals(first.to()) && each.packet().ports() == first.packet().ports();
      if (how == Trap.Release.DISCARD || (how == Trap.Release.RESET && isOfPoint)) {
        if (how == Trap.Release.DISCARD) {
          wire.closeBefore(from, each.to(), each.packet());
        } else {
          wire.deliver(each.to(), each.packet().resetForReceiver());
        }
        // Without a reset, the sender's kernel would send it again, even after a kill.
        wire.deliver(from, each.packet().resetForSender());
      } else {
        wire.carry(from, each.to(), each.packet());
      }
    }
    held.remove(from);
  }

  private Optional<Point> point(NodeId from, NodeId to, Packet packet, Optional<Request> sql) {
    End source = new End(from, packet.sourcePort());
    End destination = new End(to, packet.destinationPort());
    if (packet.has(Packet.SYN)) {
      flows.remove(new Ends(source, destination));
    }
    boolean isRequest = listening.contains(destination);
    if (!packet.hasTcpData() || (!isRequest && !listening.contains(source))) {
      return Optional.empty();
    }
    Ends ends = isRequest ? new Ends(source, destination) : new Ends(destination, source);
    if (!isRequest && to.equals(NodeId.CLIENT) && !flows.containsKey(ends)) {
      return Optional.empty(); // Only a request tells whether the client is one of mqctl's probes.
    }
    Flow flow = flow(ends, packet);
    int side = isRequest ? 0 : 1;
    if (flow.isProbe || (flow.sent[side] != null && packet.dataEnd() - flow.sent[side] <= 0)) {
      return Optional.empty(); // The second case is a retransmission.
    }
    flow.sent[side] = packet.dataEnd();
    if (!isRequest && FirstWord.isInterim(packet.dataAsText(FirstWord.MAX_BYTES))) {
      return Optional.empty(); // The body that follows belongs to the same request.
    }
    if (sql.isPresent() && !sql.get().isAnswered()) {
      return Optional.empty(); // It would make the next request look like its continuation.
    }
    boolean continues = flow.wasRequest.equals(Optional.of(isRequest));
    flow.wasRequest = Optional.of(isRequest);
    if (isRequest && !continues) {
      flow.word =
          sql.map(it -> StableText.ofName(it.word(), MAX_SQL_CHARS))
              .orElseGet(() -> FirstWord.of(packet.dataAsText(FirstWord.MAX_BYTES)));
    }
    if (from.equals(NodeId.CLIENT)) {
      return Optional.empty();
    }
    return Optional.of(
        Point.named(
            (continues ? "continue " : "")
                + (isRequest ? "request " : "reply ")
                + (flow.word.isEmpty() ? "" : flow.word + " ")
                + ("on " + ends.server().port())
                + (" to " + names.getOrDefault(to, to.toString()))));
  }

  private Flow flow(Ends ends, Packet packet) {
    Flow flow = flows.get(ends);
    if (flow == null) {
      flow =
          new Flow(
              ends.client().host().equals(NodeId.CLIENT)
                  && (packet.typeOfService() == PacketSwitch.OWN_TRAFFIC
                      || isOwnPort.test(ends.client().port())));
    }
    flows.putLast(ends, flow);
    if (flows.size() > MAX_FLOWS) {
      flows.pollFirstEntry();
    }
    return flow;
  }
}
