package io.mq.ctl.cli.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mq.ctl.cluster.script.CommandRunner;
import io.mq.ctl.cluster.script.Interpreter;
import io.mq.ctl.cluster.script.Script;
import io.mq.ctl.cluster.script.ScriptException;
import io.mq.ctl.cluster.script.TextLines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PresenterTest {

  private final StringWriter screen = new StringWriter();

  /** Each command prints its last word. */
  private void play(String demo) throws IOException {
    PrintWriter out = new PrintWriter(screen);
    PrintWriter err = new PrintWriter(screen);
    CommandRunner commands =
        (words, printed, _) -> {
          printed.println(words.getLast());
          return 0;
        };
    Presenter presenter = new Presenter(commands, words -> out.println(words), out, err);
    try (Interpreter interpreter = new Interpreter(presenter, out, err)) {
      new Script(interpreter, _ -> {}, presenter)
          .run(
              new TextLines(
                  new ByteArrayInputStream(demo.getBytes(StandardCharsets.UTF_8)), "demo"));
    }
  }

  @Test
  void the_audience_sees_narration_commands_and_results_only() throws IOException {
    play(
        """
        let old select n2
        say {old} dies.
        kill {old}
        when leader
        within 1m expect a peek a
        expect a get a
        """);

    assertEquals("n2 dies.\n[kill, n2]\nn2\n[get, a]\na\n", screen.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"expect a get b", "expect a select b"})
  void a_failed_expectation_fails_the_demo_whether_shown_or_not(String line) {
    assertThrows(ScriptException.class, () -> play(line));
  }
}
