package io.mq.ctl.os.sandbox.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.ctl.os.point.Points;
import io.mq.shared.id.NodeId;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;

/** Made-up TCP segments between the client n2 and the server n1, which are offered as points. */
public final class Traffic {

  private static final NodeId SERVER = new NodeId(1);
  private static final NodeId CLIENT = new NodeId(2);

  final Points points = new Points();
  private final MessagePoints messages = new MessagePoints(points, new NoWire(), _ -> false);
  private final int serverPort;
  private int lastPort = 40_000;

  Traffic(int serverPort) {
    this.serverPort = serverPort;
  }

  /** Returns the name of the reply to an HTTP request such as {@code GET /orders}. */
  public static String nameOfHttpReply(String request) {
    Traffic traffic = new Traffic(80);
    traffic.points.count();
    traffic.connect().exchange(request + " HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\n\r\n");
    return traffic.points.report().counts().getLast().point().name();
  }

  /** Returns the name of PostgreSQL's reply to the last of some statements. */
  public static String nameOfSqlReply(List<String> statements) {
    Traffic traffic = new Traffic(5432);
    Connection connection = traffic.connect();
    connection.exchange("\0\0\0\10\0\3\0\0", pg('Z', "I"));
    for (String sql : statements) {
      traffic.points.count();
      connection.exchange(pg('Q', sql + "\0"), pg('Z', "I"));
    }
    return traffic.points.report().counts().getLast().point().name();
  }

  /** Returns a message of PostgreSQL's protocol. */
  static String pg(char type, String body) {
    byte[] length =
        ByteBuffer.allocate(Integer.BYTES).putInt(Integer.BYTES + body.length()).array();
    return type + new String(length, ISO_8859_1) + body;
  }

  Connection connect() {
    return new Connection();
  }

  final class Connection {
    private final int port = ++lastPort;

    /** The next sequence numbers of the client and of the server, which soon wrap around. */
    final int[] sent = {Integer.MAX_VALUE - 200, Integer.MAX_VALUE - 200};

    private Connection() {
      var _ = messages.takes(CLIENT, SERVER, MemorySegment.ofArray(segment(true, Packet.SYN, "")));
      messages.accepted(SERVER, new Packet(segment(false, Packet.SYN | Packet.ACK, "")));
    }

    void replay(List<String> lines) {
      for (String line : lines) {
        assertFalse(line.startsWith(">") ? ask(line.substring(2)) : answer(line.substring(2)));
      }
    }

    void exchange(String request, String reply) {
      replay(List.of("> " + request, "< " + reply));
    }

    /** Returns true if the segment is held. */
    boolean ask(String data) {
      return messages.takes(CLIENT, SERVER, MemorySegment.ofArray(segment(true, Packet.ACK, data)));
    }

    boolean answer(String data) {
      return messages.takes(
          SERVER, CLIENT, MemorySegment.ofArray(segment(false, Packet.ACK, data)));
    }

    private byte[] segment(boolean isOfClient, int flags, String data) {
      int side = isOfClient ? 0 : 1;
      ByteBuffer out = ByteBuffer.allocate(40 + data.length());
      out.put((byte) 0x45).putChar(2, (char) out.capacity()).put(Packet.PROTOCOL_AT, (byte) 6);
      out.position(Packet.MIN_BYTES);
      out.putChar((char) (isOfClient ? port : serverPort))
          .putChar((char) (isOfClient ? serverPort : port));
      out.putInt(sent[side]).putInt(0).put((byte) 0x50).put((byte) flags);
      sent[side] += data.length();
      return out.put(40, data.getBytes(ISO_8859_1)).array();
    }
  }

  /** No test releases a trap, so no packet travels. */
  private static final class NoWire implements MessagePoints.Wire {
    @Override
    public void carry(NodeId from, NodeId to, Packet packet) {}

    @Override
    public void deliver(NodeId to, Packet packet) {}

    @Override
    public void closeBefore(NodeId from, NodeId to, Packet packet) {}
  }
}
