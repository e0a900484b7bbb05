package io.mq.docs;

import static io.mq.ctl.e2e.ManualReader.blocks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.Waits;
import io.mq.ctl.e2e.ManualReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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

  private static final String PROMPT = "mqctl readme-tour (n3, t2)> ";

  @TempDir private Path folder;

  private ManualReader reader;

  @BeforeEach
  void the_reader_has_clusters_already() throws IOException {
    reader = new ManualReader();
  }

  @AfterEach
  void the_readers_clusters_are_whole() throws IOException {
    try (ManualReader _ = reader) {
      reader.assertNothingChanged();
    }
  }

  @Test
  void every_command_of_the_tour_prints_what_the_readme_shows() throws Exception {
    List<Step> tour = steps();
    RequiredProgram.find("curl");
    assertTrue(tour.size() >= 3, "the tour was not found in the README: " + tour.size());
    reader.type(blocks("README.md", "sh").getFirst().lines().findFirst().orElseThrow());
    for (Step step : tour) {
      String command = step.command();
      if (command.startsWith("mqctl entries")) {
        // The columns depend on which node led, and the older entries on the elections so far.
        Waits.waitFor("the entries of the README")
            .untilAsserted(() -> assertEquals(lastCells(step.shown()), lastCells(run(step))));
      } else if (command.equals("mqctl explain")) {
        // It only looks, and a busy machine may be holding another election.
        Waits.waitFor("the explanation of the README")
            .untilAsserted(() -> assertEquals(normal(step.shown()), normal(run(step))));
      } else {
        assertEquals(normal(step.shown()), normal(run(step)), command);
      }
    }
  }

  @Test
  @Tag("e2e")
  void the_message_of_the_tutorials_first_chapter_survives() throws Exception {
    String printed = reader.paste(blocks("docs/start/tutorial.md", "sh").getFirst());

    assertTrue(printed.lines().anyMatch("first order"::equals), printed);
  }

  @Test
  @Tag("e2e")
  void the_scripts_in_the_manual_pass() throws Exception {
    List<String> scripts = blocks("docs/start/scripts.md", "mq");
    assertEquals(3, scripts.size());
    for (String script : scripts) {
      reader.type("mqctl run '" + Files.writeString(folder.resolve("script.mq"), script) + "'");
    }
  }

  private static List<Step> steps() throws IOException {
    List<Step> steps = new ArrayList<>();
    for (String line : String.join("", blocks("README.md", "console")).lines().toList()) {
      if (line.startsWith("$ ")) {
        steps.add(new Step(line.substring(2), new ArrayList<>(), new ArrayList<>()));
      } else if (line.startsWith(PROMPT)) {
        steps.getLast().typed().add(line.substring(PROMPT.length()));
      } else {
        steps.getLast().shown().add(line);
      }
    }
    return steps;
  }

  private List<String> run(Step step) throws Exception {
    // Off a terminal, the shell has to be asked for by name.
    String line =
        step.command().equals("mqctl")
            ? "mqctl repl < '" + Files.write(folder.resolve("typed"), step.typed()) + "'"
            : step.command();
    return reader.type(line).lines().toList();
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
}
