package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Types commands into a terminal of 80 columns, in the folder of a README, as a reader who has no
 * clusters yet.
 */
public final class TerminalReader implements AutoCloseable {

  private final Tool mqctl;
  private final Path home;
  private final String setup;
  private String exports = "";

  /** Reads the README of the project. */
  public TerminalReader() throws IOException {
    this(Tool.root(), "");
  }

  /**
   * Reads the README in a folder.
   *
   * @param setup lines of the shell that run before each command
   */
  public TerminalReader(Path home, String setup) throws IOException {
    this.mqctl = new Tool();
    this.home = home;
    this.setup = setup;
  }

  /** Returns the path of the README. */
  public Path readme() {
    return home.resolve("README.md");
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
    String script = "unset MQ_CLUSTER MQNODE; cd '" + home + "'\n" + setup + exports + command;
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
