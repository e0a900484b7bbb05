package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.shared.id.NodeId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.IntPredicate;

/**
 * Follows the TCP connections and UDP flows that one host opens, by the packets that it sends and
 * those that reach it. Thread-safe.
 */
final class ContactTracker {

  private static final int MAX_FLOWS = 20_000;

  /** The address of the node, and the ports as the host sends them. */
  private record Key(int address, int ports, boolean isTcp) {}

  private final ContactLog log = new ContactLog();
  private final SequencedMap<Key, ContactLog.Flow> flows = new LinkedHashMap<>();

  private final IntPredicate isOwnPort;

  /** Leaves out the contacts from those ports that belong to mqctl. */
  ContactTracker(IntPredicate isOwnPort) {
    this.isOwnPort = isOwnPort;
  }

  ContactLog log() {
    return log;
  }

  /** Returns false if the tests are cut off, so that the packet must be answered with a reset. */
  synchronized boolean sent(NodeId to, Packet packet, MemorySegment bytes) {
    if (packet.ports() == 0
        || packet.typeOfService() == PacketSwitch.OWN_TRAFFIC
        || packet.typeOfService() == PacketSwitch.PUBLISHED_TRAFFIC) {
      return true;
    }
    Key key = new Key(packet.destination(), packet.ports(), packet.isTcp());
    ContactLog.Flow flow = flows.get(key);
    boolean isFirst = !packet.isTcp() || (packet.has(Packet.SYN) && !packet.has(Packet.ACK));
    if (flow == null && isFirst && !isOwnPort.test(packet.ports() >>> Short.SIZE)) {
      flow = open(to, key);
    }
    if (flow == null) {
      return true;
    }
    if (!packet.isTcp()) {
      flow.accepted();
    }
    if (!packet.isTcp() || packet.hasTcpData()) {
      if (!flow.asked() && packet.isTcp()) {
        return false;
      }
      flow.sent(() -> packet.isTcp() ? dataOf(bytes) : "");
    }
    if (packet.has(Packet.FIN)) {
      flow.closedByTest();
    } else if (packet.has(Packet.RST)) {
      flows.remove(key).end(Contact.End.BY_TEST);
    }
    return true;
  }

  private ContactLog.Flow open(NodeId node, Key key) {
    if (flows.size() == MAX_FLOWS) {
      flows.pollFirstEntry().getValue().end(Contact.End.OPEN);
    }
    ContactLog.Flow flow = log.open(node, (char) key.ports());
    flows.put(key, flow);
    return flow;
  }

  private static String dataOf(MemorySegment bytes) {
    return new Packet(bytes.toArray(ValueLayout.JAVA_BYTE)).dataAsText(Integer.MAX_VALUE);
  }

  /** Takes the headers of a packet for the tests, and all its bytes. */
  synchronized void received(Packet packet, MemorySegment bytes) {
    Key key =
        new Key(packet.source(), Integer.rotateLeft(packet.ports(), Short.SIZE), packet.isTcp());
    ContactLog.Flow flow = flows.get(key);
    if (flow == null) {
      return;
    }
    if (packet.has(Packet.SYN)) {
      flow.accepted();
    }
    if (!packet.isTcp() || packet.hasTcpData()) {
      flow.answered();
      flow.received(() -> packet.isTcp() ? dataOf(bytes) : "");
    }
    if (packet.has(Packet.RST | Packet.FIN)) {
      flows.remove(key).end(packet.has(Packet.RST) ? Contact.End.BROKEN : Contact.End.BY_NODE);
    }
  }
}
