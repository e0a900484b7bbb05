package io.mq.ctl.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.script.Interpreter;
import io.mq.ctl.cluster.script.LineReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shell stores what a person meant, or says why not. Programs get what they always got. */
class TypedLinesTest {

  private final StringWriter said = new StringWriter();

  private boolean runs(String line, boolean isTyped) throws IOException {
    List<List<String>> commands = new ArrayList<>();
    Deque<String> input = new ArrayDeque<>(List.of(line));
    PrintWriter err = new PrintWriter(said);
    LineReader lines =
        new LineReader() {
          @Override
          public Optional<LineReader.Line> next() {
            return Optional.ofNullable(input.poll()).map(text -> new LineReader.Line("", text));
          }

          @Override
          public boolean isTyped() {
            return isTyped;
          }

          @Override
          public void close() {}
        };
    try (Interpreter interpreter =
        new Interpreter((words, _, _) -> commands.add(words) ? 0 : 1, err, err)) {
      new Shell(interpreter, err, err).run(lines);
    }
    return !commands.isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put t {\"id\": 1}",
        "put t {\"id\":1}",
        "put t [1, 2]",
        "put t a={\"id\": 1}",
        "repeat 2 put t { \"a\": 1 }"
      })
  void json_without_quotes_is_refused_only_when_typed(String line) throws IOException {
    assertFalse(runs(line, true));
    assertTrue(said.toString().contains("single quotes"), said.toString());
    assertTrue(runs(line, false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"put t order #5", "put t C:\\temp", "put t \"C:\\new\""})
  void a_changed_message_gets_a_warning_only_when_typed(String line) throws IOException {
    assertTrue(runs(line, false));
    assertEquals("", said.toString());
    assertTrue(runs(line, true));
    assertTrue(said.toString().contains("is not put"), said.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put t '{\"id\": 1}'",
        "put t [1,2] a#b 'C:\\x' a\\ b",
        "repeat 2 put t {i}",
        "status # why"
      })
  void what_arrives_as_it_was_meant_gets_no_remark(String line) throws IOException {
    assertTrue(runs(line, true));
    assertEquals("", said.toString());
  }

  @Test
  void a_line_that_ends_at_the_limit_of_the_terminal_is_refused() throws IOException {
    String cut = "put t " + "x".repeat(4_089);

    assertFalse(runs(cut, true));
    assertTrue(runs(cut + "x", true));
    assertTrue(runs(cut, false));
  }
}
