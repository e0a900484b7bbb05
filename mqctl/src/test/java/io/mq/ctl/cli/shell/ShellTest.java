package io.mq.ctl.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.script.Interpreter;
import io.mq.ctl.cluster.script.LineReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellTest {

  private final List<String> ran = new ArrayList<>();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private boolean isTyped = true;

  private int session(String... lines) throws IOException {
    PrintWriter to = new PrintWriter(err, true);
    Interpreter interpreter =
        new Interpreter(
            (words, results, remarks) -> {
              ran.add(String.join(" ", words));
              return words.getFirst().equals("fail") ? 3 : 0;
            },
            to,
            to);
    return new Shell(interpreter, new PrintWriter(out), to)
        .run(
            new LineReader() {
              private final Iterator<String> rest = List.of(lines).iterator();

              @Override
              public Optional<Line> next() {
                return rest.hasNext() ? Optional.of(new Line("", rest.next())) : Optional.empty();
              }

              @Override
              public boolean isTyped() {
                return isTyped;
              }

              @Override
              public void close() {}
            });
  }

  @Test
  void failed_command_does_not_end_the_shell_but_sets_the_exit_code() throws IOException {
    assertEquals(3, session("put t x", "fail", "get t"));
    assertEquals(List.of("put t x", "fail", "get t"), ran);
  }

  @Test
  void exit_ends_the_shell() throws IOException {
    assertEquals(0, session("put t x", "exit", "get t"));
    assertEquals(List.of("put t x"), ran);
  }

  @Test
  void invalid_line_is_reported_and_skipped() throws IOException {
    assertEquals(1, session("put \"x", "get t"));
    assertEquals("mqctl: missing closing \": put \"x\n", err.toString());
    assertEquals(List.of("get t"), ran);
  }

  @Test
  void a_line_with_an_operator_of_the_systems_shell_does_nothing() throws IOException {
    for (String rest :
        List.of(
            "> f",
            ">f",
            ">> f",
            "2>&1",
            "< f",
            "| cat",
            "|cat",
            "&& get t",
            "&",
            "b; get t",
            "$(date)")) {
      assertEquals(1, session("repeat 2 put t a " + rest), rest);
    }
    assertEquals(List.of(), ran);
    assertTrue(err.toString().contains("quote \">\" if it is text"), err.toString());
  }

  @Test
  void operators_are_text_in_quotes_inside_words_and_between_groups() throws IOException {
    assertEquals(0, session("put t '>' \\| a|b <xml> end;", "partition n1 | rest", "echo a > b"));
    assertEquals(List.of("put t > | a|b <xml> end;", "partition n1 | rest"), ran);
  }

  @Test
  void history_numbers_the_lines_so_far() throws IOException {
    assertEquals(0, session("put t x", "", "get t", "history 2"));
    assertEquals("   2  get t\n   3  history 2\n", out.toString());
  }

  @Test
  void a_question_mark_shows_one_screen_of_help_or_that_of_a_command() throws IOException {
    assertEquals(0, session("?", "? kill", "\\q", "get t"));
    assertEquals(List.of("help kill"), ran);
    List<String> help = out.toString().lines().toList();
    assertTrue(help.size() > 10 && help.size() < 23, out.toString());
    assertTrue(help.stream().allMatch(line -> line.length() <= 80), out.toString());
  }

  @Test
  void a_program_gets_its_operators_stored_as_text_with_a_warning() throws IOException {
    isTyped = false;
    assertEquals(0, session("put t <5ms", "put t >=1.2"));
    assertEquals(List.of("put t <5ms", "put t >=1.2"), ran);
    assertEquals(2, err.toString().lines().count());
  }

  @Test
  void piped_json_that_would_lose_its_quotes_is_not_stored() throws IOException {
    session(
        "let name echo x",
        "put t '{\"id\":1}' \"{\\\"id\\\":1}\" \"[a b]\" {name}\"s x\" --attribute k=\"a b\"");
    assertEquals("", err.toString());
    ran.clear();
    isTyped = false;
    session("put t [\"a\"]", "put t { \"id\": 1 }", "put t \"{\"id\":1}\"", "put t {\"id\":1}");
    assertEquals(List.of(), ran);
    assertEquals(4, err.toString().lines().filter(line -> line.contains("single quotes")).count());
  }

  private boolean runs(String line, boolean typed) throws IOException {
    isTyped = typed;
    ran.clear();
    session(line);
    return !ran.isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put t {\"id\": 1}",
        "put t {\"id\":1}",
        "put t [1, 2]",
        "put t a={\"id\": 1}",
        "put t {'id':5}",
        "put t ['a','b']",
        "put t { 'id': 5 }",
        "put t '{'id':5}'",
        "put t order={'id':5}",
        "repeat 2 put t { \"a\": 1 }"
      })
  void json_without_quotes_is_refused(String line) throws IOException {
    assertFalse(runs(line, true));
    assertTrue(err.toString().contains("single quotes"), err.toString());
    assertFalse(runs(line, false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put t order # 5",
        "put t it's Bob's",
        "put t f(\"x\")",
        "put t C:\\temp",
        "put t \"C:\\new\""
      })
  void a_changed_message_gets_a_warning_only_when_typed(String line) throws IOException {
    assertTrue(runs(line, false));
    assertEquals("", err.toString());
    assertTrue(runs(line, true));
    assertTrue(err.toString().contains("is not put"), err.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put t '{\"id\": 1}'",
        "put t [1,2] a#b 'C:\\x' a\\ b",
        "put t \"{'id': 5}\" '[\"it'\\''s\"]' \"it's\"",
        "repeat 2 put t {i}",
        "status # why"
      })
  void what_arrives_as_it_was_meant_gets_no_remark(String line) throws IOException {
    assertTrue(runs(line, true));
    assertEquals("", err.toString());
  }

  @Test
  void a_line_that_ends_at_the_limit_of_the_terminal_is_refused() throws IOException {
    String cut = "put t " + "x".repeat(4_089);

    assertFalse(runs(cut, true));
    assertTrue(runs(cut + "x", true));
    assertTrue(runs(cut, false));
  }
}
