package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@code chaos search} on real clusters. {@code ComposeIT} has the one of a compose file. */
class SearchIT extends SearchOnRedis {

  /**
   * For tests that keep failing. The last run of the tests begins after the limit, so only their
   * timeout could cut a slow run short, and by default that follows from the limit.
   */
  private static final String SHORT_LIMIT = "--back-within 5s --test-timeout 2m";

  /** Loads its fixture once, as a migration would, and needs it from then on. */
  private static final String NEEDS_FIXTURE =
      """
      [ "$runs" != 1 ] || redis set fixture loaded
      [ "$(redis get fixture)" = loaded ] || { echo "AssertionError: no fixture"; exit 1; }
      """;

  @Test
  void a_search_continues_to_a_confirmed_finding_which_its_command_repeats() throws Exception {
    writeTest(NEEDS_FIXTURE);
    String options =
        "--only kill,pause --for 2s " + SHORT_LIMIT + " --junit " + folder.resolve("junit.xml");

    assertSays(5, "UNDECIDED .* Left: n1:kill, n1:pause", search(options + " --time 100ms"));
    assertSays(
        4,
        "Continuing the search.*Confirmed VIOLATION.*\\vkill +NOT BACK .tests keep failing.\\vpause"
            + " +back in \\d+ s\\v.*VIOLATION After n1 was killed, [^\\v]* within 5s:"
            + " \"AssertionError: no fixture\".\\v  .*test \\| AssertionError.*It has shown in 2 of"
            + " 2 tries",
        search(options));

    String junit = Files.readString(folder.resolve("junit.xml"));
    assertTrue(junit.contains("tests=\"2\" failures=\"1\" errors=\"0\""), junit);
    List<JsonObject> cells =
        Json.parse(Files.readString(folder.resolve("runs/latest/search.json"))).objects("cells");
    assertSays(4, "VIOLATION", mqctl.run("chaos check " + cells.getFirst().text("folder")));
    String repeat =
        cells
            .getFirst()
            .text("command")
            .replace("chaos run", "chaos run --tries 2 --runs " + folder.resolve("again"));
    assertSays(
        4, "VIOLATION .*no fixture.*It has shown once, in one try(?!.*VIOLATION)", shell(repeat));

    writeTest("redis ping");
    assertSays(
        0,
        ": OK .*: OK .*A violation did not show in 2 tries",
        mqctl.run(repeat.replaceFirst("^mqctl ", "")));
  }

  /** Reports two cases. The first needs the fixture, and the second does too if BROKEN is set. */
  private static final String TWO_CASES =
      """
      [ "$runs" != 1 ] || redis set fixture loaded
      echo 1..2
      if [ "$(redis get fixture)" = loaded ]; then printf 'ok 1 - orders\\nok 2 - users\\n'; exit; fi
      printf 'not ok 1 - orders\\n# AssertionError: no fixture in %s for order %s\\n' "$PWD" $$
      echo "${BROKEN:+not }ok 2 - users"
      exit 1
      """;

  @Test
  void a_printed_entry_accepts_its_finding_in_any_checkout_but_no_further_failed_case()
      throws Exception {
    writeTest(TWO_CASES);
    String options =
        "--only kill --for 500ms " + SHORT_LIMIT + " --junit " + folder.resolve("junit.xml");
    Ended found = search(options);
    assertSays(4, "\\nVerdict: VIOLATION \\(1 confirmed\\)\\s*$", found);
    String entry = Files.readString(folder.resolve("runs/latest/to-accept.yaml"));
    Path accepted =
        Files.writeString(
            folder.resolve("mq-accepted.yaml"),
            entry.replace("reason: \"\"", "reason: Redis is only a cache."));

    assertSays(
        0,
        "Continuing the search.*kill +NOT BACK \\(accepted\\).*Accepted: n1:kill: Redis is only a"
            + " cache.*\\nOK Only what is accepted",
        search(options + " --accept " + accepted));
    String junit = Files.readString(folder.resolve("junit.xml"));
    assertTrue(junit.contains("failures=\"0\" errors=\"0\" skipped=\"1\""), junit);
    assertTrue(junit.contains("<skipped type=\"ACCEPTED\""), junit);

    assertSays(
        4,
        "\\n- search: n1:kill\\n  finding: \"NOT BACK: users[^\\n]*\\n  reason",
        shell(
            "mkdir other && cp cluster.yaml test.sh mq-accepted.yaml other && cd other && BROKEN=yes mqctl chaos search -v -f cluster.yaml --skip points --confirm 1 %s -- sh ./test.sh"
                .formatted(options)));
  }

  @Test
  void a_nightly_job_stays_green_and_continues_in_a_new_checkout_even_if_a_file_differs()
      throws Exception {
    writeTest("redis ping");
    String night =
        "mkdir %s && cp cluster.yaml test.sh %<s && cd %<s && echo %s > beans.xml && date >"
            + " junit.xml && mqctl chaos search -f cluster.yaml --only kill,pause --skip points"
            + " --for 500ms --time 100ms --allow-unfinished --runs ../runs -- sh ./test.sh";

    assertSays(0, "UNDECIDED .* Left: n1:kill, n1:pause", shell(night.formatted("mon", "old")));
    assertSays(0, "Continuing.* Left: n1:pause", shell(night.formatted("tue", "old")));
    assertSays(0, "no longer count.* Left: n1:kill[.]", shell(night.formatted("wed", "new")));
  }

