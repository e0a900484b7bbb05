package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Storms on real nodes, and replicas that do not come back. */
class StormIT {

  @TempDir Path folder;

  private static void assertSays(int status, String pattern, Ended run) {
    assertEquals(status, run.status(), run.toString());
    assertTrue(
        Pattern.compile(pattern, Pattern.DOTALL).matcher(run.toString()).find(), run.toString());
  }

  /** This node is correct for as long as it leads, so the test fails if the storm does nothing. */
  @Test
  void a_search_finds_the_deposed_leader_that_confirms_its_pending_puts() throws Exception {
    try (Tool mqctl = new Tool(MutantProgram.environment(folder, "calls-unknown-done"))) {
      assertSays(
          4,
          "Showed a failure: cut-leader.*VIOLATION [^\\n]*(cut off|cut-leader)",
          mqctl.run(
              "",
              "chaos",
              "search",
              "--nodes=3",
              "--only=storm cut-leader",
              "--fail-fast",
              "--rate=50",
              "--runs=" + folder));
    }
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
          "storm cut-leader: 1 try, .*storm random.*storm member-change",
          mqctl.run("chaos run -n 3 -c 3 --rate 30 --schedule " + schedule + " --runs " + folder));
    }
  }

  @Test
  void a_replica_that_refuses_everything_after_its_restart_has_not_come_back() throws Exception {
    Path example = Tool.root().resolve("examples/registers");
    for (String file : List.of("cluster.yaml", "client.py", "server.py")) {
      Files.writeString(
          folder.resolve(file),
          Files.readString(example.resolve(file))
              .replace("workload:", "env: {NO_CACHE: '1'}\nworkload:")
              .replace("log = open(", "is_stuck = os.path.exists('log')\nlog = open(")
              .replace(
                  "else self.forward(",
                  "else {'type': 'error', 'code': 11} if is_stuck else self.forward("));
    }
    Path schedule = Schedules.of(folder, "when: acknowledged >= 100, kind: kill, nodes: n3");

    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "chaos run -f %s --schedule %s --runs %s -c 3 --rate 40 --back-within 10s"
                  .formatted(folder.resolve("cluster.yaml"), schedule, folder));

      LiveRun.unjudged(run, folder)
          .hasSeen(
              Recovery.Healed.class,
              it ->
                  it.recovery()
                      .problem()
                      .startsWith("n3 acknowledged requests before the faults, but none since"))
          .isRecordedAs("replica-refuses-after-restart");
    }
  }
}
