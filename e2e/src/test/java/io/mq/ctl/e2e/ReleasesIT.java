package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Releases;
import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.drive.run.RunSpec;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.crash.store.Checkpoint;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This version opens what each release wrote, and answers as that release did. Only the files of
 * the oldest and the newest release get processes here; {@link ReleasesSoak} gives them to the
 * others. {@code SearchFolderIT} continues the search of each release in virtual time.
 */
class ReleasesIT {

  private static final String ALL = "io.mq.ctl.Releases#all";
  private static final String WITH_UNFINISHED_WORK = "io.mq.ctl.Releases#withUnfinishedWork";

  static List<String> oldestAndNewest() throws IOException {
    return ends(Releases.all());
  }

  static List<String> oldestAndNewestWithUnfinishedWork() throws IOException {
    return ends(Releases.withUnfinishedWork());
  }

  static List<String> between() throws IOException {
    return withoutEnds(Releases.all());
  }

  static List<String> betweenWithUnfinishedWork() throws IOException {
    return withoutEnds(Releases.withUnfinishedWork());
  }

  private static List<String> ends(List<String> releases) {
    return List.of(releases.getFirst(), releases.getLast());
  }

  private static List<String> withoutEnds(List<String> releases) {
    return releases.subList(1, releases.size() - 1);
  }

  @ParameterizedTest
  @MethodSource("oldestAndNewest")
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

  @ParameterizedTest
  @MethodSource("between")
  void the_stopped_cluster_of_each_other_release_comes_up_in_this_jvm(String release)
      throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      Fixture fixture = Fixture.unpack(release, mqctl);

      mqctl.run("cluster up").done();

      fixture.replay("cluster.jsonl", "default");
      assertFalse(Files.exists(fixture.data("n1").resolve(DataLayout.OLD_FILES)));
    }
  }

  @ParameterizedTest
  @MethodSource("between")
  void the_backup_of_each_other_release_is_restored_in_this_jvm(String release) throws Exception {
    try (Tool mqctl = Tool.embedded(Map.of("MQ_OPEN", "true"))) {
      Fixture fixture = new Fixture(mqctl, Fixture.unpackFiles(release, mqctl));

      mqctl.run("cluster up restored -n 1 --from " + fixture.folder().resolve("backup")).done();

      fixture.replay("backup.jsonl", "restored");
    }
  }

  @Test
  void the_requests_that_the_last_release_served_get_its_answers() throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      mqctl.run("cluster up -n 1").done();

      Fixture.replayRequests(mqctl.clientUrls("default").getFirst());
    }
  }

  @ParameterizedTest
  @MethodSource("oldestAndNewestWithUnfinishedWork")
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
  @MethodSource("oldestAndNewestWithUnfinishedWork")
  void an_unfinished_crash_test_goes_on(String release) throws Exception {
    try (Tool mqctl = new Tool();
        UnfinishedWork work = new UnfinishedWork(release, "crash-test", mqctl)) {
      JsonObject result = Json.parse(work.run("./crash-test --time 5m").done());

      assertTrue(result.number("passed_earlier") > 0, result.toString());
      assertEquals("OK", result.text("verdict"));
      assertEquals(Map.of("done", 18L, "total", 18L), result.object("states").fields());
    }
  }

  @ParameterizedTest
  @MethodSource(WITH_UNFINISHED_WORK)
  void a_crash_test_has_a_checkpoint_like_one_that_goes_on_and_its_finding_can_be_rebuilt(
      String release, @TempDir Path folder) throws Exception {
    Path saved = Releases.unpack(release, folder.resolve("saved")).resolve("crash-test");
    Path newest = Releases.unpack(Releases.all().getLast(), folder.resolve("newest"));
    Path continued = onlyEntry(newest.resolve("crash-test/runs")).resolve("checkpoint.txt");
    List<String> digest = Files.readAllLines(continued).subList(0, 1);

    Checkpoint expected = Checkpoint.find(newest.resolve("crash-test/runs"), digest).orElseThrow();
    Checkpoint found = Checkpoint.find(saved.resolve("runs"), digest).orElseThrow();

    assertEquals(expected.start(), found.start());
    assertEquals(expected.recording(), found.recording());
    assertFalse(Collections.disjoint(expected.passed(), found.passed()), found.toString());
    try (Tool mqctl = new Tool()) {
      Path finding = onlyEntry(saved.resolve("found"));
      mqctl.run("chaos rebuild %s 1 --into %s/state".formatted(finding, folder)).done();
    }
    assertEquals(0, Files.size(folder.resolve("state/f")));
  }

  private static Path onlyEntry(Path folder) throws IOException {
    List<Path> entries = LocalFiles.entries(folder);
    assertEquals(1, entries.size(), entries.toString());
    return entries.getFirst();
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void a_run_can_be_checked_and_reported_and_says_how_to_repeat_it(String release)
      throws Exception {
    try (Tool mqctl = new Tool()) {
      Path run = unpackRun(release, mqctl);

      Tool.Ended checked = mqctl.run("chaos check -o json " + run.resolve("history.jsonl"));
      JsonObject then = Json.parse(Files.readString(run.resolveSibling("check.json")));
      for (String field : List.of("verdict", "accounting")) {
        Fixture.assertContains(
            then.fields().get(field), Json.parse(checked.out()).fields().get(field), checked.out());
      }
      assertEquals(4, mqctl.run("chaos check " + run).status());
      mqctl.run("chaos report " + run).done();
      assertTrue(Files.readString(run.resolve("report.html")).contains("LOST"));

      // This is what chaos shrink reads.
      RunFolder folder = RunFolder.open(run);
      String again = RunSpec.read(folder).command("small.yaml");
      assertTrue(again.contains(Tool.naiveProgram() + " -c 2 --rate 40"), again);
      assertTrue(folder.readVerdict().texts("kinds").contains("LOST"));
      assertEquals(1, ScheduleFile.readSaved(folder.schedule(), _ -> {}).faults().size());
    }
  }

  @ParameterizedTest
  @MethodSource("oldestAndNewest")
  void a_run_can_be_shrunk(String release) throws Exception {
    try (Tool mqctl = new Tool()) {
      Path run = unpackRun(release, mqctl);

      JsonObject shrunk =
          Json.parse(mqctl.run("chaos shrink -o json --time 1ms --repeat 1 " + run).done());

      assertTrue(
          shrunk.fields().keySet().containsAll(List.of("faults_left", "failed", "schedule")));
      assertEquals(1, shrunk.number("faults_before"));
      assertTrue(shrunk.text("again").contains("-c 2 --rate 40"), shrunk.toString());
    }
  }

  /** Returns the folder of a release's run, which then names the program in this checkout. */
  private static Path unpackRun(String release, Tool mqctl) throws IOException {
    Path verdict = Fixture.unpackFiles(release, mqctl).resolve("run/verdict.json");
    String program = Tool.naiveProgram().toString();
    Files.writeString(
        verdict,
        Files.readString(verdict).replace("RELEASE/examples/programs/naive.yaml", program));
    return verdict.getParent();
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
}
