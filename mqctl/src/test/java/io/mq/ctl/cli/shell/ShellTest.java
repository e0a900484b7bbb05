package io.mq.ctl.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.script.Interpreter;
import io.mq.ctl.cluster.script.TextLines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShellTest {

  private final List<String> ran = new ArrayList<>();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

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
            new TextLines(
                new ByteArrayInputStream(String.join("\n", lines).getBytes(StandardCharsets.UTF_8)),
                ""));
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
}
