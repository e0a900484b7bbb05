package io.mq.ctl.cluster.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs scripts with a few fake commands. */
class InterpreterTest {

  private final List<String> ran = new ArrayList<>();
  private final StringWriter printed = new StringWriter();
  private final StringWriter remarked = new StringWriter();

  private int hanging;

  private final CommandRunner commands =
      new CommandRunner() {
        @Override
        public int run(List<String> words, PrintWriter out, PrintWriter err) {
          return command(words, out, err);
        }

        @Override
        public Optional<CommandRunner> forBackground() {
          return Optional.of(this);
        }
      };

  private synchronized int command(List<String> words, PrintWriter out, PrintWriter err) {
    ran.add(String.join(",", words));
    switch (words.getFirst()) {
      case "print" -> out.println(String.join(" ", words.subList(1, words.size())));
      case "put" -> {}
      case "remark" -> err.println("a remark");
      case "fail" -> {
        err.println("it failed");
        return Integer.parseInt(words.get(1));
      }
      case "third-time" -> {
        return ran.size() % 3 == 0 ? 0 : 1;
      }
      case "hang" -> {
        hanging++;
        try {
          while (true) {
            wait();
          }
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return 1;
        } finally {
          hanging--;
        }
      }
      default -> throw new AssertionError("no such command: " + words);
    }
    return 0;
  }

  private void run(String... lines) throws IOException {
    PrintWriter out = new PrintWriter(printed);
    PrintWriter err = new PrintWriter(remarked);
    try (Interpreter interpreter = new Interpreter(commands, out, err, text -> "*" + text)) {
      Script script = new Script(interpreter, _ -> {}, _ -> true);
      assertTrue(
          script.run(
              new TextLines(
                  new ByteArrayInputStream(
                      String.join("\n", lines).getBytes(StandardCharsets.UTF_8)),
                  "demo.mq")));
    }
    out.flush();
    err.flush();
  }

  private String complaint(String... lines) {
    return assertThrows(ScriptException.class, () -> run(lines)).getMessage();
  }

  @Test
  void skips_comments_and_empty_lines() throws IOException {
    run("# a story", "", "  # more", "print a # the rest is a comment", "print a#b");

    assertEquals(List.of("print,a", "print,a#b"), ran);
  }

  @Test
  void a_message_or_name_that_would_be_taken_for_a_comment_is_refused() {
    for (String line : List.of("put t order #1", "repeat 2 put t a #b c", "topic create a #b")) {
      assertTrue(complaint(line).contains("would begin a comment"), line);
    }
    assertEquals(List.of(), ran);
  }

  @Test
  void a_put_may_end_in_a_comment_and_have_a_quoted_number_sign() throws IOException {
    run(
        "put t a # the first",
        "put t b ## the second",
        "put t '#1' c#2 #",
        "#put t #3",
        "print #4");

    assertEquals(List.of("put,t,a", "put,t,b", "put,t,#1,c#2", "print"), ran);
  }

  @Test
  void a_line_that_would_be_skipped_or_change_its_text_is_refused() throws IOException {
    assertTrue(complaint("print {\"id\":5}").contains("would lose its quotes"));
    assertTrue(complaint("print \u201Ca b\u201D").contains("typographic quote"));
    String skipped = assertThrows(IOException.class, () -> run("# a \\", "print a")).getMessage();
    assertTrue(skipped.startsWith("line 2 of demo.mq would not run"), skipped);
    assertEquals(List.of(), ran);

    run("\uFEFFprint '\u201Ca b\u201D'");
    assertEquals(List.of("print,\u201Ca b\u201D"), ran);
  }

  @Test
  void quotes_join_words_and_a_backslash_joins_lines() throws IOException {
    run("print 'a  b' \"c \\\"d\\\"\" \"\"", "print one \\", "two");

    assertEquals(List.of("print,a  b,c \"d\",", "print,one,two"), ran);
  }

  @Test
  void echo_prints_and_repeat_counts() throws IOException {
    run("echo hello world", "repeat 2 print m{i}", "repeat 9..10 print m{i}");

    assertEquals("hello world\nm1\nm2\nm9\nm10\n", printed.toString());
  }

  @Test
  void let_stores_output_and_unknown_variables_stay() throws IOException {
    run("let old print n3", "print {old} {other} '{\"json\":1}' x{old}y");

    assertEquals("print,n3,{other},{\"json\":1},xn3y", ran.getLast());
  }

  @Test
  void met_expectations_print_nothing() throws IOException {
    run(
        "expect \"hello world\" print hello world",
        "expect contains lo print hello",
        "expect fail fail 3",
        "expect exit 5 fail 5",
        "repeat 3 expect \"m{i}\" print m{i}",
        "expect \"\" remark");

    assertEquals("", printed.toString());
  }

