package io.mq.ctl.os.sandbox.net;

import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * Speaks in the place of a host: it answers HTTP requests with an error, and it closes the
 * connections of a node that was killed at a point. The two kernels disagree about such a
 * connection from then on, so the stand-in also takes what the peer still sends on it. Thread-safe.
 */
final class StandIn {
  /** The oldest is forgotten, and its peer gets a reset from the host's kernel. */
  private static final int MAX_FLOWS = 10_000;

  /** A connection, as its remaining end sends on it. */
  private record Flow(NodeId peer, NodeId host, int ports) {}

  /** What becomes of further data on a connection. */
  private enum Rest {
    /** It is the body of a request, which a client may want to send whole before it reads. */
    ACKNOWLEDGED,
    RESET
  }

  private static final class Duty {
    final int status;
    final BooleanSupplier isWanted;
    long answered;
    boolean hasSeenOtherData;

    Duty(int status, BooleanSupplier isWanted) {
      this.status = status;
      this.isWanted = isWanted;
    }
  }

  private final BiConsumer<NodeId, Packet> delivery;
  private final IntPredicate isOwnPort;
  private final Map<NodeId, Duty> duties = new HashMap<>();
  private final SequencedMap<Flow, Rest> flows = new LinkedHashMap<>();

  /** False while it has nothing to do, so that packets need no lock. */
  private volatile boolean isWatching;

  StandIn(BiConsumer<NodeId, Packet> delivery, IntPredicate isOwnPort) {
    this.delivery = delivery;
    this.isOwnPort = isOwnPort;
  }

  boolean isWatching() {
    return isWatching;
  }

  /** Sets the status for a host, or 0 for none, and returns what the one before has met. */
  synchronized FaultEvidence answerFor(NodeId host, int status, BooleanSupplier isWanted) {
    Duty ended = status == 0 ? duties.remove(host) : duties.put(host, new Duty(status, isWanted));
    isWatching = true;
    if (ended == null) {
      return FaultEvidence.NONE;
    }
    String misfit =
        "it does not apply, because the service got no request in plain HTTP/1; TLS and other"
            + " protocols pass";
    return new FaultEvidence(
        ended.answered, 0, 0, ended.answered == 0 && ended.hasSeenOtherData ? misfit : "");
  }

  /**
   * Ends a connection just before a segment, as the kernel does if the sender dies before it
   * writes.
   */
  synchronized void closeBefore(NodeId sender, NodeId receiver, Packet unsent) {
    takeOver(
        new Flow(receiver, sender, Integer.rotateLeft(unsent.ports(), Short.SIZE)), Rest.RESET);
    delivery.accept(receiver, unsent.endForReceiver());
  }

  private void takeOver(Flow flow, Rest rest) {
    flows.putLast(flow, rest);
    isWatching = true;
    if (flows.size() > MAX_FLOWS) {
      flows.pollFirstEntry();
    }
  }

  /** Returns true if it has taken a packet, which then must not be passed on. */
  synchronized boolean takes(NodeId from, NodeId to, MemorySegment bytes, Packet start) {
    isWatching = !duties.isEmpty() || !flows.isEmpty();
    if (!start.isTcp()) {
      return false;
    }
    Flow flow = new Flow(from, to, start.ports());
    Rest rest =
        start.has(Packet.SYN | Packet.FIN | Packet.RST) ? flows.remove(flow) : flows.get(flow);
    if (rest == null || start.has(Packet.SYN)) {
      return start.hasTcpData() && answers(flow, bytes, start);
    }
    if (start.hasTcpData() && rest == Rest.RESET) {
      flows.remove(flow);
      delivery.accept(from, start.resetForSender());
    } else if (start.hasTcpData() || start.has(Packet.FIN)) {
      delivery.accept(from, start.answer(0, ""));
    }
    return true;
  }

  private boolean answers(Flow flow, MemorySegment bytes, Packet request) {
    Duty duty = duties.get(flow.host());
    if (duty == null || isProbe(flow.peer(), request)) {
      return false;
    }
    if (!Packet.asksInHttp(bytes)) {
      duty.hasSeenOtherData = true;
      return false;
    }
    if (!duty.isWanted.getAsBoolean()) {
      duties.remove(flow.host());
      return false;
    }
    duty.answered++;
    takeOver(flow, Rest.ACKNOWLEDGED);
    // To the server, the client has closed the connection without another request.
    closeBefore(flow.peer(), flow.host(), request);
    delivery.accept(flow.peer(), request.answer(Packet.FIN, response(duty.status, request)));
    return true;
  }

  private boolean isProbe(NodeId sender, Packet packet) {
    return sender.equals(NodeId.CLIENT)
        && (packet.typeOfService() == PacketSwitch.OWN_TRAFFIC
            || isOwnPort.test(packet.sourcePort()));
  }

  /** It has a body, since a client that forgets to read one loses the connection from its pool. */
  private static String response(int status, Packet request) {
    String reason = status == 429 ? "Too Many Requests" : "Service Unavailable";
    String body = "{\"error\":\"" + reason + "\"}";
    return String.join(
        "\r\n",
        "HTTP/1.1 " + status + " " + reason,
        "Content-Type: application/json",
        "Content-Length: " + body.length(),
        "Retry-After: 1",
        "Connection: close",
        "",
        request.dataAsText(FirstWord.MAX_BYTES).startsWith("HEAD ") ? "" : body);
  }
}
