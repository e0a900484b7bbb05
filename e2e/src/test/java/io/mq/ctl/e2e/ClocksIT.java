package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.ClockEvents;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clock faults on other programs: by hand, and on the correct programs of the calibration. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class ClocksIT {

  private static final Path PROGRAMS = Tool.root().resolve("e2e/src/test/resources/calibration");
  private static final Path RELAY =
      Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/relay-server.py");
  private static final String HARMED = "a timed wait was harmed";

  private static final String FAULTS =
      """
      duration: 6s
      faults:
        - {at: 1s, kind: clock-jump, nodes: all, jumpMillis: -10000, for: 1s}
        - {at: 3s, kind: clock-drift, nodes: all, speed: 0.25, for: 1s}
        - {at: 5s, kind: clock-jump, nodes: all, jumpMillis: 500, for: 500ms}
      """;

  @TempDir Path folder;

  @Test
  void one_node_keeps_a_wrong_time_through_a_power_loss_until_it_is_healed() throws IOException {
    Path file =
        write(
            "cluster.yaml",
            """
            nodes: 2
            sandbox: true
            command: [sh, -c, 'while date +%s; do sleep 0.1; done']
            ready: ["true"]
            clock_faults: true
            disk_faults: true
            """);
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -f " + file).done();
      mqctl.run("fault add clock-jump n2 --by 60s").done();
      waitFor("the jump").until(() -> secondsAhead(mqctl, "n2") > 30);
      assertTrue(secondsAhead(mqctl, "n1") <= 0);

      mqctl.run("power-loss n2").done();
      Files.writeString(log(mqctl, "n2"), "0\n");
      mqctl.run("start n2").done();
      waitFor("the same jump after the start").until(() -> secondsAhead(mqctl, "n2") > 30);

      mqctl.run("heal").done();
      waitFor("the real time").until(() -> secondsAhead(mqctl, "n2") <= 0);
    }
  }

  private static Path log(Tool mqctl, String node) {
    return mqctl.folder("default").resolve(node).resolve("log");
  }

  private static long secondsAhead(Tool mqctl, String node) throws IOException {
    return Files.readAllLines(log(mqctl, node)).stream()
            .filter(line -> line.matches("[0-9]+"))
            .mapToLong(Long::parseLong)
            .reduce(0, (_, last) -> last)
        - Instant.now().getEpochSecond();
  }

  @Test
  void a_program_that_never_reads_its_clock_is_not_acquitted() throws IOException {
    var _ = RequiredProgram.find("python3");
    Path schedule =
        write(
            "schedule.yaml",
            "duration: 1s\n"
                + "faults: [{at: 0s, kind: clock-jump, nodes: n0, jumpMillis: 5, for: 1s}]");

    Ended run = runMaelstrom("echo", "python3 -B -S '%s' echo", "-n 1 --schedule " + schedule);

    LiveRun.undecided(run, folder)
        .hasSeen(ClockEvents.MovedClock.class, it -> it.moves() == 1 && it.movesRead() == 0)
        .isRecordedAs("clock-never-read");
  }

  @Test
  void a_server_with_timed_waits_in_c_python_and_java_is_acquitted() throws Exception {
    queue_servers_of_all_styles_are_acquitted("eager");
  }

  @ParameterizedTest
  @Tag("soak")
  @Tag("share-6")
  @ValueSource(strings = {"lazy", "slow-start", "forking", "renaming"})
  void queue_servers_of_all_styles_are_acquitted(String style) throws Exception {
    assertAcquitted(
        "-B -S '%s' {node} {ip} {port} {internal_port} {n1.ip}:{n1.peer_port} queue %s"
            .formatted(PROGRAMS.resolve("server.py"), style),
        "client: [python3, -S, '%s']".formatted(PROGRAMS.resolve("client.py")));
  }

  @ParameterizedTest
  @Tag("soak")
  @Tag("share-2")
  @CsvSource({
    "forking,lin-kv",
    "daemon,unique-ids",
    "slow-to-start,g-counter",
    "renaming,pn-counter",
    "eager,g-set",
    "eager,broadcast",
    "forking,echo",
    "renaming,lock"
  })
  void relaying_servers_are_acquitted(String style, String workload) throws Exception {
    assertAcquitted(
        "'%s' %s none {ip}:{port} $(test {node} = n1 || echo {n1.ip}:{n1.port})"
            .formatted(RELAY, style),
        "client: [python3, '%s', client]\nworkload: %s".formatted(RELAY, workload));
  }

  /** They do not read the clock themselves, so a process beside them does. */
  @ParameterizedTest
  @Tag("soak")
  @Tag("share-1")
  @ValueSource(
      strings = {
        "echo",
        "unique-ids",
        "broadcast",
        "g-set",
        "set-full",
        "bank",
        "g-counter",
        "pn-counter",
        "lin-kv",
        "lock",
        "txn-list-append",
        "txn-rw-register",
        "kafka"
      })
  void nodes_for_maelstrom_are_acquitted(String workload) throws IOException {
    Path script =
        write(
            "node.sh",
            "(python3 '%s'; echo %s) & exec python3 -B -S \"$@\""
                .formatted(PROGRAMS.resolve("waiter.py"), HARMED));

    Ended run =
        runMaelstrom(
            workload,
            "sh " + script + " '%s' " + workload,
            "-n 3 --schedule " + write("schedule.yaml", FAULTS));

    assertEquals(0, run.status(), run.toString());
  }

  private Ended runMaelstrom(String workload, String command, String options) throws IOException {
    String words =
        "chaos run --rate 20 --minimum 5 --runs %s --workload %s %s --maelstrom"
            .formatted(folder, workload, options);
    List<String> all = new ArrayList<>(List.of(words.split(" ")));
    all.add(command.formatted(PROGRAMS.resolve("node.py")));
    try (Tool mqctl = new Tool()) {
      return mqctl.run("", all.toArray(String[]::new));
    }
  }

  /** Beside its server, n1 has timed waits in C, n2 in Python, and n3 in Java. */
  private void assertAcquitted(String server, String fields) throws Exception {
    var _ = RequiredProgram.find("python3");
    compile(RequiredProgram.find("gcc"), "-static", "-o", "waiter", PROGRAMS + "/waiter.c");
    Path jdk = Path.of(System.getProperty("java.home"), "bin");
    compile(jdk.resolve("javac"), "-d", ".", PROGRAMS + "/Waiter.java");
    String script =
        """
        (case {node} in
          n1) '%1$s/waiter';;
          n2) python3 '%2$s/waiter.py';;
          n3) '%3$s/java' -Xint -cp '%1$s' Waiter;;
        esac; test $? -gt 128 || echo %4$s) &
        exec python3 %5$s
        """
            .formatted(folder, PROGRAMS, jdk, HARMED, server);
    Path cluster =
        write(
            "cluster.yaml",
            "nodes: 3\nsandbox: true\ncommand: %s\n%s\n"
                .formatted(Json.write(List.of("sh", "-c", script)), fields));
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "chaos run -c 3 --rate 50 --minimum 10 -f %s --schedule %s --runs %s"
                  .formatted(cluster, write("schedule.yaml", FAULTS), folder));

      LiveRun live = LiveRun.ok(run, folder);
      for (String node : List.of("n1", "n2", "n3")) {
        live.hasSeen(
            ClockEvents.MovedClock.class,
            it -> it.node().equals(node) && it.moves() == 3 && it.movesRead() > 0);
        String log = Files.readString(folder.resolve("latest/logs/" + node + ".log"));
        assertFalse(log.contains(HARMED), node + ": " + log);
      }
    }
  }

  private void compile(Path compiler, String... words) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(compiler.toString()).directory(folder.toFile());
    builder.command().addAll(List.of(words));
    assertEquals(0, builder.start().waitFor());
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }
}
