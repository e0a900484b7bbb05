package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.StormIT.assertSays;

import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A storm that must win a race, and a verdict that mqctl withholds on a busy machine. */
class StormSoak {

  @TempDir Path folder;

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
      LiveRun.recordFinding(folder, "deposed-leader-confirms");
    }
  }

  /** {@code ChaosRunIT} finds such a replica in memory. */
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

      LiveRun.violation(run, folder, Symptom.Kind.NOT_BACK)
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
