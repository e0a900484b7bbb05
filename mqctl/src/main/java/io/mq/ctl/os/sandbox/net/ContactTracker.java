package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.shared.id.NodeId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Follows the TCP connections and UDP flows that one host opens, by the packets that it sends and
 * those that reach it. Thread-safe.
 */
final class ContactTracker {

  private static final int MAX_FLOWS = 20_000;

  /** The address of the node, and the ports as the host sends them. */
  private record Key(int address, int ports, boolean isTcp) {}

  private record Connection(ContactLog.Flow flow, Direction out, Direction in) {}

  /**
   * TCP resends data on a slow link or a busy machine, which must not look like another request or
   * another answer. Data that has overtaken other data is not put in order, and from there on
   * counts as new.
   */
  private static final class Direction {
    /** The sequence number up to which all data was seen. It wraps around. */
    private int next;

    /** Returns the data of a packet that was not seen before, to be copied only if it is needed. */
    Optional<Supplier<String>> newData(Packet packet, MemorySegment bytes) {
      if (!packet.isTcp()) {
        return Optional.of(() -> "");
      }
      if (packet.has(Packet.SYN)) {
        next = packet.sequence() + 1;
      }
      if (!packet.hasTcpData() || packet.dataEnd() - next <= 0) {
        return Optional.empty();
      }
      int seen = packet.has(Packet.SYN) ? 0 : next - packet.sequence();
      if (seen >= 0) {
        next = packet.dataEnd();
      }
      return Optional.of(() -> dataOf(bytes).substring(Math.max(0, seen)));
    }
  }

  private final ContactLog log = new ContactLog();
  private final SequencedMap<Key, Connection> flows = new LinkedHashMap<>();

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
    Connection known = flows.get(key);
    boolean isFirst = !packet.isTcp() || (packet.has(Packet.SYN) && !packet.has(Packet.ACK));
    if (known == null && isFirst && !isOwnPort.test(packet.ports() >>> Short.SIZE)) {
      known = open(to, key);
    }
    if (known == null) {
      return true;
    }
    ContactLog.Flow flow = known.flow();
    if (!packet.isTcp()) {
      flow.accepted();
    }
    Optional<Supplier<String>> data = known.out().newData(packet, bytes);
    if (data.isPresent()) {
      if (!flow.asked() && packet.isTcp()) {
        return false;
      }
      flow.sent(data.get());
    }
    if (packet.has(Packet.FIN)) {
      flow.closedByTest();
    } else if (packet.has(Packet.RST)) {
      flows.remove(key).flow().end(Contact.End.BY_TEST);
    }
    return true;
  }

  private Connection open(NodeId node, Key key) {
    if (flows.size() == MAX_FLOWS) {
      flows.pollFirstEntry().getValue().flow().end(Contact.End.OPEN);
    }
    Connection opened =
        new Connection(log.open(node, (char) key.ports()), new Direction(), new Direction());
    flows.put(key, opened);
    return opened;
  }

  private static String dataOf(MemorySegment bytes) {
    return new Packet(bytes.toArray(ValueLayout.JAVA_BYTE)).dataAsText(Integer.MAX_VALUE);
  }

  /** Takes the headers of a packet for the tests, and all its bytes. */
  synchronized void received(Packet packet, MemorySegment bytes) {
    Key key =
        new Key(packet.source(), Integer.rotateLeft(packet.ports(), Short.SIZE), packet.isTcp());
    Connection known = flows.get(key);
    if (known == null) {
      return;
    }
    ContactLog.Flow flow = known.flow();
    if (packet.has(Packet.SYN)) {
      flow.accepted();
    }
    Optional<Supplier<String>> data = known.in().newData(packet, bytes);
    if (data.isPresent()) {
      flow.answered();
      flow.received(data.get());
    }
    if (packet.has(Packet.RST | Packet.FIN)) {
      flows
          .remove(key)
          .flow()
          .end(packet.has(Packet.RST) ? Contact.End.BROKEN : Contact.End.BY_NODE);
    }
  }
}
