package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Does what the README's tour says and sees what it shows. Numbers, node names and the order of
 * lines may differ from one run to the next; nothing else may.
 */
class ReadmeTourIT {

  /** One command of the tour, the lines typed into it, and what it prints. */
  private record Step(String command, List<String> typed, List<String> shown) {}

  private static final String PROMPT = "mqctl default (n3, t2)> ";

  private static final int LONGEST_SECONDS = 300;

  @TempDir private Path state;

  @AfterEach
  void leave_nothing_running() throws Exception {
    // After a whole tour there is nothing left to stop, and the command says so.
    carryOut("mqctl cluster down --purge", List.of());
  }

  @Test
  void every_command_of_the_tour_prints_what_the_readme_shows() throws Exception {
    List<Step> tour = steps();
    RequiredProgram.find("curl");
    assertTrue(tour.size() >= 3, "the tour was not found in the README: " + tour.size());
    String variables = "";
    for (Step step : tour) {
      String command = variables + step.command();
      if (step.command().matches("\\w+=.*")) {
        variables = command + "; ";
      } else if (step.command().startsWith("mqctl entries")) {
        // The columns depend on which node led, and the older entries on the elections so far.
        Waits.waitFor("the entries of the README")
            .untilAsserted(
                () -> assertEquals(lastCells(step.shown()), lastCells(run(command, List.of()))));
      } else if (step.command().equals("mqctl explain")) {
        // It only looks, and a busy machine may be holding another election.
        Waits.waitFor("the explanation of the README")
            .untilAsserted(
                () ->
                    assertEquals(
                        normal(step.shown()), normal(carryOut(command, List.of()).lines())));
      } else {
        assertEquals(normal(step.shown()), normal(run(command, step.typed())), command);
      }
    }
  }

  @Test
  @Tag("e2e")
  void the_message_of_the_tutorials_first_chapter_survives() throws Exception {
    String tutorial = Files.readString(root().resolve("docs/start/tutorial.md"));
    List<String> printed = new ArrayList<>();
    for (String command : tutorial.split("```(sh)?\n", -1)[1].lines().toList()) {
      printed.addAll(run(command, List.of()));
    }
    assertTrue(printed.contains("first order"), printed.toString());
  }

  @Test
  @Tag("e2e")
  void the_scripts_in_the_manual_pass() throws Exception {
    List<String> scripts =
        Pattern.compile("```mq\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(root().resolve("docs/start/scripts.md")))
            .results()
            .map(block -> block.group(1))
            .toList();
    assertEquals(2, scripts.size());
    for (String script : scripts) {
      run("mqctl run '" + Files.writeString(state.resolve("script.mq"), script) + "'", List.of());
    }
  }

  private static List<Step> steps() throws IOException {
    List<Step> steps = new ArrayList<>();
    boolean inside = false;
    for (String line : Files.readAllLines(root().resolve("README.md"))) {
      if (line.startsWith("```")) {
        inside = line.equals("```console");
      } else if (inside && line.startsWith("$ ")) {
        steps.add(new Step(line.substring(2), new ArrayList<>(), new ArrayList<>()));
      } else if (inside && line.startsWith(PROMPT)) {
        steps.getLast().typed().add(line.substring(PROMPT.length()));
      } else if (inside) {
        steps.getLast().shown().add(line);
      }
    }
    return steps;
  }

  private record Outcome(int exitStatus, List<String> lines) {}

  private List<String> run(String command, List<String> typed) throws Exception {
    Outcome outcome = carryOut(command, typed);
    assertEquals(0, outcome.exitStatus(), command + " failed: " + outcome.lines());
    return outcome.lines();
  }

  private Outcome carryOut(String command, List<String> typed) throws Exception {
    // Off a terminal, the shell has to be asked for by name.
    String line = command.equals("mqctl") ? "mqctl repl" : command;
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", line);
    shell.environment().put("PATH", root().resolve("mqctl/bin") + ":" + System.getenv("PATH"));
    shell.directory(root().toFile());
    shell.environment().put("XDG_STATE_HOME", state.toString());
    shell.redirectInput(Files.write(state.resolve("typed"), typed).toFile());
    shell.redirectErrorStream(true);
    Path output = Files.createTempFile(state, "output", ".txt");
    shell.redirectOutput(output.toFile());
    Process process = shell.start();
    assertTrue(process.waitFor(LONGEST_SECONDS, TimeUnit.SECONDS), command + " does not end");
    return new Outcome(process.exitValue(), Files.readAllLines(output, StandardCharsets.UTF_8));
  }

  /** A leader that is killed very early leaves the entry of the format to its successor. */
  private static String lastCells(List<String> table) {
    return normal(
        table.reversed().stream()
            .limit(4)
            .flatMap(row -> Stream.of(row.replace("format", "no-op").split("  +")))
            .toList());
  }

  private static String normal(List<String> lines) {
    return String.join(
        "\n",
        lines.stream()
            .map(line -> line.replaceAll("\\bn[1-9]\\b", "nX").replaceAll("[0-9]+", "#"))
            .map(line -> line.replaceAll("\\S*/mqctl/clusters/", ""))
            // Whether a blocked link has traffic depends on which node leads.
            .map(line -> line.replaceAll("(nX <-> nX blocked).*", "$1"))
            .map(line -> line.replaceAll(" +", " ").strip())
            .filter(line -> !line.isEmpty())
            .sorted()
            .toList());
  }

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.exists(here.resolve("README.md"))) {
      here = here.getParent();
    }
    return here;
  }
}
