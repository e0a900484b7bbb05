package io.mq.ctl.e2e;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that end by themselves, and what their restart policy makes of that. */
class OwnExitsIT {

  @TempDir Path folder;

  /** n1 leaves a mark when it is started again. n2 exits when it finds that, but only once. */
  private static final String NODE =
      """
      cd "$(dirname "$0")"
      if [ "$MQ_NODE" = n1 ]; then mkdir started || touch restarted; exec sleep 600; fi
      mkdir n2-started || touch n2-restarted
      until rm restarted 2>/dev/null; do sleep 0.1; done
      echo 'error: lost n1'
      exit 7
      """;

  private Ended run(String policy, String test) throws Exception {
    Files.writeString(folder.resolve("node.sh"), NODE);
    Path cluster =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            "{nodes: 2, command: [sh, '{folder}/node.sh'], ready: 'true', keeps_data: true%s}"
                .formatted(policy));
    Path schedule = Schedules.thenAcknowledging(1, folder, "kind: kill, nodes: n1");
    Path script = Files.writeString(folder.resolve("test.sh"), "cd '" + folder + "'; " + test);
    try (Tool mqctl = new Tool()) {
      return mqctl.run(
          "chaos run -f %s --schedule %s --runs %s -- sh %s"
              .formatted(cluster, schedule, folder, script));
    }
  }

  @Test
  void a_node_that_stays_down_decides_the_run_at_once() throws Exception {
    Ended run = run("", "mkdir first || exit 75");

    LiveRun.violation(run, folder, Symptom.Kind.EXIT)
        .hasSeen(Exit.class, it -> isOfN2(it) && it.lastLines().contains("error: lost n1"))
        .isRecordedAs("exit-for-good");
  }

  @Test
  void a_restart_by_the_policy_is_named() throws Exception {
    String awaitN2 = "mkdir first || until [ -e n2-restarted ]; do sleep 0.1; done";

    Ended run = run(", restart: on-failure", awaitN2);

    // Its nodes have no ports, so no test reaches them.
    LiveRun.undecided(run, folder)
        .hasSeen(Exit.class, it -> isOfN2(it) && it.isRestarted())
        .isRecordedAs("exit-and-restart");
  }

  private static boolean isOfN2(Exit exit) {
    return exit.node().equals("n2") && exit.code() == 7;
  }
}
