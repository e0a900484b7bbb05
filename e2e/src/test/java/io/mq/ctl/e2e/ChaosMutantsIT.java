package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chaos on nodes with planted bugs, as real processes: each is found, by its name. */
class ChaosMutantsIT {

  @TempDir Path folder;

  /**
   * Each client puts into the isolated leader until its first get, whose outcome stays unknown.
   * Such a get may have taken one message of its topic, and so hides one loss. With far more topics
   * than clients, most lost messages are in a topic without one.
   */
  @Test
  void a_leader_that_answers_before_the_commit_is_found() throws Exception {
    // With these timeouts, the clients have found the leader that the fault isolates.
    Path cluster =
        Files.writeString(
            folder.resolve("patient.yaml"),
            "nodes: 3\ntiming: {electionMinMillis: 2000, electionMaxMillis: 2500}\n");
    Path schedule =
        Schedules.of(
            folder,
            "when: acknowledged >= 200, kind: isolate, nodes: leader, for: 2m,"
                + " until: elections >= 1 and acknowledged >= 200");
    find(
        folder,
        "answers-before-commit",
        "-f " + cluster + " -c 24 --topics 100 --sessions none --rate 100 --schedule " + schedule,
        List.of("LOST", "FALSE_EMPTY"));
  }

  /**
   * It shows only if the clients share requests, and retry those that were half applied. That takes
   * a number of operations, however long a busy machine needs for them. The fault only ends the
   * run.
   */
  @Test
  void a_node_that_forgets_half_applied_requests_is_found() throws Exception {
    Path schedule =
        Files.writeString(
            folder.resolve("schedule.yaml"),
            """
            duration: 5m
            linger: 0s
            faults: [{when: commit > 300, kind: pause, nodes: n1, for: 10ms}]
            """);

    find(
        folder,
        "forgets-half-applied",
        "-n 1 -c 16 --sessions all --rate 50 --schedule " + schedule,
        List.of("DUPLICATE", "LOST"));
  }

  /** Expects that a run on a mutant finds one of these kinds of violation. */
  static void find(Path folder, String mutant, String options, List<String> kinds)
      throws IOException {
    long begun = System.nanoTime();
    try (Tool mqctl = new Tool(MutantProgram.environment(folder, mutant))) {
      Ended run = mqctl.run("chaos run " + options + " --runs " + folder);

      assertEquals(4, run.status(), run.toString());
      List<String> found =
          Json.parse(Files.readString(folder.resolve("latest/verdict.json"))).texts("kinds");
      System.out.printf(
          Locale.ROOT,
          "| %-22s | %-44s | %4.0f s |%n",
          mutant,
          String.join(" ", found),
          (System.nanoTime() - begun) / 1e9);
      assertTrue(!Collections.disjoint(found, kinds), mutant + ": " + found + "\n" + run);
    }
  }
}
