package io.mq.ctl.os.sandbox.net;

import static io.mq.ctl.os.sandbox.net.Traffic.pg;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.os.sandbox.net.Traffic.Connection;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The names of requests to databases, from recorded and from made-up segments. */
class MessagePointsTest {

  private static final String SYNC = pg('S', "");
  private static final String READY = pg('Z', "I");
  private static final String RUN_S_1 =
      pg('B', "\0S_1\0\0\0\0\0\0\0") + pg('E', "\0\0\0\0\0") + SYNC;
  private static final String MYSQL_OK = mysql(1, "\0\0\0\2\0\0\0");

  private final Traffic traffic = new Traffic(5000);
  private final Points points = traffic.points;

  @Test
  void a_statement_keeps_its_name_when_the_postgresql_driver_stops_sending_its_text()
      throws IOException {
    points.count();
    traffic.connect().replay(recording("postgresql.txt"));

    // The unnamed ones ask for TLS, log in, create the table and say goodbye.
    assertEquals(
        Map.of("", 4L, "INSERT t", 7L, "BEGIN t", 2L, "SELECT t", 2L, "COMMIT", 2L), requests());
  }

  @Test
  void mariadb_runs_a_statement_by_the_number_that_the_server_gave_it() throws IOException {
    points.count();
    traffic.connect().replay(recording("mariadb.txt"));

    // Closing a statement gets no reply, and so must not hide the request that follows it.
    assertEquals(Map.of("", 8L, "INSERT t", 2L, "SELECT t", 2L), requests());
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
    assertEquals("reply INSERT t on 5000 to n2", trap.state().strike().orElseThrow().point());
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

    assertEquals(Map.of("", 3L, "INSERT t", 1L, "DELETE t", 1L, "COMMIT t", 1L), requests());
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

    assertEquals(Map.of("UPDATE t", 2L), requests());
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
    Connection connection = traffic.connect();
    connection.replay(recording("mariadb.txt").subList(0, 3));
    points.count();
    connection.exchange(
        mysql(0, "\26SELECT nonsense")
            + mysql(0, "\26UPDATE t SET n = 1")
            + mysql(0, "\27\377\377\377\377\0"),
        mysql(1, "\377\36\4#42S22") + mysql(1, "\0\7\0\0\0\0\0\0\0\0\0\0") + MYSQL_OK);
    connection.exchange(mysql(0, "\27\7\0\0\0\0\1\0\0\0"), MYSQL_OK);
    connection.exchange(mysql(0, "\3\0\1commit"), MYSQL_OK);

    assertEquals(Map.of("UPDATE t", 2L, "COMMIT t", 1L), requests());
  }

  @Test
  void a_statement_is_named_by_its_command_and_its_table_whatever_else_it_says() {
    Map.ofEntries(
            Map.entry(
                "INSERT IGNORE INTO `shop`.`Orders`(id) SELECT id FROM carts", "INSERT Orders"),
            Map.entry("delete /* from x */ from only events_2027 where a = 'b'", "DELETE events_#"),
            Map.entry("UPDATE \"order items\" SET n = 1", "UPDATE order_items"),
            Map.entry("SELECT 'from x', extract(day FROM due) FROM bills b", "SELECT bills"),
            Map.entry("SELECT count(*) FROM (SELECT 1 FROM jobs) j", "SELECT jobs"),
            Map.entry("SELECT " + "a.column, ".repeat(300) + "1 FROM wide a", "SELECT wide"),
            Map.entry("SELECT pg_catalog.pg_advisory_lock(7)", "SELECT pg_advisory_lock"),
            Map.entry("SELECT 1", "SELECT"),
            Map.entry("INSERT INTO OrderToItem VALUES (1)", "INSERT OrderToItem"),
            Map.entry("CALL note('Bob\\'s key from swordfish')", "CALL note"),
            Map.entry("CALL shop.charge(7)", "CALL charge"),
            Map.entry("WITH j AS (SELECT 1 FROM a FOR UPDATE) UPDATE jobs SET n = 1", "WITH jobs"),
            Map.entry("START TRANSACTION", "BEGIN"),
            Map.entry("INSERT INTO", "INSERT"))
        .forEach((sql, name) ->
            assertEquals(
                "reply " + name + " on 5432 to n2", Traffic.nameOfSqlReply(List.of(sql)), sql));
  }

  @Test
  void a_commit_is_named_by_the_tables_that_its_own_transaction_has_changed() {
    List<String> statements =
        List.of(
            "DELETE FROM carts",
            "BEGIN",
            "SELECT n FROM stock",
            "INSERT INTO outbox VALUES (1)",
            "SAVEPOINT s",
            "ROLLBACK TO SAVEPOINT s",
            "UPDATE orders SET n = 1",
            "COMMIT");

    assertEquals("reply COMMIT orders+outbox on 5432 to n2", Traffic.nameOfSqlReply(statements));
  }

  @Test
  void ids_that_look_like_words_do_not_fill_the_table_of_points() {
    Connection connection = traffic.connect();
    points.count();
    for (int i = 0; i < 26 * 26 * 4; i++) {
      String user =
          "" + (char) ('a' + i % 26) + (char) ('a' + i / 26 % 26) + (char) ('a' + i / 676);
      connection.exchange("GET /users/" + user + "/cart HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\n");
    }

    assertTrue(points.report().isComplete());
    assertEquals(26 * 26 * 4 - 32, requests().get("GET /users/:id/cart"));
  }

  @Test
  void encrypted_requests_have_no_name_but_each_is_a_point() throws IOException {
    Connection mysql = traffic.connect();
    var _ = mysql.answer(recording("mariadb.txt").getFirst().substring(2));
    mysql.exchange(mysql(1, "\0\10\0\0" + "\0".repeat(28)), "\26\3\3");
    Connection postgres = traffic.connect();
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
    Connection connection = traffic.connect();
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

  private static String mysql(int counter, String body) {
    return (char) body.length() + "\0\0" + (char) counter + body;
  }
}
