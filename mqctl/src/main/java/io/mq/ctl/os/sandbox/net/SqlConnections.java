package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.sandbox.sql.Request;
import io.mq.ctl.os.sandbox.sql.Segment;
import io.mq.ctl.os.sandbox.sql.SqlSession;
import io.mq.ctl.os.sandbox.sql.Statements;
import io.mq.shared.id.NodeId;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Follows the connections to databases, even while no point is wanted: a statement is prepared long
 * before a fault waits for it. Any other connection is dropped at its first data. Thread-safe.
 */
final class SqlConnections {

  private static final int MAX_CONNECTIONS = 5_000;

  /** Has the ports as the client sends them. */
  private record Key(NodeId client, NodeId server, int ports) {}

  /** A connection has no session until its first data. */
  private final SequencedMap<Key, Optional<SqlSession>> open = new LinkedHashMap<>();

  private final Statements statements = new Statements();
  private volatile boolean isEmpty = true;

  /** Takes each packet, and returns what it asks for if it has data for a database. */
  Optional<Request> follow(NodeId from, NodeId to, MemorySegment bytes) {
    return isEmpty && !Packet.opensConnection(bytes) ? Optional.empty() : read(from, to, bytes);
  }

  private synchronized Optional<Request> read(NodeId from, NodeId to, MemorySegment bytes) {
    Packet packet = PacketSwitch.headers(bytes);
    Key key = new Key(from, to, packet.ports());
    if (Packet.opensConnection(bytes)) {
      forget(key);
      remember(key, Optional.empty());
      return Optional.empty();
    }
    boolean isOfClient = open.containsKey(key);
    key = isOfClient ? key : new Key(to, from, Integer.rotateLeft(packet.ports(), Short.SIZE));
    Optional<Request> request = Optional.empty();
    if (packet.hasTcpData() && open.containsKey(key)) {
      String data = new Packet(bytes.toArray(ValueLayout.JAVA_BYTE)).dataAsText(Integer.MAX_VALUE);
      request = take(key, new Segment(isOfClient, packet.sequence(), data));
    }
    // A client may still send a request after the server has closed its side.
    if (packet.has(isOfClient ? Packet.FIN | Packet.RST : Packet.RST)) {
      forget(key);
    }
    return request;
  }

  private Optional<Request> take(Key key, Segment segment) {
    Optional<SqlSession> session = open.get(key).or(() -> SqlSession.begunBy(segment, statements));
    if (session.isEmpty()) {
      forget(key);
      return Optional.empty();
    }
    remember(key, session);
    if (segment.isOfClient()) {
      return Optional.of(session.get().ask(segment));
    }
    session.get().answer(segment);
    return Optional.empty();
  }

  private void remember(Key key, Optional<SqlSession> session) {
    open.putLast(key, session);
    isEmpty = false;
    if (open.size() > MAX_CONNECTIONS) {
      forget(open.firstEntry().getKey());
    }
  }

  private void forget(Key key) {
    if (open.containsKey(key)) {
      open.remove(key).ifPresent(statements::removeAll);
      isEmpty = open.isEmpty();
    }
  }
}
