package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Storms on real nodes. {@link StormSoak} lets one hunt a bug. */
class StormIT {

  @TempDir Path folder;

  static void assertSays(int status, String pattern, Ended run) {
    assertEquals(status, run.status(), run.toString());
    assertTrue(
        Pattern.compile(pattern, Pattern.DOTALL).matcher(run.toString()).find(), run.toString());
  }

  @Test
  void mqnode_survives_each_situation() throws Exception {
    Path schedule =
        Files.writeString(
            folder.resolve("storms.yaml"),
            Stream.of(Situation.values())
                .map(it -> "- {kind: storm, situation: " + it + "}\n")
                .collect(Collectors.joining("", "duration: 30m\nlinger: 0s\nfaults:\n", "")));
    try (Tool mqctl = new Tool()) {
      assertSays(
          0,
          "storm cut-leader: 1 try, [1-9].*storm random.*storm member-change",
          mqctl.run("chaos run -n 3 -c 3 --rate 30 --schedule " + schedule + " --runs " + folder));
    }
  }
}
