package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.DiskEvents;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.store.EvidenceFile;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The forms of faults at points, each on a small server whose mistake needs just that form. */
@EnabledOnOs(OS.LINUX)
@Timeout(900)
class DiskErrorsIT {

  private static final String CLUSTER =
      """
      nodes: 1
      sandbox: true
      command: [python3, "{folder}/careless.py"]
      port: 7000
      ready: "{port}"
      keeps_data: true
      """;

  @TempDir Path folder;
  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    RequiredProgram.find("python3");
    for (String name : List.of("careless.py", "add_one.py", "one_set.py", "starts_once.py")) {
      Files.copy(
          Tool.root().resolve("e2e/src/test/resources/servers").resolve(name),
          folder.resolve(name));
    }
    Files.writeString(folder.resolve("cluster.yaml"), CLUSTER);
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    if (mqctl != null) {
      mqctl.close();
    }
  }

  private Ended shell(String line) throws IOException, InterruptedException {
    return mqctl.shell(folder, line);
  }

  /** Returns the cluster file, in which the server now makes a mistake. */
  private Path clusterWith(String mistake) throws IOException {
    return Files.writeString(
        folder.resolve("cluster.yaml"), CLUSTER + "env: {MISTAKE: " + mistake + "}\n");
  }

  private Ended run(String mistake, String fault) throws IOException {
    return mqctl.run(
        "chaos run -f %s --schedule %s --runs %s --back-within 60s --fragile none -- env MISTAKE=%s python3 %s"
            .formatted(
                clusterWith(mistake),
                Schedules.of(folder, fault),
                runs(),
                mistake,
                folder.resolve("add_one.py")));
  }

  private Path runs() {
    return folder.resolve("runs");
  }

  private static void assertSays(int status, String part, Ended run) {
    assertEquals(status, run.status(), run.toString());
    assertTrue((run.out() + run.err()).contains(part), run.toString());
  }

  @Test
  void a_second_write_mends_a_file_unless_the_disk_stays_full() throws Exception {
    String fault = "kind: disk-full, before: 'write #.segment', until: repeated, for: 60s";

    LiveRun.ok(run("indexes-first", fault), runs());
    assertSays(4, "has no header", run("indexes-first", fault + ", calls: 0"));
  }

  @Test
  void a_retried_checkpoint_loses_data_if_the_server_runs_on_until_it() throws Exception {
    Ended run =
        run(
            "retries-sync",
            "kind: disk-fail, before: sync table after write, until: repeated, for: 100s");

    LiveRun.violation(run, runs(), Symptom.Kind.TEST_FAILS)
        .hasSeen(DiskEvents.Loss.class, it -> it.loss().bytes() > 0)
        .isRecordedAs("retried-sync");
    assertTrue(
        Files.readString(folder.resolve("runs/latest/logs/tests.log"))
            .contains("numbers are lost"));
  }

  @Test
  void a_server_that_takes_a_failed_sync_for_undone_trips_over_its_cached_bytes() throws Exception {
    Ended run =
        run(
            "removes-indexed",
            "kind: disk-fail, bytes: cached, before: sync index after write, until: repeated,"
                + " for: 100s");

    LiveRun.violation(run, runs(), Symptom.Kind.EXIT).isRecordedAs("cached-bytes");
  }

  @Test
  void other_threads_answer_before_a_kill_but_do_not_write() throws Exception {
    // On a busy machine the answer may come too late, but the write never comes.
    var _ = run("answers-early", "kind: kill, before: write log, times: 2");

    List<String> beforeKill = trail(1);
    assertEquals(trail(0), beforeKill);
    assertTrue(beforeKill.getLast().startsWith("write log"), beforeKill.toString());
  }

  /** Returns the last calls when the trap sprang, or when the program ended. */
  private List<String> trail(int index) throws IOException {
    return EvidenceFile.read(new RunFolder(folder.resolve("runs/latest")))
        .all(DiskEvents.LastCalls.class)
        .get(index)
        .trail()
        .calls();
  }

  @Test
  void a_client_that_ignores_its_keys_is_not_accused_of_the_data_of_an_earlier_run()
      throws Exception {
    Path file = clusterWith("none");
    Files.writeString(
        file,
        Files.readString(file)
            .replace("ready: \"{port}\"", "client: [python3, one_set.py]\nworkload: g-set"));

    Ended search =
        mqctl.run(
            "chaos search -f %s --runs %s --only n1:kill --for 1s --topics 1 --rate 40"
                .formatted(file, runs()));

    assertSays(0, "The client ignores its keys", search);
  }

  @Test
  @Timeout(300)
  void neither_a_point_nor_the_final_reads_wait_for_a_node_that_stays_down() throws Exception {
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        nodes: 2
        sandbox: true
        command: [python3, "{folder}/starts_once.py"]
        port: 7000
        client: [python3, one_set.py]
        workload: g-set
        keeps_data: true
        """);
    Files.writeString(
        folder.resolve("s.yaml"),
        """
        duration: 1h
        linger: 0s
        faults:
          - {after: 1s, kind: power-loss, nodes: n2, for: 100ms}
          - {during: 0s, kind: kill, nodes: n2, before: unlink x, within: 50m}
        """);

    Ended run =
        mqctl.run(
            "chaos run -f %1$s/cluster.yaml --schedule %1$s/s.yaml --runs %1$s/runs --topics 1 --converge 1h"
                .formatted(folder));

    LiveRun.undecided(run, runs())
        .hasSeen(Cued.FaultMissed.class, it -> it.index() == 1 && it.wasArmed())
        .hasSeen(MissingNode.class, it -> it.node().equals("n2"))
        .isRecordedAs("point-of-node-that-stays-down");
  }

  @Test
  void fields_that_do_not_fit_their_fault_are_refused() throws Exception {
    assertSays(2, "threads requires the field before", run("none", "kind: kill, threads: run"));
    assertSays(
        2,
        "expected answer or run or stop",
        run("none", "kind: kill, before: write log, threads: few"));
    assertSays(
        2,
        "until is only for disk-fail",
        run("none", "kind: kill, before: write log, until: repeated"));
  }

  @Test
  void a_finding_tells_its_fault_and_one_command_starts_the_server_on_a_copy_of_its_data()
      throws Exception {
    // The first form of the error shows this mistake, and lets the server run until its next sync.
    // Other forms restart it after 50 ms, in which a busy machine may not get to the error handler.
    // Without --fail-fast, a later trial with another form could come to stand for the finding.
    Ended search =
        shell(
            "MISTAKE=indexes-unsaved mqctl chaos search -f cluster.yaml --only 'disk-fail before"
                + " sync #.segment after write' --confirm 1 --jobs 1 --fail-fast -v -- python3"
                + " add_one.py");

    // The headline quotes why the new start failed, and not what the one before it complained of.
    assertSays(4, "stayed down: \"ERROR ", search);
    assertSays(4, "has no header", search);
    assertSays(4, ".segment  <- failed", search);
    assertSays(4, "a sync fails, and its bytes are gone", search);
    String command =
        (search.out() + search.err()).replaceFirst("(?s).*?start on its data: ([^\n]*).*", "$1");
    Path data = folder.resolve(command.substring(command.lastIndexOf(' ') + 1));
    String index = Files.readString(data.resolve("n1/index"));
    String page = Files.readString(data.resolveSibling("report.html"));
    assertTrue(page.contains("the last calls of n1"));
    assertTrue(page.contains("n1 exited with 1."));
    assertFalse(Files.exists(data.resolveSibling("data-drafts")));

    // The result names the variable, and leaves its value to the user.
    assertTrue(search.out().matches("(?s).*may matter: [^\n]*MISTAKE.*"), search.out());
    String withValue = "export MISTAKE=indexes-unsaved; " + command;
    assertSays(1, "has no header", shell(withValue));
    assertSays(2, "cluster finding exists", shell(withValue));
    mqctl.run("--no-input cluster down --purge --cluster finding").done();
    assertEquals(index, Files.readString(data.resolve("n1/index")));
    assertSays(
        2,
        "holds no folder of a node",
        mqctl.run("cluster up -f %s --from %s".formatted(folder.resolve("cluster.yaml"), runs())));
  }
}