  @Test
  void first_failed_expectation_ends_the_script() {
    assertEquals(
        "demo.mq:2: expected \"a\", got \"b\"",
        complaint("print x", "expect \"a\" print b", "print never"));
    assertEquals(List.of("print,x", "print,b"), ran);
    assertEquals("demo.mq:1: expected a failure, got \"x\"", complaint("expect fail print x"));
    assertEquals(
        "demo.mq:1: expected exit code 3, got exit code 1: it failed",
        complaint("expect exit 3 fail 1"));
    assertEquals(
        "demo.mq:1: expected \"a\", got exit code 1: it failed", complaint("expect \"a\" fail 1"));
  }

  @Test
  void a_command_with_a_mistyped_variable_meets_no_expectation_of_a_failure() {
    for (String expect : List.of("expect fail", "expect exit 1")) {
      String said = complaint("let topic print t", expect + " fail 1 {topc}");
      assertTrue(said.startsWith("demo.mq:2: the command failed only for a mistake"), said);
    }
  }

  @Test
  void failed_command_ends_the_script_and_names_its_line() {
    assertEquals(
        "demo.mq:4: expected \"fail 3\" to succeed, got exit code 3",
        complaint("# a", "print \\", "x", "fail 3", "print never"));
  }

  @Test
  void invalid_lines_are_reported_with_their_place() {
    assertEquals(
        "demo.mq:1: usage: repeat N COMMAND, such as: repeat 100 put t m{i}",
        complaint("repeat many print x"));
    assertEquals("demo.mq:1: missing closing \": print \"x", complaint("print \"x"));
    assertTrue(complaint("sleep").contains("usage: sleep TIME"));
    assertTrue(complaint("expect fail").contains("usage: expect"));
  }

  @Test
  void repeat_shows_messages_only_on_failure() throws IOException {
    run("repeat 3 remark");
    assertEquals("", remarked.toString());

    run("remark");
    assertEquals("a remark\n", remarked.toString());
  }

  @Test
  void say_prints_narration() throws IOException {
    run("let who print n3", "say {who} doesn't \"answer\" # any more");

    assertEquals("*n3 doesn't \"answer\" # any more\n", printed.toString());
  }

  @Test
  void within_retries_until_success_and_reports_the_last_failure() throws IOException {
    run("within 10s third-time");
    assertEquals(3, ran.size());

    assertEquals(
        "demo.mq:1: expected \"a\", got \"b\"", complaint("within 120ms expect \"a\" print b"));
    assertTrue(ran.size() > 4, ran.toString());
  }

  @Test
  void within_warns_of_a_success_after_its_time() {
    StringWriter said = new StringWriter();
    try (Interpreter late =
        new Interpreter((_, _, _) -> 0, new PrintWriter(said), new PrintWriter(said))) {
      assertEquals(0, late.run("within 1h sleep 1ms"));
      assertEquals("", said.toString());
      assertEquals(0, late.run("within 1ms sleep 20ms"));
    }
    assertTrue(
        said.toString().contains("within 1ms: the command succeeded only after"), said.toString());
  }

  @Test
  void timeout_interrupts_only_slow_commands() throws IOException {
    run("timeout 10s print a");

    assertEquals(
        "demo.mq:1: expected \"hang on\" to end within 50ms",
        complaint("timeout 50ms hang on", "print never"));
    assertFalse(Thread.currentThread().isInterrupted());
    assertEquals("demo.mq:1: expected \"a\", got \"b\"", complaint("timeout 5s expect a print b"));
  }

  @Test
  void background_output_is_printed_by_wait() throws IOException {
    run("let x print 7", "background repeat 2 print m{i}{x}", "wait background 5s", "print z");

    assertEquals("m17\nm27\nz\n", printed.toString());
  }

  @Test
  void background_failure_ends_the_script_at_its_end_at_the_latest() {
    assertEquals(
        "demo.mq:2: expected background \"fail 3\" to succeed, got exit code 3",
        complaint("background fail 3", "wait background"));
    assertEquals(
        "demo.mq, at its end: expected background \"expect a print b\" to succeed, got expected"
            + " \"a\", got \"b\"",
        complaint("background expect a print b"));
    assertEquals(
        "demo.mq:2: expected background \"hang\" to end within 50 ms",
        complaint("background hang", "wait background 50ms"));
  }

  @Test
  void a_background_command_that_crashes_has_not_succeeded() {
    assertTrue(complaint("background crash").endsWith("got an internal error"));
  }

  @Test
  void failed_script_cancels_background_commands() {
    assertEquals(
        "demo.mq:2: expected \"fail 1\" to succeed, got exit code 1",
        complaint("background hang", "fail 1"));
    assertEquals(0, hanging);
  }

  @Test
  void lines_may_end_in_a_carriage_return() throws IOException {
    run("# it's old\rprint a\r\rsay it's\rprint 'b\rc'\r");
    run("print d\rprint e");
    assertEquals(List.of("print,a", "print,b\rc", "print,d", "print,e"), ran);
    assertTrue(complaint("# one\r\rfail 1\r", "").startsWith("demo.mq:3: "));
  }

  @Test
  void what_has_no_effect_gets_a_warning() throws IOException {
    run("repeat 3..1 print b", "wait background 1s now", "print c\rd", "");
    assertEquals(List.of("print,c,d"), ran);
    assertEquals(3, remarked.toString().lines().count(), remarked.toString());
  }
}
