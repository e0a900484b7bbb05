package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.DataLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This version opens what each release wrote, and answers as that release did. */
class ReleasesIT {

  private static final String RELEASES = "io.mq.ctl.e2e.Fixture#releases";
  private static final String RELEASES_WITH_UNFINISHED_WORK =
      "io.mq.ctl.e2e.Fixture#releasesWithUnfinishedWork";

  @ParameterizedTest
  @MethodSource(RELEASES)
  void a_stopped_cluster_comes_up_with_its_messages_leases_and_sessions(String release)
      throws Exception {
    try (Tool mqctl = new Tool()) {
      Fixture fixture = Fixture.unpack(release, mqctl);

      mqctl.run("cluster up").done();

      fixture.replay("cluster.jsonl", "default");
      assertFalse(Files.exists(fixture.data("n1").resolve(DataLayout.OLD_FILES)));
      if (Files.exists(fixture.folder().resolve("backup"))) {
        // The backups of these releases do not say that their clusters had no users.
        mqctl
            .shell(fixture.folder(), "MQ_OPEN=true mqctl cluster up restored -n 1 --from backup")
            .done();
        fixture.replay("backup.jsonl", "restored");
      }
    }
  }

  @Test
  void the_requests_that_the_last_release_served_get_its_answers() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 1").done();

