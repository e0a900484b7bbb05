package io.mq.ctl.os.sandbox.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.point.Trap;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The names of requests to databases, from recorded and from made-up segments. */
class MessagePointsTest {

  private static final NodeId DB = new NodeId(1);
  private static final NodeId APP = new NodeId(2);
  private static final int DB_PORT = 5000;

  private static final String SYNC = pg('S', "");
  private static final String READY = pg('Z', "I");
  private static final String RUN_S_1 =
      pg('B', "\0S_1\0\0\0\0\0\0\0") + pg('E', "\0\0\0\0\0") + SYNC;
  private static final String MYSQL_OK = mysql(1, "\0\0\0\2\0\0\0");

  private final Points points = new Points();
  private final MessagePoints messages = new MessagePoints(points, new NoWire(), _ -> false);
  private int lastPort = 40_000;

  @Test
  void a_statement_keeps_its_name_when_the_postgresql_driver_stops_sending_its_text()
      throws IOException {
    points.count();
    new Connection().replay(recording("postgresql.txt"));

    // The unnamed ones ask for TLS, log in, create the table and say goodbye.
    assertEquals(Map.of("", 4L, "INSERT", 7L, "BEGIN", 2L, "SELECT", 2L, "COMMIT", 2L), requests());
  }

  @Test
  void mariadb_runs_a_statement_by_the_number_that_the_server_gave_it() throws IOException {
    points.count();
    new Connection().replay(recording("mariadb.txt"));

    // Closing a statement gets no reply, and so must not hide the request that follows it.
    assertEquals(Map.of("", 8L, "INSERT", 2L, "SELECT", 2L), requests());
  }

  @Test
  void a_trap_springs_at_a_statement_that_was_prepared_before_any_point_was_wanted()
      throws IOException {
    Connection connection = postgres();
    connection.exchange(parse("S_1", "insert into t values (1)") + RUN_S_1, READY);
    Trap trap =
        points.arm(
            new Trap.Spec(List.of("n1"), "reply INSERT", 1, 0, Trap.Fit.ANY, Optional.empty()));

    assertFalse(connection.ask(RUN_S_1));
    assertTrue(connection.answer(READY));
    assertEquals("reply INSERT on 5000 to n2", trap.state().strike().orElseThrow().point());
  }

  @Test
  void preparing_is_not_taken_for_running_and_each_connection_has_its_own_names()
      throws IOException {
    Connection one = postgres();
    Connection other = postgres();
    points.count();
    one.exchange(parse("S_1", "-- name: Add\n  INSERT INTO t VALUES (1)") + SYNC, READY);
    other.exchange(parse("S_1", "DELETE FROM t") + SYNC, READY);
    one.exchange(RUN_S_1, READY);
    other.exchange(pg('Q', "DISCARD TEMP\0") + RUN_S_1, READY);
    other.exchange(pg('C', "SS_1\0") + RUN_S_1, READY);
    other.exchange(pg('Q', "commit;\0"), READY);

    assertEquals(Map.of("", 3L, "INSERT", 1L, "DELETE", 1L, "COMMIT", 1L), requests());
  }

  @Test
  void a_long_statement_is_followed_across_segments_that_come_twice() throws IOException {
    Connection connection = postgres();
    points.count();
    String request = parse("S_1", "UPDATE t SET s = '" + "Q".repeat(20_000) + "'") + RUN_S_1;
    int cut = request.length() - RUN_S_1.length() + 2;
    var _ = connection.ask(request.substring(0, 8_000));
    connection.sent[0] -= 8_000;
    var _ = connection.ask(request.substring(0, 8_000));
    connection.sent[0] -= 100;
    var _ = connection.ask(request.substring(7_900, cut));
    connection.exchange(request.substring(cut), READY);
    connection.exchange(RUN_S_1, READY);

    assertEquals(Map.of("UPDATE", 2L), requests());
  }

  @Test
  void after_a_segment_that_was_missed_the_next_request_is_read_again() throws IOException {
    Connection connection = postgres();
    connection.exchange(parse("S_1", "SELECT 1") + SYNC, READY);
    String request = pg('Q', "UPDATE t SET s = '" + "Q".repeat(20_000) + "'\0");
    var _ = connection.ask(request.substring(0, 8_000));
    connection.sent[0] += 8_000;
    connection.exchange(request.substring(16_000), READY);
    points.count();
    connection.exchange(RUN_S_1, READY);

    assertEquals(Map.of("SELECT", 1L), requests());
  }

