package io.mq.ctl.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Prints the same results in every format. */
class PrintersTest {

  private static String printed(Printer.Format format, Consumer<Printer> results) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    results.accept(format.printer(out, new Style(false, false)));
    out.flush();
    return text.toString();
  }

  private static Map<String, Object> thing(String name, Object size) {
    Map<String, Object> thing = new LinkedHashMap<>();
    thing.put("name", name);
    thing.put("size", size);
    return thing;
  }

  @Test
  void an_error_breaks_between_words_but_not_within_a_command_or_a_quoted_log() {
    assertEquals(
        """
        mqctl: there is no topic
        orders; create it with
        mqctl topic create orders.
          a line of a log that is wider than that\
        """,
        StandardStream.wrapped(
            "mqctl: there is no topic orders; create it with mqctl topic create orders.\n"
                + "  a line of a log that is wider than that",
            30));
  }

  @Test
  void a_map_is_not_printed_as_java_prints_it() {
    Map<String, Object> plan = thing("n1", thing("tick", 2));
    plan.put("log", List.of(1, thing("put", 2)));
    assertEquals(
        "NAME  n1\nSIZE  name=tick size=2\nLOG   1 {\"name\":\"put\",\"size\":2}\n",
        printed(Printer.Format.TABLE, printer -> printer.record(plan)));
  }

  @Test
  void prints_rows() {
    Consumer<Printer> rows =
        printer -> printer.rows(new Table("name", "size").add("a\tb", 10L).add("yes", null));
    assertEquals("NAME  SIZE\na\\tb    10\nyes   -\n", printed(Printer.Format.TABLE, rows));
    assertEquals(
        "[{\"name\":\"a\\tb\",\"size\":10},{\"name\":\"yes\",\"size\":null}]\n",
        printed(Printer.Format.JSON, rows));
    assertEquals(
        "- name: \"a\\tb\"\n  size: 10\n- name: \"yes\"\n  size: null\n",
        printed(Printer.Format.YAML, rows));
    assertEquals("name\tsize\na\\tb\t10\nyes\t\n", printed(Printer.Format.TSV, rows));
  }

  @Test
  void prints_a_record() {
    Consumer<Printer> record = printer -> printer.record(thing("n1", List.of("x", "y")));
    assertEquals("NAME  n1\nSIZE  x y\n", printed(Printer.Format.TABLE, record));
    assertEquals(
        "{\"name\":\"n1\",\"size\":[\"x\",\"y\"]}\n", printed(Printer.Format.JSON, record));
    assertEquals("name: n1\nsize:\n- x\n- \"y\"\n", printed(Printer.Format.YAML, record));
    assertEquals("name\tsize\nn1\tx,y\n", printed(Printer.Format.TSV, record));
  }

  @Test
  void prints_items_one_by_one() {
    Consumer<Printer> items =
        printer -> {
          printer.item(thing("n1", 1L));
          printer.item(thing("n2", 2L));
        };
    assertEquals("n1  1\nn2  2\n", printed(Printer.Format.TABLE, items));
    assertEquals(
        "{\"name\":\"n1\",\"size\":1}\n{\"name\":\"n2\",\"size\":2}\n",
        printed(Printer.Format.JSON, items));
    assertEquals(
        "---\nname: n1\nsize: 1\n---\nname: n2\nsize: 2\n", printed(Printer.Format.YAML, items));
    assertEquals("name\tsize\nn1\t1\nn2\t2\n", printed(Printer.Format.TSV, items));
  }

  @Test
  void escapes_texts_only_where_the_format_requires_it() {
    Consumer<Printer> texts = printer -> printer.texts("messages", List.of("two\nlines", "\\"));
    assertEquals("two\nlines\n\\\n", printed(Printer.Format.TABLE, texts));
    assertEquals(
        "{\"messages\":[\"two\\nlines\",\"\\\\\"]}\n", printed(Printer.Format.JSON, texts));
    assertEquals("messages:\n- |-\n  two\n  lines\n- \\\n", printed(Printer.Format.YAML, texts));
    assertEquals("messages\ntwo\\nlines\n\\\\\n", printed(Printer.Format.TSV, texts));
  }

  @Test
  void escapes_control_characters_on_terminals() {
    String hostile = "\u001b[2J\r\u0007\u007f\u009b31m";
    for (Printer.Format format : Printer.Format.values()) {
      StringWriter written = new StringWriter();
      try (PrintWriter out = new PrintWriter(written)) {
        Printer printer = format.printer(out, new Style(false, true));
        printer.texts("messages", List.of("a\tb\nc" + hostile));
        printer.rows(new Table("topic").add(hostile));
        printer.record(Map.of("topic", hostile));
        printer.item(Map.of("topic", hostile));
      }

      String shown = written.toString();
      assertTrue(
          shown.chars().noneMatch(c -> Character.isISOControl(c) && c != '\n' && c != '\t'), shown);
      assertTrue(shown.toLowerCase(Locale.ROOT).matches("(?s).*(\\\\u00|\\\\x)9b31m.*"), shown);
    }
  }

  private static String onTerminal(int columns, Table table) {
    StringWriter text = new StringWriter();
    Printer.Format.TABLE
        .printer(new PrintWriter(text), new Style(false, true, () -> columns))
        .rows(table);
    return text.toString();
  }

  @Test
  void a_narrow_terminal_loses_optional_columns_and_then_wraps_at_spaces() {
    Table table = new Table("node", "pid", "said").add("n1", 12345, "back in 3 s").optional("pid");
    assertEquals("NODE  PID    SAID\nn1    12345  back in 3 s\n", onTerminal(24, table));
    assertEquals("NODE  SAID\nn1    back in 3 s\n", onTerminal(23, table));
    assertEquals("NODE  SAID\nn1    back in\n      3 s\n", onTerminal(13, table));
    assertEquals("NODE  SAID\nn1    back\n      in\n      3 s\n", onTerminal(1, table));
  }

  @Test
  void a_name_in_a_table_stays_in_its_cell_even_through_a_pipe() {
    String name = "a\nb\u001b[2J\u202e";
    Consumer<Printer> rows = printer -> printer.rows(new Table("topic").add(name));

    assertEquals("TOPIC\na\\nb\\u001b[2J\\u202e\n", printed(Printer.Format.TABLE, rows));
    assertEquals("topic\na\\nb\u001b[2J\u202e\n", printed(Printer.Format.TSV, rows));
  }

  @Test
  void a_word_that_is_too_long_for_its_column_stays_whole_on_a_line_of_its_own() {
    Table table =
        new Table("topic", "ready", "folder")
            .add("a-topic-with-a-very-long-name", 1, "/a")
            .add("注文", 20, "/a/folder/with/a/long/name");

    assertEquals(
        """
        TOPIC  READY  FOLDER
        a-topic-with-a-very-long-name
                   1  /a
        注文      20
            /a/folder/with/a/long/name
        """,
        onTerminal(30, table));
  }

  @Test
  void any_table_or_record_fits_80_columns_if_each_word_does() {
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      Table table = new Table("name", "count", "state", "what_it_says");
      for (int row = 0; row < 3; row++) {
        table.add(words(random, 1), random.nextLong(), words(random, 2), words(random, 6));
      }
      StringWriter record = new StringWriter();
      Printer.Format.TABLE
          .printer(new PrintWriter(record), new Style(false, true, () -> 80))
          .record(table.objects().getFirst());
      String rows = onTerminal(80, table);

      (rows + record).lines().forEach(line -> assertTrue(TextWidth.of(line) <= 80, rows + record));
      for (Object value : table.objects().getFirst().values()) {
        for (String word : value.toString().split(" ", -1)) {
          assertTrue(rows.contains(word) && record.toString().contains(word), rows + record);
        }
      }
    }
  }

  private static String words(Random random, int count) {
    return Stream.generate(() -> (random.nextBoolean() ? "ab" : "注").repeat(random.nextInt(1, 41)))
        .limit(count)
        .collect(Collectors.joining(" "));
  }

  @Test
  void a_long_sentence_about_mqctl_is_no_command() {
    assertEquals(
        "so mqctl neither\nstops nor deletes.",
        StandardStream.wrapped("so mqctl neither stops nor deletes.", 20));
  }

  private static String streamed(boolean isTerminal, Consumer<PrintWriter> print) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (PrintWriter out = new StandardStream(bytes, isTerminal, false)) {
      print.accept(out);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }

  @Test
  void a_terminal_gets_our_colors_but_no_control_character_of_others() {
    String shown =
        streamed(
            true,
            out -> {
              out.print(new Style(true, true).state("leader") + "\u001b[32m");
              out.write("\r\u009b".toCharArray());
              out.printf("%c\t%n", 7);
            });
    assertEquals("\u001b[32mleader\u001b[0m\\u001b[32m\\u000d\\u009b\\u0007\t\n", shown);
  }

  @Test
  void a_pipe_gets_data_unchanged_and_reports_escaped() {
    String text = "a\u001b[2J";
    assertEquals(text, streamed(false, out -> out.print(new Style(false, false).data(text))));
    assertEquals(
        "a\\u001b[2J", streamed(false, out -> out.print(new Style(false, false).text(text))));
  }
}