  @Test
  void shards_in_two_checkouts_are_ok_only_together() throws Exception {
    writeTest("redis ping");
    String shard =
        "mkdir m%1$d && cp cluster.yaml test.sh m%1$d && cd m%1$d && mqctl chaos search -f"
            + " cluster.yaml --only kill,restart,pause --skip points --for 500ms --shard %1$d/2 --"
            + " sh ./test.sh";
    String download = "mkdir -p runs && cp -r m%d/runs/*-shard* runs && mqctl chaos check runs/*";

    assertSays(0, "other shard.*OK Shard 1/2 has found nothing", shell(shard.formatted(1)));
    assertSays(5, "These shards are missing: 2/2", shell(download.formatted(1)));
    assertSays(0, "other shard.*OK Shard 2/2 has found nothing", shell(shard.formatted(2)));
    assertSays(0, "OK The system came back from all 3 faults", shell(download.formatted(2)));

    for (JsonObject cell :
        Json.parse(Files.readString(folder.resolve("runs/latest/search.json"))).objects("cells")) {
      assertTrue(Files.exists(folder.resolve(cell.text("schedule"))), cell.text("schedule"));
    }
    assertSays(2, "--shard must be like 2/4.*3/2", search("--shard 3/2"));
  }

  @Test
  void failures_during_an_outage_convict_only_if_availability_is_demanded() throws Exception {
    writeTest("redis ping || { echo 'AssertionError: expected 200, got 500'; exit 1; }");

    assertSays(
        0, "back in \\d+ s \\(\\d+\\).*OK The system came back", search("--only kill --for 2s"));
    assertSays(4, "kill +UNAVAILABLE\n", search("--only kill --for 2s --availability total"));
  }

  @Test
  void a_suite_that_cannot_run_twice_gets_a_new_cluster_for_each_run() throws Exception {
    writeTest("redis ping; [ $runs = 1 ]");

    assertSays(
        0,
        "The tests pass only once.*OK The system came back",
        search("--only kill --for 2s --back-within 8s --test-timeout 2m"));
  }

  @Test
  void a_suite_that_cannot_run_twice_at_once_gets_one_cluster_and_no_finding() throws Exception {
    assertGetsOneCluster("AssertionError: the fixture is in use", "0.3");
  }

  @Test
  void a_search_whose_first_cluster_never_starts_ends_with_a_verdict() throws Exception {
    Files.writeString(
        folder.resolve("cluster.yaml"), REDIS.replace("--bind", "--no-such-option 1 --bind"));
    writeTest("redis ping");

    assertSays(5, "n1 exited during startup.*Verdict: UNDECIDED", search("--only kill"));
  }

  @Test
  void a_suite_that_outlasts_an_outage_runs_only_twice_before_the_first_one() throws Exception {
    writeTest("sleep 2.5; redis ping");

    assertSays(5, "UNDECIDED .* Left: n1:kill", search("--only kill --for 2s --time 100ms"));
    assertEquals("2", shell("cat chaos-*.log | wc -l").done());
  }

  @Test
  void an_interrupted_search_tells_of_its_stopped_trial_and_of_an_exception_in_the_log()
      throws Exception {
    Files.writeString(
        folder.resolve("start.sh"),
        """
        printf 'ERROR cannot warm up\\njava.lang.IllegalStateException: cold\\n\\tat Cache.warm(Cache.java:7)\\n'
        exec redis-server "$@"
        """);
    Files.writeString(
        folder.resolve("cluster.yaml"), REDIS.replace("redis-server", "sh {folder}/start.sh"));
    writeTest("redis ping || { echo >> failed.log; exit 1; }");

    Ended stopped =
        shell(
            """
            true
            mqctl chaos search -f cluster.yaml --only kill --skip points --for 5m -- sh ./test.sh &
            until [ "$(cat failed.log 2> /dev/null | wc -l)" -ge 3 ]; do kill -0 $! || exit; sleep 0.1; done
            kill $!; wait
            """);

    assertSays(0, "The trial n1:kill was stopped", stopped);
    assertSays(
        0,
        "n1 logged an exception .*IllegalStateException: cold\\v +[|] at"
            + " Cache.warm.*\\vVerdict: UNDECIDED",
        stopped);
  }

  @Test
  void on_a_terminal_the_progress_is_one_line_that_the_result_replaces() throws Exception {
    writeTest("redis ping");
    try (Screen screen =
        new Screen(
            Map.of("TERM", "screen-256color", "XDG_STATE_HOME", mqctl.state().toString()),
            Path.of("/bin/sh"),
            "-c",
            "cd \"$1\" && exec \"$0\" chaos search -f cluster.yaml --only pause --skip points -- sh"
                + " ./test.sh",
            mqctl.launcher().toString(),
            folder.toString())) {
      screen.awaitLines(
          "one line of progress",
          lines -> lines.getFirst().contains("left] Running n1:pause") && lines.get(1).isEmpty());

      assertEquals(0, screen.awaitExit());
      assertTrue(screen.text().strip().matches("(?s)OUTAGE +N1\n.*\nVerdict: OK"), screen.text());
    }
  }

  @Test
  void a_built_in_workload_is_searched_too() {
    assertSays(
        0,
        "OUTAGE +N2\nkill +back in \\d+ s.*OK The system came back from the fault",
        mqctl.run("chaos search -n 3 --only n2:kill --for 500ms --rate 50 --runs " + folder));
  }

  @Test
  void a_fault_for_which_the_file_lacks_a_field_is_refused_with_its_name() throws Exception {
    Files.writeString(
        folder.resolve("bare.yaml"),
        "{nodes: 3, sandbox: true, command: sleep 9, ready: '{port}'}");

    assertSays(
        2,
        "power-loss does not work.*keeps_data: true",
        mqctl.run(
            "chaos search -f %1$s/bare.yaml --runs %1$s/runs --only power-loss -- true"
                .formatted(folder)));
  }
}
