package io.mq.ctl.cli.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.observe.EntryTable.Column;
import io.mq.ctl.cli.output.Printer;
import io.mq.ctl.cli.output.Style;
import io.mq.ctl.cli.output.TextWidth;
import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.ctl.cluster.admin.LogEntry;
import io.mq.shared.journal.JournalEvent.Cell;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EntryTableTest {

  private static LogEntry put(long term, String topic, String text, long count) {
    return new LogEntry(
        new Cell(term, "put", text),
        Optional.of(topic),
        Optional.of(new LogEntry.Message(text, false, false, count)));
  }

  private static LogEntry put(long term, String text) {
    return put(term, "t", text, 1);
  }

  private static Column node(int number, long after, long commit, LogEntry... entries) {
    LogExcerpt excerpt = new LogExcerpt(after, List.of(entries));
    return new Column(
        "n" + number,
        "follower",
        Optional.of(
            new EntryTable.Part(
                3, Optional.of(commit), Optional.of(after + entries.length), excerpt)));
  }

  private static EntryTable table(long last, List<Column> nodes) {
    return new EntryTable(
        nodes,
        LongStream.rangeClosed(1, last).boxed().toList(),
        entry -> !entry.topic().equals(Optional.of("secret")));
  }

  private static String shown(int width, EntryTable table) {
    StringWriter text = new StringWriter();
    Printer printer =
        Printer.Format.TABLE.printer(new PrintWriter(text), new Style(false, true, () -> width));
    SideBySide layout = new SideBySide(table, width);
    layout.tables().forEach(printer::rows);
    layout.legend().forEach(line -> text.append(line).append('\n'));
    return text.toString();
  }

  private static List<String> cells(LogEntry... entries) {
    return shown(80, table(entries.length, List.of(node(1, 0, entries.length, entries))))
        .lines()
        .skip(1)
        .limit(entries.length)
        .map(line -> line.substring("commit  ".length()))
        .toList();
  }

  @Test
  void entries_from_a_disk_are_not_called_committed_and_damage_hides_the_end_of_the_log() {
    LogExcerpt excerpt = new LogExcerpt(0, List.of(put(1, "a")));
    EntryTable.Part damaged = new EntryTable.Part(1, Optional.empty(), Optional.empty(), excerpt);
    Column dead = new Column("n1", "down", Optional.of(damaged));

    assertEquals(
        """
        INDEX   n1          n2
             1  [t1 put a]  t1 put a
             2  ?           t1 put b
        commit  ?           2
        term    1           3
        role    down        follower
        [ ] read from the disk, which does not say what is committed
        """,
        shown(80, table(2, List.of(dead, node(2, 0, 2, put(1, "a"), put(1, "b"))))));
  }

  @Test
  void sessions_are_hidden_unless_the_nodes_differ_there() {
    LogEntry open = new LogEntry(new Cell(1, "note", "open"), Optional.empty(), Optional.empty());
    EntryTable table =
        table(
            3,
            List.of(
                node(1, 0, 2, open, put(1, "a"), open),
                node(2, 0, 3, open, put(1, "a"), put(2, "b"))));

    assertEquals(List.of(2L, 3L), table.withoutSessions().shown());
  }

  @Test
  void entries_that_differ_are_uncommitted_missing_compacted_or_unknown_look_different() {
    EntryTable table =
        table(
            3,
            List.of(
                node(1, 0, 1, put(1, "a"), put(2, "b")),
                node(2, 1, 2, put(3, "c"), put(3, "d")),
                new Column("n3", "down", Optional.empty())));

    assertEquals(
        """
        INDEX   n1           n2          n3
             1  t1 put a     snapshot    ?
             2  *(t2 put b)  *t3 put c   ?
             3  -            (t3 put d)  ?
        commit  1            2           ?
        term    3            3           ?
        role    follower     follower    down
        ( ) not committed on this node    * the nodes differ at this index
        """,
        shown(80, table));
    assertEquals(
        "{node=n1, index=2, term=2, command=put, committed=false, differs=true, topic=t,"
            + " message=b, truncated=false, count=1, unanswered=[n3]}",
        table.rows().objects().get(1).toString());
  }

  @Test
  void a_message_stays_text_in_its_cell() {
    assertEquals(
        List.of("t1 put a\\nb\\u001b[2J", "t1 put \"\"", "t1 put a +2"),
        cells(put(1, "a\nb\u001b[2J"), put(1, ""), put(1, "t", "a", 3)));
  }

  @Test
  void topics_are_named_if_there_are_several_and_hidden_without_the_right() {
    LogEntry secret = put(1, "secret", "password", 2);

    assertEquals(
        List.of("t1 put a to x", "t1 put b to y", "t1 put"),
        cells(put(1, "x", "a", 1), put(1, "y", "b", 1), secret));
    String json = table(1, List.of(node(1, 0, 1, secret))).rows().objects().toString();
    assertFalse(json.contains("password") || json.contains("secret"), json);
  }

  @Test
  void nodes_that_agree_share_a_column_if_there_are_nine_or_the_terminal_is_narrow() {
    List<Column> nine =
        IntStream.rangeClosed(1, 9)
            .mapToObj(n -> n == 3 ? node(n, 0, 0) : node(n, 0, 1, put(1, "apples")))
            .toList();

    assertTrue(shown(200, table(1, nine)).startsWith("INDEX   n1,n2,n4-n9    n3\n"));
    assertTrue(shown(40, table(1, nine.subList(0, 3))).startsWith("INDEX   n1,n2          n3\n"));
    assertTrue(shown(80, table(1, nine.subList(0, 3))).startsWith("INDEX   n1             n2 "));
  }

  @Test
  void nine_nodes_that_all_differ_fit_any_usual_terminal() {
    List<Column> nine =
        IntStream.rangeClosed(1, 9)
            .mapToObj(n -> node(n, 0, 0, put(n, "topic".repeat(n), "注文".repeat(20), 1000)))
            .toList();

    for (int width : List.of(50, 80, 132)) {
      String shown = shown(width, table(1, nine));
      assertTrue(shown.lines().allMatch(line -> TextWidth.of(line) <= width), shown);
      assertEquals(9, shown.split("put 注文", -1).length - 1, shown);
    }
  }
}
