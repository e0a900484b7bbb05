package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs whose verdict depends on more than their history. */
@EnabledOnOs(OS.LINUX)
class EvidenceIT {

  private static final Path PROGRAM =
      Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/durable-set.py");

  @TempDir Path folder;
  private Tool mqctl;
  private String set;

  @BeforeEach
  void open() throws IOException {
    set = RequiredProgram.find("python3") + " " + PROGRAM;
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    if (mqctl != null) {
      mqctl.close();
    }
  }

  private String clusterFile(String script, String more) throws IOException {
    String text =
        """
        nodes: 1
        command: [sh, -c, %s]
        client: %s client
        keeps_data: true
        converge: 1s
        %s
        """
            .formatted(Json.write(script), set, more);
    return Files.writeString(folder.resolve("cluster.yaml"), text).toString();
  }

  private Ended chaos(String fault, String... system) throws IOException {
    return chaos(
        Schedules.of(folder, "when: acknowledged >= 10, nodes: all, kind: " + fault), system);
  }

  private Ended chaos(Path schedule, String... system) {
    List<String> words =
        new ArrayList<>(List.of("chaos run --workload g-set -c 2 --minimum 1".split(" ")));
    words.addAll(List.of("--schedule", schedule.toString(), "--runs", folder.toString()));
    words.addAll(List.of(system));
    return mqctl.run("", words.toArray(String[]::new));
  }

  private static void assertSays(int status, String text, Ended run) {
    assertEquals(status, run.status(), run.toString());
    assertTrue((run.out() + run.err()).contains(text), run.toString());
  }

  private LiveRun assertEscapes(Ended run) throws IOException {
    return LiveRun.undecided(run, folder).hasSeen(FaultOutcome.class, it -> !it.escape().isEmpty());
  }

  private static boolean runs(long pid) {
    return ProcessHandle.of(pid).flatMap(process -> process.info().command()).isPresent();
  }

  /** Without its environment, only its folder shows where a server comes from. */
  @ParameterizedTest
  @ValueSource(strings = {"pause", "kill env -i"})
  void a_server_that_detaches_proves_nothing_and_ends_with_the_run(String words)
      throws IOException {
    String[] parts = (words + " ").split(" ", 2);
    Path pid = folder.resolve("pid");
    String script =
        "setsid -f sh -c 'echo $$ > %s; exec %s %s server yes {port}'; exec sleep 600"
            .formatted(pid, parts[1], set);

    // The server keeps its port, so a kill can never be undone, and only the duration ends the run.
    Path schedule =
        Files.writeString(
            folder.resolve("schedule.yaml"),
            "{duration: 1s, faults: [{at: 0s, nodes: all, for: 1s, kind: %s}]}"
                .formatted(parts[0]));

    Ended run = chaos(schedule, "-f", clusterFile(script, ""));

    assertEscapes(run).isRecordedAs("detached-server");
    assertFalse(runs(Long.parseLong(Files.readString(pid).strip())));
  }

  @Test
  void a_stranger_on_the_port_of_a_node_is_left_alone() throws Exception {
    Path port = folder.resolve("port");
    String script = "echo {port} > %s; exec %s server yes {port}".formatted(port, set);
    mqctl.run("cluster up -f " + clusterFile(script, "")).done();
    mqctl.run("kill n1").done();
    Process stranger =
        new ProcessBuilder(
                RequiredProgram.find("python3").toString(),
                "-uc",
                "import socket; s = socket.create_server(('127.0.0.1', %s)); print('up'); input()"
                    .formatted(Files.readString(port).strip()))
            .start();
    try {
      assertEquals("up", stranger.inputReader().readLine());

      mqctl.run("--no-input cluster down --purge").done();

      assertTrue(runs(stranger.pid()));
    } finally {
      stranger.destroyForcibly();
    }
  }

  @Test
  void a_program_for_maelstrom_that_answers_while_paused_proves_nothing() throws IOException {
    Path node =
        Files.writeString(
            folder.resolve("node.sh"), "setsid -f " + set + " maelstrom yes; exec sleep 600");

    Ended run =
        chaos(
            "pause, until: acknowledged >= 10, for: 2m",
            "-n",
            "1",
            "--converge",
            "1s",
            "--maelstrom",
            "sh " + node);

    assertEscapes(run).isRecordedAs("detached-maelstrom-node");
  }

  @Test
  void a_server_below_a_script_is_paused_and_its_version_is_reported() throws IOException {
    String file =
        clusterFile(set + " server yes {port}; true", "version: [echo, 'set 1.2 on {node}']");

    LiveRun.ok(chaos("pause, for: 1s", "-f", file), folder).hasEffective(1, "pause");
    JsonObject verdict = Json.parse(Files.readString(folder.resolve("latest/verdict.json")));
    assertEquals("set 1.2 on n1", verdict.text("system_version"));
    assertTrue(verdict.object("run").text("command").contains("--converge 1s"));
    assertTrue(Files.readString(folder.resolve("latest/report.html")).contains("set 1.2 on n1"));
    assertSays(2, "from 1s to 1h", chaos("pause", "-f", file, "--converge", "soon"));
  }

  @Test
  void data_is_lost_if_no_node_starts_after_a_power_loss() throws IOException {
    String script =
        "if [ -e set.log ]; then echo cannot recover; exit 1; fi; exec %s server yes {port}"
            .formatted(set);

    Ended run = chaos("power-loss", "-f", clusterFile(script, ""));

    LiveRun.of(4, run, folder)
        .hasSeen(MissingNode.class, it -> it.lastOutput().equals("cannot recover"))
        .isRecordedAs("no-start-after-power-loss");
  }
}
