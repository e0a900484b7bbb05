package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.DiskEvents;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Disk faults on a small program that syncs, or does not. */
@EnabledOnOs(OS.LINUX)
class PowerLossIT {

  private static final Path PROGRAM =
      Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/durable-set.py");

  @TempDir Path folder;
  private Tool mqctl;
  private Path python;

  @BeforeEach
  void open() throws IOException {
    python = RequiredProgram.find("python3");
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    if (mqctl != null) {
      mqctl.close();
    }
  }

  private String clusterFile(int nodes, String syncs, String more) throws IOException {
    String text =
        """
        name: set
        nodes: %d
        command: [%s, %s, server, "%s", "{port}"]
        client: [%2$s, %3$s, client]
        keeps_data: true
        damage: "*.log"
        %s
        """
            .formatted(nodes, python, PROGRAM, syncs, more);
    return Files.writeString(folder.resolve("cluster.yaml"), text).toString();
  }

  /** Each fault waits for writes that it could lose. */
  private Ended chaos(List<String> faults, String... system) throws IOException {
    Stream<String> afterWrites =
        faults.stream().map(it -> "after: 0s, when: acknowledged >= 30, " + it);
    Path file = Schedules.of(folder, afterWrites.toArray(String[]::new));
    List<String> words =
        new ArrayList<>(List.of("chaos run --workload g-set -c 2 --minimum 1".split(" ")));
    words.addAll(List.of("--schedule", file.toString(), "--runs", runs().toString()));
    words.addAll(List.of(system));
    return mqctl.run("", words.toArray(String[]::new));
  }

  private Path runs() {
    return folder.resolve("runs");
  }

  private LiveRun assertLosesItsLog(Ended run, String node) throws IOException {
    return LiveRun.violation(run, runs(), Symptom.Kind.WRONG_RESULT)
        .hasFound("LOST")
        .hasSeen(
            DiskEvents.Loss.class,
            it ->
                it.node().equals(node)
                    && it.loss().listed().stream().anyMatch(file -> file.name().equals("set.log")));
  }

  private static void assertSays(int status, String pattern, Ended ended) {
    assertEquals(status, ended.status(), ended.toString());
    assertTrue((ended.out() + ended.err()).matches("(?s).*" + pattern + ".*"), ended.toString());
  }

  @Test
  void a_server_that_does_not_sync_is_convicted_with_the_file_named() throws IOException {
    Ended run = chaos(List.of("kind: power-loss, nodes: all"), "-f", clusterFile(3, "no", ""));

    assertLosesItsLog(run, "n1").isRecordedAs("unsynced-file");
  }

  @Test
  void a_server_that_syncs_survives_all_faults_of_its_disk() throws IOException {
    Ended run =
        chaos(
            List.of(
                "kind: torn-tail, nodes: n1, until: acknowledged >= 10, for: 1m",
                "kind: disk-slow, nodes: n2, delayMillis: 20, until: acknowledged >= 10, for: 1m",
                "kind: disk-fail, nodes: n3, until: acknowledged >= 10, for: 1m",
                "kind: power-loss, nodes: all, drop: some"),
            "-f",
            clusterFile(3, "yes", ""));

    LiveRun.ok(run, runs()).hasEffective(1, "power-loss").isRecordedAs("disk-faults-survived");
    Path results = folder.resolve("runs/latest");
    String syncs = Files.readString(results.resolve("syncs.json")).strip();
    assertEquals(List.of("n1", "n2", "n3"), List.copyOf(Json.parse(syncs).fields().keySet()));
    assertTrue(
        syncs.contains("[[") && Files.readString(results.resolve("report.html")).contains(syncs));
  }

  @Test
  void
      a_program_for_maelstrom_keeps_its_folder_after_a_kill_but_only_what_it_synced_after_a_power_loss()
          throws IOException {
    String[] lazy = {"-n", "1", "--maelstrom", python + " " + PROGRAM + " maelstrom no"};

    LiveRun.ok(chaos(List.of("kind: kill, nodes: n0"), lazy), runs()).hasEffective(1, "kill");
    assertLosesItsLog(chaos(List.of("kind: power-loss, nodes: n0"), lazy), "n0")
        .isRecordedAs("unsynced-file-of-maelstrom-node");
  }

  @Test
  void a_node_that_refuses_its_damaged_file_has_lost_availability_and_not_data()
      throws IOException {
    Ended run = chaos(List.of("kind: bit-flip, nodes: n3"), "-f", clusterFile(3, "yes", ""));

    LiveRun.undecided(run, runs())
        .hasSeen(
            MissingNode.class,
            it -> it.node().equals("n3") && it.lastOutput().contains("the file is damaged"))
        .isRecordedAs("damaged-file-refused");
  }

  @Test
  void commands_cut_the_power_and_damage_only_a_stopped_minority() throws Exception {
    mqctl
        .run("cluster up -f " + clusterFile(3, "yes", "disk_faults: posix\nfiles: {old.log: text}"))
        .done();
    assertSays(2, "no cluster is named", mqctl.run("power-loss n1"));
    mqctl.run("cluster use set").done();

    assertSays(0, "n1 had not synced the directory of `set.log`", mqctl.run("power-loss n1"));
    assertSays(1, "n1 was not running", mqctl.run("power-loss n1"));
    assertSays(2, "run mqctl kill n2 first", mqctl.run("fault add bit-flip n2"));
    assertSays(0, "n1 had `old.log` cut from 4 to", mqctl.run("fault add truncate n1"));
    mqctl.run("kill n2").done();
    assertSays(2, "only a minority .* 2 of 3: n1, n2", mqctl.run("fault add bit-flip n2"));
    assertSays(0, "torn-tail at fsync 2 on n3", mqctl.run("fault add torn-tail n3 --at-fsync 2"));

    ProcessHandle n3 = ProcessHandle.of(mqctl.pids("set").getLast()).orElseThrow();
    ProcessHandle supervisor = ProcessHandle.of(mqctl.sidecarPid("set")).orElseThrow();
    supervisor.destroyForcibly();
    waitFor("n3 ends with its supervisor").until(() -> n3.info().command().isEmpty());
    // The kernel ends n3 with the thread that traces it, which may be before the other threads.
    waitFor("the supervisor has ended").until(() -> !supervisor.isAlive());
    mqctl.run("start n3").done();
  }

  @Test
  void a_cluster_that_has_not_asked_for_the_supervisor_says_how_to_get_it() throws IOException {
    mqctl.run("cluster up -f " + clusterFile(1, "yes", "")).done();
    mqctl.run("cluster use set").done();

    assertSays(1, "created with disk_faults: true", mqctl.run("power-loss n1"));
    assertSays(1, "created with disk_faults: true", mqctl.run("fault add fail-force n1"));
    assertSays(
        2,
        "created with disk_faults: true",
        mqctl.run("chaos run --workload g-set --faults power-loss"));
    String status = Files.readString(Path.of("/proc/" + mqctl.pids("set").getFirst() + "/status"));
    assertEquals(seccomp(Files.readString(Path.of("/proc/self/status"))), seccomp(status));
  }

  private static List<String> seccomp(String status) {
    return status.lines().filter(line -> line.startsWith("Seccomp")).toList();
  }
}
