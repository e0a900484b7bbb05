package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.assertThroughout;
import static io.mq.ctl.Waits.waitFor;
import static io.mq.ctl.e2e.Schedules.PATIENT_RUN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.judge.RecordedRuns;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** Chaos runs on real processes: correct nodes pass, and faulty ones fail. */
class ChaosIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @TempDir Path folder;

  @Test
  void correct_nodes_pass_under_kills_pauses_and_partitions() throws Exception {
    String paced = "after: 0s, when: acknowledged >= 30, until: acknowledged >= 30, for: 2m, ";
    Path schedule =
        Schedules.thenAcknowledging(
            30,
            folder,
            paced + "kind: kill, nodes: leader",
            paced + "kind: pause, nodes: leader",
            paced + "kind: partition, nodes: leader | rest");
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(PATIENT_RUN + "-n 3 --rate 100 --schedule " + schedule + " --runs " + folder);

      assertEquals(0, run.status(), run.toString());
      assertTrue(run.out().contains(": OK "), run.toString());
      Path latest = folder.resolve("latest");
      for (String file :
          List.of(
              "history.jsonl", "schedule.yaml", "events.jsonl", "verdict.json", "report.html")) {
        assertTrue(Files.size(latest.resolve(file)) > 0, file);
      }
      assertTrue(Files.size(latest.resolve("logs/n1.log")) > 0);
      assertEquals(0, mqctl.run("chaos check " + latest.resolve("history.jsonl")).status());
      Files.delete(latest.resolve("verdict.json"));
      assertEquals(
          run.out().replaceAll("\\S*-seed1", latest.toString()).strip(),
          mqctl.run("chaos check " + latest).done().strip());
    }
  }

  @Test
  void disks_are_lost_and_members_come_and_go_and_the_cluster_keeps_its_promises()
      throws Exception {
    Path schedule =
        schedule(
            """
            duration: 5m
            linger: 0s
            faults:
              - {at: 1s, kind: wipe, nodes: n2, for: 500ms}
              - {after: 0s, kind: kill, nodes: n2}
              - {after: 0s, when: lag(n4) < 20, kind: membership, change: remove, nodes: leader,
                 for: 500ms}
              - {after: 0s, when: leader and nodes = 3, kind: membership, change: add, for: 500ms}
            """);
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -f " + patientNodes()).done();

      Ended run =
          mqctl.run(PATIENT_RUN + "--rate 100 --schedule " + schedule + " --runs " + folder);

      assertEquals(0, run.status(), run.toString());
      JsonObject effective = verdict().object("faults");
      assertEquals(1, effective.number("wipe"), run.toString());
      assertEquals(1, effective.number("kill"), run.toString());
      assertEquals(2, effective.number("membership"), run.toString());
      assertEquals(3, mqctl.nodes("default").size());
      assertTrue(Collections.disjoint(mqctl.nodes("default"), List.of("n2")), run.toString());
      List<JsonObject> faults = faults();
      assertTrue(
          faults.stream().noneMatch(f -> said(f, "f", "kill") && said(f, "node", "n2")),
          "n2 is gone, and another was restarted in its place: " + faults);
      assertTrue(
          events().stream().anyMatch(e -> e.has("role") && said(e, "node", "n4")),
          "the node that came in place of n2 was listened to");
      assertTrue(Files.exists(folder.resolve("latest/logs/n2.log")), "n2's log is kept");
      assertTrue(Files.size(folder.resolve("latest/logs/n4.log")) > 0);
    }
  }

  @Test
  @Execution(CONCURRENT)
  void a_new_member_that_is_slow_to_start_still_has_time_to_catch_up() throws Exception {
    Path slow = folder.resolve("slow");
    Path mqnode =
        Files.writeString(
            folder.resolve("mqnode"),
            """
            #!/bin/sh
            [ -e '%s' ] && sleep 16
            exec '%s' "$@"
            """
                .formatted(slow, Tool.root().resolve("mqnode/bin/mqnode")));
    assertTrue(mqnode.toFile().setExecutable(true));
    Path schedule =
        schedule(
            """
            duration: 5m
            linger: 0s
            faults:
              - {at: 1s, kind: membership, change: add, for: 500ms}
            """);
    try (Tool mqctl = new Tool(Map.of("MQNODE", mqnode.toString()))) {
      mqctl.run("cluster up -f " + patientNodes()).done();
      Files.createFile(slow);

      Ended run = mqctl.run("chaos run --rate 20 --schedule " + schedule + " --runs " + folder);

      assertEquals(0, run.status(), run.toString());
      assertEquals(1, verdict().object("faults").number("membership"), run.toString());
    }
  }

  @Test
  void a_majority_keeps_intact_disks_also_after_a_node_was_replaced() throws Exception {
    Path schedule =
        Schedules.thenAcknowledging(
            100,
            folder,
            "kind: bit-flip, nodes: n2, rate: 0.05, until: acknowledged >= 40, for: 2m",
            "after: 0s, kind: bit-flip, nodes: n1, rate: 0.05, until: acknowledged >= 40, for: 2m",
            "when: acknowledged >= 80, kind: wipe, nodes: n3");
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 3").done();
      mqctl.run("wipe n2").done();
      mqctl.run("node rejoin n2 --timeout 120s").done();

      Ended run =
          mqctl.run(PATIENT_RUN + "--rate 100 --schedule " + schedule + " --runs " + folder);

      assertEquals(0, run.status(), run.toString());
      assertEquals(2, verdict().object("faults").number("bit-flip"), run.toString());
      assertTrue(faults().stream().allMatch(f -> said(f, "node", "n4")), faults().toString());
      assertTrue(run.toString().contains("not wiped: a majority must keep"), run.toString());
    }
  }

  @Test
  void clients_of_any_program_can_be_many_and_can_be_impatient() throws Exception {
    Path schedule =
        Schedules.thenAcknowledging(
            20,
            folder,
            "kind: load, nodes: all, clients: 4, until: acknowledged >= 100, for: 2m",
            "after: 0s, kind: client-timeout, nodes: all, timeoutMillis: 1, until: unknown > 0,"
                + " for: 2m");
    // Alone, the naive program is correct.
    Path cluster =
        Files.writeString(
            folder.resolve("alone.yaml"),
            Files.readString(Tool.naiveProgram())
                .replace("nodes: 3", "nodes: 1")
                .replace("naive.py", Tool.naiveProgram().resolveSibling("naive.py").toString()));
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run("chaos run -f %s --schedule %s --runs %s".formatted(cluster, schedule, folder));

      assertEquals(
          "{\"load\":1,\"client-timeout\":1}",
          Json.write(verdict().object("faults").fields()),
          run.toString());
      List<JsonObject> history = lines("latest/history.jsonl");
      assertTrue(history.stream().anyMatch(event -> said(event, "process", "x4")), run.toString());
      assertTrue(
          history.stream().anyMatch(event -> said(event, "type", "info") && event.has("topic")),
          "operations that were given up are of unknown outcome");
      LiveRun.ok(run, folder).isRecordedAs("faults-of-clients");
    }
  }

  @Test
  void faults_wait_for_the_states_of_the_cluster_that_they_are_meant_for() throws Exception {
    Path patient = patientNodes();
    // The delay outlasts the isolation, during which n3 may send nothing that it could hold back.
    Path schedule =
        Schedules.thenAcknowledging(
            20,
            folder,
            "when: leader and elections < 1, kind: transfer, nodes: leader",
            "when: after elections(1), kind: isolate, nodes: n3, for: 2m,"
                + " until: lag(n3) > 100 and not leader(n3)",
            "when: lag(n3) > 20 and not leader(n3), kind: delay, nodes: n3, delayMillis: 5,"
                + " until: lag(n3) < 10, for: 3m");
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "chaos run -f %s --rate 100 --schedule %s --runs %s"
                  .formatted(patient, schedule, folder));

      assertEquals(0, run.status(), run.toString());
      assertEquals(
          "{\"transfer\":1,\"isolate\":1,\"delay\":1}",
          Json.write(verdict().object("faults").fields()),
          run.toString());
      assertEquals(
          List.of("transfer", "isolate", "delay"),
          faults().stream().map(f -> f.fields().get("f")).distinct().toList());
      assertTrue(
          Files.readString(folder.resolve("latest/schedule.yaml"))
              .contains("lag(n3) > 20 and not leader(n3)"));
    }
  }

  @Test
  @Execution(CONCURRENT)
  void a_run_that_found_something_is_shrunk_to_the_faults_that_it_takes() throws Exception {
    Path schedule =
        Schedules.thenAcknowledging(
            30,
            folder,
            "when: acknowledged >= 10, kind: pause, nodes: n1, for: 10ms",
            "after: 0s, when: acknowledged >= 30, kind: power-loss, nodes: n1");
    Path cluster =
        Files.writeString(
            folder.resolve("unsynced.yaml"),
            """
            nodes: 1
            command: [python3, '%s', server, "no", "{port}"]
            client: [python3, '%1$s', client]
            workload: g-set
            keeps_data: true
            converge: 1s
            """
                .formatted(
                    Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/durable-set.py")));
    var _ = RequiredProgram.find("python3");
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "chaos run -c 2 --minimum 1 -f %s --schedule %s --runs %s"
                  .formatted(cluster, schedule, folder));
      assertEquals(4, run.status(), run.toString());

      Ended shrunk =
          mqctl.run("-o json chaos shrink " + folder.resolve("latest") + " --tries 1 --repeat 1");

      JsonObject answer = Json.parse(shrunk.done());
      assertEquals(2, answer.number("faults_before"), shrunk.toString());
      assertEquals(1, answer.number("faults_left"), shrunk.toString());
      assertEquals("1 of 1 runs", answer.text("failed"), shrunk.toString());
      Path small = Path.of(answer.text("schedule"));
      assertTrue(answer.text("again").endsWith(" --schedule " + small), shrunk.toString());
      assertTrue(Files.readString(small).contains("kind: power-loss"), Files.readString(small));
    }
  }

  @Test
  void an_interrupt_ends_all_runs_of_a_command_and_leaves_no_topic_behind() throws Exception {
    schedule("seed: 5\nduration: 60s\nfaults: []\n");
    Files.move(folder.resolve("planned.yaml"), folder.resolve("schedule.yaml"));
    RecordedRuns.unpack("unsynced-file", folder);
    Files.writeString(
        folder.resolve("verdict.json"),
        """
        {"run":{"workload":
         {"kind":"queue","clients":2,"ratePerSecond":50,"topics":2,"sessions":"ALL","timeoutMillis":5000}}}
        """);
    Tool mqctl = CLUSTER.take();
    Process shrink = mqctl.begin("chaos shrink " + folder);
    waitFor("topics").until(() -> mqctl.run("topic list").out().contains("q2"));

    new ProcessBuilder("sh", "-c", "kill -INT " + shrink.pid()).start().waitFor();

    assertTrue(shrink.waitFor(120, TimeUnit.SECONDS), "the next run has started");
    assertEquals(130, shrink.exitValue());
    String left = mqctl.run("topic list").done();
    assertEquals(1, left.lines().count(), left);
    try (Stream<Path> runs = Files.list(folder.resolve("shrink"))) {
      assertEquals(2, runs.count(), "one run and the link to the latest");
    }
  }

  /** With the usual timeouts, a busy machine holds elections of its own between the faults. */
  private Path patientNodes() throws IOException {
    return Files.writeString(folder.resolve("patient.yaml"), "nodes: 3\n" + Timings.patient(2_000));
  }

  private Path schedule(String text) throws IOException {
    return Files.writeString(folder.resolve("planned.yaml"), text);
  }

  private JsonObject verdict() throws IOException {
    return Json.parse(Files.readString(folder.resolve("latest/verdict.json")));
  }

  private List<JsonObject> events() throws IOException {
    return lines("latest/events.jsonl");
  }

  /** The beginnings and ends of faults in the history. */
  private List<JsonObject> faults() throws IOException {
    return lines("latest/history.jsonl").stream()
        .filter(event -> said(event, "process", "nemesis"))
        .toList();
  }

  private List<JsonObject> lines(String file) throws IOException {
    List<JsonObject> objects = new ArrayList<>();
    for (String line : Files.readAllLines(folder.resolve(file))) {
      objects.add(Json.parse(line));
    }
    return objects;
  }

  private static boolean said(JsonObject event, String field, String value) {
    return value.equals(event.fields().get(field));
  }

  @Test
  void only_mqnode_can_be_asked_to_break_itself() throws Exception {
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run("chaos run -f " + Tool.naiveProgram() + " --faults disk-slow --runs " + folder);

      assertEquals(2, run.status(), run.toString());
      assertTrue(run.err().contains("disk-slow does not work"), run.toString());
    }
  }

  @Test
  void a_long_fault_is_in_force_throughout_and_gone_soon_after_the_run_is_killed()
      throws Exception {
    killARun(CLUSTER.take(), folder, Duration.ofMinutes(2));
  }

  /** Kills a run amid its faults, and expects them to end within a limit. */
  static void killARun(Tool mqctl, Path folder, Duration limit) throws Exception {
    Path schedule =
        Files.writeString(
            folder.resolve("planned.yaml"),
            """
            duration: 10m
            faults:
              - {at: 500ms, kind: isolate, nodes: n2, for: 9m}
              - {at: 600ms, kind: pause, nodes: n3, for: 9m}
            """);
    Process run = mqctl.begin("chaos run --rate 100 --schedule " + schedule + " --runs " + folder);
    try {
      // Ask the run, not the process: on a busy machine, a pause can take several attempts, and the
      // node runs again between them.
      Path progress = mqctl.state().resolve("begun-stderr");
      waitFor("the pause").until(() -> Files.readString(progress).contains("pause: n3 paused"));
      waitFor("the cut").until(() -> isCut(mqctl));
      // A busy machine can stall the run for longer than a lease.
      mqctl.shell(folder, "kill -STOP " + run.pid()).done();
      waitFor("the cut to lapse").until(() -> !isCut(mqctl));
      mqctl.shell(folder, "kill -CONT " + run.pid()).done();
      waitFor("the cut again").until(() -> isCut(mqctl));
      assertThroughout(
          "both faults outlast a lease",
          Duration.ofSeconds(8),
          () -> {
            List<String> faults = faultsByNode(mqctl);
            assertEquals("paused", faults.get(2));
            return !faults.subList(0, 2).equals(List.of("0", "0"));
          });
      waitFor("both faults still")
          .until(() -> isCut(mqctl) && faultsByNode(mqctl).contains("paused"));
    } finally {
      run.destroyForcibly().waitFor();
    }

    waitFor("no fault")
        .atMost(limit)
        .until(() -> faultsByNode(mqctl), List.of("0", "0", "0")::equals);
    mqctl.run("wait leader 2m").done();
  }

  private static boolean isCut(Tool mqctl) {
    return mqctl.run("fault list -o tsv").out().contains("block");
  }

  /** Each node's number of faults; for one that does not answer in time, its state instead. */
  private static List<String> faultsByNode(Tool mqctl) throws IOException {
    return Tool.rows(mqctl.run("-o json status").out()).stream()
        .map(row -> Objects.toString(row.fields().get("faults"), row.text("state", "")))
        .toList();
  }
}
