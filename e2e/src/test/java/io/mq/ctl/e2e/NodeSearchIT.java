package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code chaos search} at the points of mqnode. mqctl runs as a process here, because a sandbox
 * finds a mutant in {@code /tmp} only through the environment of that process.
 */
@EnabledOnOs(OS.LINUX)
class NodeSearchIT {

  private static final Path EXAMPLE = Tool.root().resolve("examples/clusters/sandbox.yaml");

  @TempDir Path folder;

  private static Path oneNode(Path folder) throws IOException {
    return Files.writeString(
        folder.resolve("one.yaml"), Files.readString(EXAMPLE).replace("nodes: 3", "nodes: 1"));
  }

  /** Lets a search run out of time once, and then continues it to its verdict. */
  static Ended search(Tool mqctl, Path folder) throws Exception {
    Ended begun = search(mqctl, folder, "10s");
    return begun.status() == 5 ? search(mqctl, folder, "1h") : begun;
  }

  private static Ended search(Tool mqctl, Path folder, String time) throws Exception {
    List<String> words =
        new ArrayList<>(List.of("chaos", "search", "-f", oneNode(folder).toString()));
    words.addAll(List.of("--runs=" + folder.resolve("runs"), "--time=" + time, "--confirm=1"));
    words.addAll(List.of("--rate=100", "--clients=2"));
    words.addAll(List.of("--only=kill before rename *.snap.*", "--skip=restart"));
    return mqctl.runProgram(mqctl.launcher(), words.toArray(String[]::new));
  }

  @Test
  void a_node_survives_a_kill_before_it_renames_a_snapshot() throws Exception {
    try (Tool mqctl = new Tool()) {
      Ended run = search(mqctl, folder);

      assertEquals(0, run.status(), run.toString());
      String points = Files.readString(folder.resolve("runs/latest/points.tsv"));
      assertTrue(points.matches("(?s).*\\trename [^\\n]*snap[^\\n]*kill passed.*"), points);
    }
  }

  /** The limits are longer than {@link Tool} waits for a command. */
  @Test
  void a_node_that_never_starts_again_is_not_waited_for() throws Exception {
    Path schedule =
        Files.writeString(
            folder.resolve("schedule.yaml"),
            """
            duration: 1h
            faults:
              - {kind: kill, nodes: n1, before: rename *.snap.*, times: 3, for: 0s}
              - {after: 0s, kind: kill, nodes: n1, for: 0s}
            """);
    try (Tool mqctl = new Tool(MutantProgram.environment(folder, "deletes-snapshot-early"))) {
      Ended run =
          mqctl.runProgram(
              mqctl.launcher(),
              "chaos run -f %s --schedule %s --back-within 1h --rate 100 -c 2 --runs %s"
                  .formatted(oneNode(folder), schedule, folder)
                  .split(" "));

      assertEquals(4, run.status(), run.toString());
      assertTrue(run.out().matches("(?s).*n1 exited with \\d+ and stayed down.*"), run.toString());
    }
  }
}
