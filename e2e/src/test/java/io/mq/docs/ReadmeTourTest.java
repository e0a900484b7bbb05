package io.mq.docs;

import static io.mq.ctl.e2e.ManualReader.blocks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.Waits;
import io.mq.ctl.e2e.TerminalReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Does what the README's tour says in a terminal of 80 columns, and sees what it shows. Numbers,
 * node names and the order of lines may differ from one run to the next; nothing else may.
 */
class ReadmeTourTest {

  /** One command of the tour, the lines typed into it, and the screen that it leaves. */
  private record Step(String command, List<String> typed, List<String> shown) {}

  private static final String PROMPT = "mqctl default (n2, t2)> ";
  private static final Pattern ADDRESS = Pattern.compile("http://127\\.0\\.0\\.1:\\d+");

  /** What a command says before its result, if a busy machine makes it wait for a second. */
  private static final Pattern WAIT_NOTICE =
      Pattern.compile("(?ms)^Waiting for .*?(?=^Killed |^Created )");

  @TempDir private Path folder;

  @Test
  void every_command_of_the_tour_prints_what_the_readme_shows() throws Exception {
    try (TerminalReader reader = new TerminalReader()) {
      takeTheTour(reader, folder);
    }
  }

  static void takeTheTour(TerminalReader reader, Path folder) throws Exception {
    RequiredProgram.find("curl");
    String clusterUp =
        blocks(reader.readme().toString(), "sh").getFirst().lines().findFirst().orElseThrow();
    Matcher address = ADDRESS.matcher(String.join("\n", reader.type(clusterUp, List.of())));
    assertTrue(address.find(), "cluster up prints no address");

    List<String> screens = blocks(reader.readme().toString(), "console");
    assertEquals(3, screens.size());
    follow(reader, screens.get(0));
    follow(reader, screens.get(1));
    runTheScript(reader, folder);
    // The port in the README may belong to another cluster on this machine.
    follow(reader, ADDRESS.matcher(screens.get(2)).replaceAll(address.group()));
  }

  private static void runTheScript(TerminalReader reader, Path folder) throws Exception {
    Path script =
        Files.writeString(
            folder.resolve("failover.mq"), blocks(reader.readme().toString(), "mq").getFirst());

    String verdict = reader.type("mqctl run '" + script + "'", List.of()).getLast();

    String quoted = "ends with `" + verdict.replaceAll("\\.$", "") + "`";
    assertTrue(Files.readString(reader.readme()).contains(quoted), verdict);
  }

  private static void follow(TerminalReader reader, String screen) throws Exception {
    for (Step step : steps(screen)) {
      if (step.command().equals("mqctl status")) {
        // It only looks, and a node may not have heard of the new leader yet.
        Waits.waitFor("the status of the README").untilAsserted(() -> check(reader, step));
      } else {
        check(reader, step);
      }
    }
  }

  private static void check(TerminalReader reader, Step step)
      throws IOException, InterruptedException {
    String screen = String.join("\n", reader.type(step.command(), step.typed()));
    assertEquals(
        normal(step.shown()),
        normal(WAIT_NOTICE.matcher(screen).replaceAll("").lines().toList()),
        step.command());
  }

  private static List<Step> steps(String screen) {
    List<Step> steps = new ArrayList<>();
    for (String line : screen.replace("\\\n", "").lines().toList()) {
      if (line.startsWith("$ ")) {
        steps.add(new Step(line.substring(2), new ArrayList<>(), new ArrayList<>()));
      } else {
        steps.getLast().shown().add(line);
        if (line.startsWith(PROMPT)) {
          steps.getLast().typed().add(line.substring(PROMPT.length()));
        }
      }
    }
    return steps;
  }

  private static String normal(List<String> lines) {
    return String.join(
        "\n",
        lines.stream()
            // A busy machine may be holding another election.
            .map(line -> line.replace("(no leader)>", "(n1, t1)>"))
            .map(line -> line.replaceAll("\\bn[1-9]\\b", "nX").replaceAll("[0-9]+", "#"))
            .map(line -> line.replaceAll(" +", " ").strip())
            .filter(line -> !line.isEmpty())
            .sorted()
            .toList());
  }
}
