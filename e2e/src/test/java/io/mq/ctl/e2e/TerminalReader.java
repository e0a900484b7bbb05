package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Types commands into a terminal of 80 columns, in the project's folder, as a reader who has no
 * clusters yet.
 */
public final class TerminalReader implements AutoCloseable {

  private final Tool mqctl;
  private String exports = "";

  public TerminalReader() throws IOException {
    mqctl = new Tool();
  }

  /**
   * Runs a command that must succeed, and returns the lines on the screen afterwards.
   *
   * @param answers the lines to type at the prompts of mqctl's shell
   */
  public List<String> type(String command, List<String> answers)
      throws IOException, InterruptedException {
    if (command.startsWith("export ")) {
      exports += command + "\n";
      return List.of();
    }
    Map<String, String> environment =
        Map.of("TERM", "screen-256color", "XDG_STATE_HOME", mqctl.state().toString());
    String script = "unset MQ_CLUSTER MQNODE; cd '" + Tool.root() + "'\n" + exports + command;
    try (Screen screen = new Screen(environment, Path.of("/bin/sh"), "-c", script)) {
      for (int i = 0; i < answers.size(); i++) {
        int prompts = i + 1;
        screen.awaitLines(
            "prompt " + prompts,
            lines -> lines.stream().filter(line -> line.contains(")>")).count() == prompts);
        screen.type(answers.get(i), "Enter");
      }
      int status = screen.awaitExit();
      assertEquals(0, status, command + "\n" + screen.text());
      return screen.text().strip().lines().toList();
    }
  }

  /** Runs a command of mqctl without a terminal, which is much faster, and returns its output. */
  public String run(String words) {
    return mqctl.run(words).done();
  }

  @Override
  public void close() throws IOException {
    mqctl.close();
  }
}
