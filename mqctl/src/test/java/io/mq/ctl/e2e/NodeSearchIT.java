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

/** {@code chaos search} at the points of mqnode. */
@EnabledOnOs(OS.LINUX)
class NodeSearchIT {

  private static final Path EXAMPLE = Tool.root().resolve("examples/clusters/sandbox.yaml");
  private static final String AT_NEW_SNAPSHOT = "kill before rename *snap";

  @TempDir Path folder;

  private Ended search(Tool mqctl, String... options) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("one.yaml"), Files.readString(EXAMPLE).replace("nodes: 3", "nodes: 1"));
    List<String> words =
        new ArrayList<>(List.of("chaos", "search", "-f", file.toString(), "--runs=" + folder));
    words.addAll(List.of("--rate=100", "--clients=2", "--confirm=1"));
    words.addAll(List.of(options));
    return mqctl.run("", words.toArray(String[]::new));
  }

  @Test
  void a_node_survives_a_kill_before_it_renames_a_snapshot() throws IOException {
    try (Tool mqctl = new Tool()) {
      Ended run = search(mqctl, "--only=" + AT_NEW_SNAPSHOT, "--skip=restart");

      assertEquals(0, run.status(), run.toString());
      assertTrue(
          run.err().matches("(?s).*kill before rename \\S*snap\\S* after \\w+: ok.*"),
          run.toString());
    }
  }

  @Test
  void a_node_that_deletes_its_old_snapshot_first_does_not() throws IOException {
    try (Tool mqctl = new Tool(MutantProgram.environment(folder, "deletes-snapshot-early"))) {
      Ended run = search(mqctl, "--only=" + AT_NEW_SNAPSHOT, "--skip=restart");

      assertEquals(4, run.status(), run.toString());
      assertTrue(run.out().contains("n1 was killed before \"rename "), run.toString());
    }
  }
}
