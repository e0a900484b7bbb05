package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The user's own commands as the workload, on real clusters. */
class YourTestsIT {

  @TempDir Path folder;

  /** Redis with its default settings, which keep no log of writes. */
  private static final String REDIS =
      """
      nodes: 1
      command: redis-server --bind {ip} --port {port}
      keeps_data: true
      ready: "{port}"
      """;

  /** Writes a key once for each cluster, and expects to read it ever after. */
  private static final String WRITE_AND_READ =
      """
      redis() { redis-cli -e -h "$MQ_N1_HOST" -p "$MQ_N1_PORT" "$@"; }
      written="$(dirname "$0")/written-$MQ_CLUSTER"
      [ -e "$written" ] || { redis set key saved && : > "$written"; } || exit 75
      until value=$(redis get key 2>/dev/null); do sleep 0.1; done
      [ "$value" = saved ] || { echo "the key is gone"; exit 1; }
      """;

  private static void assertSays(int status, String text, Ended run) {
    assertEquals(status, run.status(), run.toString());
    assertTrue(run.out().contains(text), run.toString());
  }

  @Test
  void a_shell_script_convicts_redis_and_its_files_can_be_checked_and_shrunk() throws Exception {
    RequiredProgram.find("redis-server");
    Path cluster = Files.writeString(folder.resolve("cluster.yaml"), REDIS);
    Path test = Files.writeString(folder.resolve("test.sh"), WRITE_AND_READ);
    Path schedule = Schedules.thenAcknowledging(2, folder, "kind: kill, nodes: n1");
    Path latest = folder.resolve("latest");
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "chaos run -f %s --runs %s --schedule %s -- sh %s"
                  .formatted(cluster, folder, schedule, test));

      LiveRun.violation(run, folder, Symptom.Kind.TEST_FAILS)
          .hasSeen(Course.Control.class, Course.Control::hasPassed)
          .isRecordedAs("test-fails-during-kill");
      assertSays(4, " is gone", mqctl.run("chaos check " + latest.resolve("history.jsonl")));
      Files.delete(latest.resolve("report.html"));
      mqctl.run("chaos report " + latest).done();
      assertTrue(Files.readString(latest.resolve("report.html")).contains(" is gone"));
      assertSays(0, "-- sh " + test, mqctl.run("chaos shrink --time 0s --repeat 1 " + latest));
    }
  }

  @Test
  void faults_are_not_blamed_for_a_test_that_cannot_run_twice() throws Exception {
    Path cluster =
        Files.writeString(
            folder.resolve("cluster.yaml"), "{nodes: 1, command: sleep 600, ready: \"true\"}");
    Path schedule =
        Files.writeString(
            folder.resolve("schedule.yaml"),
            "{duration: 60s, faults: [{at: 0s, kind: pause, nodes: n1, for: 60s}]}");
    String test = "mkdir %s/$MQ_CLUSTER || { sleep 2; echo '<b>twice'; exit 3; }".formatted(folder);
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "",
              "chaos",
              "run",
              "-f",
              cluster.toString(),
              "--schedule",
              schedule.toString(),
              "--runs",
              folder.toString(),
              "--",
              "sh",
              "-c",
              test);

      LiveRun.of(4, run, folder)
          .hasSeen(Course.Control.class, it -> !it.hasPassed())
          .isRecordedAs("test-fails-without-faults");
      assertSays(4, "| <b>twice", run);
      assertFalse(Files.readString(folder.resolve("latest/report.html")).contains("<b>twice"));
      assertEquals(2, mqctl.run("chaos run -f " + cluster).status(), "it has no client");
      assertEquals(2, mqctl.run("chaos run -n 1 --faults kill pause").status(), "not a command");
    }
  }

  @Test
  void a_template_passes_on_mqnode_and_says_what_it_has_not_tested() throws Exception {
    Path driver = Files.createDirectory(folder.resolve("tests")).resolve("parallel_driver_status");
    Files.writeString(
        driver,
        """
        #!/bin/sh
        echo '{"antithesis_assert":{"assert_type":"sometimes","id":"full","condition":false}}' \\
          >> "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
        curl --noproxy '*' -sS "$MQ_N1_URL/topic" && sleep 0.2
        """);
    assertTrue(driver.toFile().setExecutable(true));
    Path schedule =
        Schedules.thenAcknowledging(
            2, folder, "when: acknowledged >= 1, kind: pause, nodes: n1, for: 300ms");
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "chaos run -n 1 --schedule %s --runs %s --tests %s"
                  .formatted(schedule, folder, driver.getParent()));

      assertSays(0, "not tested: sometimes \"full\"", run);
      assertEquals(
          List.of("sometimes \"full\""),
          Json.parse(Files.readString(folder.resolve("latest/verdict.json"))).texts("not_tested"));
    }
  }

  /** Kills a server that takes a moment for each answer, and allows tests to get none. */
  private Ended killedDuringARequest(String more, String test) throws Exception {
    Files.writeString(
        folder.resolve("server.py"),
        """
        import http.server, sys, time
        class Slow(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                time.sleep(0.3); self.send_response(200); self.end_headers()
        http.server.ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Slow).serve_forever()
        """);
    Path cluster =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            "{nodes: 1, command: [python3, '{folder}/server.py', '{ip}', '{port}'], ready: '{port}', keeps_data: true%s}"
                .formatted(more));
    Path schedule =
        Schedules.of(
            folder,
            "at: 2s, kind: kill, nodes: n1, until: failed > 0 or acknowledged > 0, for: 2m");
    try (Tool mqctl = new Tool()) {
      String run =
          "chaos run -f %s --schedule %s --runs %s --availability 0 -- sh -c "
              .formatted(cluster, schedule, folder);
      return mqctl.run("", (run + test).split(" ", 14));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", sandbox: true"})
  void a_lost_connection_is_known_without_a_word_from_the_test(String sandbox) throws Exception {
    Ended run = killedDuringARequest(sandbox, "curl --noproxy '*' -s $MQ_N1_URL");

    assertSays(0, "OK", run);
    assertTrue(Files.readString(folder.resolve("latest/history.jsonl")).contains("unreachable: "));
  }

  @Test
  void tests_that_send_nothing_prove_nothing_although_mqctl_probes_the_node() throws Exception {
    assertSays(
        5,
        "no test was seen to reach a node",
        killedDuringARequest(
            ", sandbox: true, leader: [curl, --noproxy, '*', 'http://{ip}:{port}']", "sleep 0.2"));
  }

  @Test
  void a_pattern_that_excuses_everything_is_refused() throws Exception {
    try (Tool mqctl = new Tool()) {
      for (String pattern : List.of("Busy|", "\\w")) {
        Ended run = mqctl.run("", "chaos", "run", "--tolerate", pattern, "--", "true");
        assertTrue(run.toString().contains("would excuse every failure"), run.toString());
      }
    }
  }

  @Test
  void a_runner_that_answers_from_its_cache_proves_nothing() throws Exception {
    assertSays(
        5,
        "tested nothing",
        killedDuringARequest(
            "", "! mkdir %s/cache || curl --noproxy '*' -s $MQ_N1_URL".formatted(folder)));
  }
}
