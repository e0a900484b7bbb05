package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Chaos on nodes with planted bugs, as real processes: each is found, by its name. */
class ChaosMutantsIT {

  @TempDir Path folder;

  /**
   * A node with a bug.
   *
   * @param faults under which it shows
   * @param kinds what the verdict may call it, any of which is right
   */
  record Bug(String mutant, String faults, String interval, int seconds, List<String> kinds) {

    @Override
    public String toString() {
      return mutant;
    }
  }

  private static final Bug TWICE = new Bug("puts-twice", "none", "5s", 4, List.of("DUPLICATE"));

  private static final Bug FORGETFUL =
      new Bug("forgets-deletes", "none --workload sqs", "5s", 8, List.of("DUPLICATE"));

  /** These show without any fault. */
  static Stream<Bug> plain() {
    return Stream.of(
        TWICE,
        FORGETFUL,
        new Bug("takes-two", "none", "5s", 10, List.of("LOST")),
        new Bug("makes-up-messages", "none", "5s", 10, List.of("PHANTOM")),
        new Bug("swaps-neighbours", "none", "5s", 10, List.of("REORDERED")));
  }

  /** These show only if a fault strikes at the right moment, which takes many operations. */
  static Stream<Bug> rare() {
    return Stream.of(
        new Bug("forgets-sessions", "kill,pause", "3s", 60, List.of("DUPLICATE")),
        new Bug("calls-unknown-done", "isolate,partition", "3s", 60, List.of("LOST")),
        new Bug("empty-when-not-leader", "kill", "5s", 20, List.of("FALSE_EMPTY", "LOST")),
        new Bug("fetches-ahead", "kill", "3s", 40, List.of("LOST", "REORDERED")),
        new Bug("diverges", "kill,partition", "4s", 30, List.of("STATE_DIVERGED")),
        new Bug("reads-unconfirmed", "stale-leader", "3s", 60, List.of("FALSE_EMPTY")),
        new Bug("votes-for-any-log", "stale-candidate", "3s", 40, List.of("LOST", "DUPLICATE")),
        new Bug("writes-later", "kill", "2s", 60, List.of("LOST", "DUPLICATE")));
  }

  @Test
  void a_leader_that_answers_before_the_commit_is_found() throws Exception {
    find(new Bug("answers-before-commit", "isolate", "2s", 14, List.of("LOST", "FALSE_EMPTY")));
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
        "forgets-half-applied",
        "-n 1 -c 16 --sessions all --rate 50 --schedule " + schedule,
        List.of("DUPLICATE", "LOST"));
  }

  @ParameterizedTest
  @MethodSource("plain")
  @Tag("soak")
  @Tag("share-5")
  void bugs_that_need_no_fault_are_found(Bug bug) throws Exception {
    find(bug);
  }

  @ParameterizedTest
  @MethodSource("rare")
  @Tag("soak")
  @Tag("idle")
  void rare_bugs_are_found_within_two_minutes(Bug bug) throws Exception {
    find(bug);
  }

  private void find(Bug bug) throws IOException, InterruptedException {
    if (bug.equals(FORGETFUL)) {
      RequiredProgram.requirePythonModule("boto3");
    }
    find(
        bug.mutant(),
        "-n 3 --faults %s --interval %s --duration %ds"
            .formatted(bug.faults(), bug.interval(), bug.seconds()),
        bug.kinds());
  }

  private void find(String mutant, String options, List<String> kinds) throws IOException {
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