      Fixture.replayRequests(mqctl.clientUrls("default").getFirst());
    }
  }

  @ParameterizedTest
  @MethodSource(RELEASES_WITH_UNFINISHED_WORK)
  void an_unfinished_search_goes_on_in_its_folder_and_tries_no_outage_twice(String release)
      throws Exception {
    RequiredProgram.find("curl");
    RequiredProgram.find("python3");
    try (Tool mqctl = new Tool(Map.of("GREETING", "hello"));
        UnfinishedWork work = new UnfinishedWork(release, "search", mqctl)) {
      String saved = work.run("ls -d runs/*search*").done();

      JsonObject result = Json.parse(work.run("./search -o json --junit ../junit.xml").done());

      assertEquals(saved, work.run("ls -d runs/*search*").done());
      assertEquals(
          List.of(List.of("n1", "kill", "OK"), List.of("n1", "pause", "OK")),
          result.objects("cells").stream()
              .map(
                  cell -> Stream.of("service", "fault", "verdict").map(cell.fields()::get).toList())
              .toList());
      assertEquals(
          "n1-kill\nn1-pause", work.run("ls " + saved + " | grep -o -E 'n1-[a-z]+' | sort").done());
      assertEquals(
          "<testcase\n<testcase",
          work.run("grep -o -E '<(testcase|failure|error)\\b' ../junit.xml").done());
    }
  }

  @ParameterizedTest
  @MethodSource(RELEASES_WITH_UNFINISHED_WORK)
  void an_unfinished_crash_test_goes_on_and_a_finding_can_be_rebuilt(String release)
      throws Exception {
    try (Tool mqctl = new Tool();
        UnfinishedWork work = new UnfinishedWork(release, "crash-test", mqctl)) {
      JsonObject result = Json.parse(work.run("./crash-test --time 5m").done());
      work.run("mqctl chaos rebuild found/*-crash 1 --into state").done();

      assertTrue(result.number("passed_earlier") > 0, result.toString());
      assertEquals("OK", result.text("verdict"));
      assertEquals(Map.of("done", 18L, "total", 18L), result.object("states").fields());
      assertEquals(0, Files.size(work.folder().resolve("state/f")));
    }
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void a_run_can_be_checked_reported_and_shrunk(String release) throws Exception {
    try (Tool mqctl = new Tool()) {
      Path folder = Fixture.unpack(release, mqctl).folder();
      Path run = folder.resolve("run");
      Path verdict = run.resolve("verdict.json");
      String program = Tool.naiveProgram().toString();
      Files.writeString(
          verdict,
          Files.readString(verdict).replace("RELEASE/examples/programs/naive.yaml", program));

      Tool.Ended checked = mqctl.run("chaos check -o json " + run.resolve("history.jsonl"));
      JsonObject then = Json.parse(Files.readString(folder.resolve("check.json")));
      for (String field : List.of("verdict", "accounting")) {
        Fixture.assertContains(
            then.fields().get(field), Json.parse(checked.out()).fields().get(field), checked.out());
      }
      assertEquals(4, mqctl.run("chaos check " + run).status());
      mqctl.run("chaos report " + run).done();
      assertTrue(Files.readString(run.resolve("report.html")).contains("LOST"));
      JsonObject shrunk =
          Json.parse(mqctl.run("chaos shrink -o json --time 1ms --repeat 1 " + run).done());
      assertTrue(
          shrunk.fields().keySet().containsAll(List.of("faults_left", "failed", "schedule")));
      assertEquals(1, shrunk.number("faults_before"));
      assertTrue(shrunk.text("again").contains("-c 2 --rate 40"), shrunk.toString());
    }
  }

  @Test
  void an_offline_backup_restores_a_cluster_that_has_lost_its_majority() throws Exception {
    try (Tool mqctl = new Tool()) {
      Fixture fixture = Fixture.unpack("0.2", mqctl);
      Path file = mqctl.state().resolve("saved");
      mqctl.run("cluster backup --offline " + file).done();
      mqctl.run("wipe n2 n3").done();

      Tool.Ended saved = mqctl.run("cluster backup --offline --force -o json " + file);

      assertEquals(5, saved.status(), saved.toString());
      assertFalse(Json.parse(saved.out()).truth("complete", true));
      assertTrue(saved.err().contains("only on n2, n3"), saved.toString());
      mqctl.run("cluster up -n 1 --name restored --from " + file).done();
      fixture.replay("backup.jsonl", "restored");
      Tool.Ended running = mqctl.run("cluster backup --offline --force --cluster restored " + file);
      assertTrue(running.err().contains("mqctl cluster down"), running.toString());
    }
  }

  @Test
  void a_rolling_restart_stops_no_node_if_the_installed_version_could_not_replace_it(
      @TempDir Path folder) throws Exception {
    Path installed = folder.resolve("mqnode");
    MutantProgram.install(installed, "'" + Tool.root().resolve("mqnode/bin/mqnode") + "'");
    try (Tool mqctl = new Tool(Map.of("MQNODE", installed.toString()))) {
      mqctl.run("cluster up -n 1").done();
      mqctl.run("topic create t").done();
      List<Long> pids = mqctl.pids("default");
      Map<String, String> refusalByProgram =
          Map.of(
              "echo '0.0.1 (formats 6 to 7)'", "supports only formats 6 to 7",
              "[ $1 = inspect ] && echo 'it has layout 6' >&2 && exit 1; echo '(formats 6 to 99)'",
                  "it has layout 6",
              "echo 'no JDK' >&2; exit 1", "does not run: no JDK");
      for (var program : refusalByProgram.entrySet()) {
        Files.writeString(installed, "#!/bin/sh\n" + program.getKey() + "\n");

        Tool.Ended refused = mqctl.run("cluster restart --rolling");

        assertEquals(1, refused.status(), refused.toString());
        assertTrue(refused.err().contains(program.getValue()), refused.toString());
        assertEquals(pids, mqctl.pids("default"));
      }
      mqctl.run("put t m").done();
    }
  }

  @Test
  @Tag("soak")
  @Tag("share-8")
  void a_conversion_that_is_killed_at_random_moments_is_completed_by_the_next() throws Exception {
    Random random = new Random(31);
    for (int round = 0; round < 10; round++) {
      try (Tool mqctl = new Tool()) {
        Fixture fixture = Fixture.unpack("0.1", mqctl);
        List<String> command =
            new ArrayList<>(List.of(Tool.root() + "/mqnode/bin/mqnode", "convert"));
        Stream.of("n1", "n2", "n3").forEach(node -> command.add(fixture.data(node).toString()));
        // Most of its time is the start of the JVM, so the moment is counted from one of its steps.
        Path step =
            fixture
                .data("n" + (1 + random.nextInt(3)))
                .resolve(random.nextBoolean() ? "converting" : DataLayout.OLD_FILES);
        Process process = new ProcessBuilder(command).start();
        while (process.isAlive() && !Files.exists(step)) {
          Thread.sleep(1);
        }
        Thread.sleep(random.nextInt(5));
        process.destroyForcibly();
        System.out.println(
            "killed after "
                + mqctl.folder("default").relativize(step)
                + ", exit code "
                + process.waitFor());

        mqctl.run("cluster up").done();

        fixture.replay("cluster.jsonl", "default");
      }
    }
  }
}