  @Test
  void a_statement_in_use_outlasts_any_number_of_others() throws IOException {
    Connection connection = postgres();
    connection.exchange(parse("S_1", "SELECT 1") + parse("idle", "DELETE FROM t") + SYNC, READY);
    for (int i = 0; i < 21_000; i++) {
      connection.exchange(parse("once" + i, "") + RUN_S_1, READY);
    }
    points.count();
    connection.exchange(RUN_S_1, READY);
    connection.exchange(pg('B', "\0idle\0\0\0\0\0\0\0") + SYNC, READY);

    assertEquals(Map.of("SELECT", 1L, "", 1L), requests());
  }

  @Test
  void mysql_statements_are_matched_with_their_numbers_in_order_even_if_one_fails()
      throws IOException {
    Connection connection = new Connection();
    connection.replay(recording("mariadb.txt").subList(0, 3));
    points.count();
    connection.exchange(
        mysql(0, "\26SELECT nonsense")
            + mysql(0, "\26UPDATE t SET n = 1")
            + mysql(0, "\27\377\377\377\377\0"),
        mysql(1, "\377\36\4#42S22") + mysql(1, "\0\7\0\0\0\0\0\0\0\0\0\0") + MYSQL_OK);
    connection.exchange(mysql(0, "\27\7\0\0\0\0\1\0\0\0"), MYSQL_OK);
    connection.exchange(mysql(0, "\3\0\1commit"), MYSQL_OK);

    assertEquals(Map.of("UPDATE", 2L, "COMMIT", 1L), requests());
  }

  @Test
  void encrypted_requests_have_no_name_but_each_is_a_point() throws IOException {
    Connection mysql = new Connection();
    var _ = mysql.answer(recording("mariadb.txt").getFirst().substring(2));
    mysql.exchange(mysql(1, "\0\10\0\0" + "\0".repeat(28)), "\26\3\3");
    Connection postgres = new Connection();
    postgres.exchange("\0\0\0\10\4\322\26/", "S");
    points.count();
    mysql.exchange(mysql(0, "\31\1\0\0\0"), "\27\3\3");
    postgres.exchange("\27\3\3\0\20SELECT 1", "\27\3\3");

    assertEquals(Map.of("", 2L), requests());
  }

  /** Returns how often each command has been requested. */
  private Map<String, Long> requests() {
    Map<String, Long> counts = new LinkedHashMap<>();
    for (Points.Count each : points.report().counts()) {
      if (each.point().verb().equals("request")) {
        counts.put(each.point().name().replaceAll("request | ?on 5000 to n1", ""), each.count());
      }
    }
    return counts;
  }

  private Connection postgres() throws IOException {
    Connection connection = new Connection();
    connection.replay(recording("postgresql.txt").subList(0, 4));
    return connection;
  }

  private static List<String> recording(String name) throws IOException {
    try (InputStream in = MessagePointsTest.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), ISO_8859_1)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(String::translateEscapes)
          .toList();
    }
  }

  private static String parse(String name, String sql) {
    return pg('P', name + "\0" + sql + "\0\0\0");
  }

  private static String pg(char type, String body) {
    byte[] length =
        ByteBuffer.allocate(Integer.BYTES).putInt(Integer.BYTES + body.length()).array();
    return type + new String(length, ISO_8859_1) + body;
  }

  private static String mysql(int counter, String body) {
    return (char) body.length() + "\0\0" + (char) counter + body;
  }

  /** A connection from the application to the database. */
  private final class Connection {
    private final int port = ++lastPort;

    /** The next sequence numbers of the client and of the server, which soon wrap around. */
    final int[] sent = {Integer.MAX_VALUE - 200, Integer.MAX_VALUE - 200};

    Connection() {
      var _ = messages.takes(APP, DB, MemorySegment.ofArray(segment(true, Packet.SYN, "")));
      messages.accepted(DB, new Packet(segment(false, Packet.SYN | Packet.ACK, "")));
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
      return messages.takes(APP, DB, MemorySegment.ofArray(segment(true, Packet.ACK, data)));
    }

    boolean answer(String data) {
      return messages.takes(DB, APP, MemorySegment.ofArray(segment(false, Packet.ACK, data)));
    }

    private byte[] segment(boolean isOfClient, int flags, String data) {
      int side = isOfClient ? 0 : 1;
      ByteBuffer out = ByteBuffer.allocate(40 + data.length());
      out.put((byte) 0x45).putChar(2, (char) out.capacity()).put(Packet.PROTOCOL_AT, (byte) 6);
      out.position(Packet.MIN_BYTES);
      out.putChar((char) (isOfClient ? port : DB_PORT))
          .putChar((char) (isOfClient ? DB_PORT : port));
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
