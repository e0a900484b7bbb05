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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Clock faults on other programs: by hand, and on the correct programs of the calibration. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class ClocksIT {

  static final Path PROGRAMS = Tool.root().resolve("e2e/src/test/resources/calibration");
  static final String HARMED = "a timed wait was harmed";

  static final String FAULTS =
      """
      duration: 4m
      until: acknowledged >= 10
      faults:
        - {after: 0s, when: acknowledged >= 10, kind: clock-jump, nodes: all, jumpMillis: -10000,
           until: acknowledged >= 30, for: 1m}
        - {after: 0s, when: acknowledged >= 10, kind: clock-drift, nodes: all, speed: 0.25,
           until: acknowledged >= 30, for: 1m}
        - {after: 0s, when: acknowledged >= 10, kind: clock-jump, nodes: all, jumpMillis: 500,
           until: acknowledged >= 15, for: 1m}
      """;

  @TempDir Path folder;

  @Test
  void one_node_keeps_a_wrong_time_through_a_power_loss_until_it_is_healed() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("cluster.yaml"),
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
        Files.writeString(
            folder.resolve("schedule.yaml"),
            "duration: 1s\n"
                + "faults: [{at: 0s, kind: clock-jump, nodes: n0, jumpMillis: 5, for: 1s}]");

    Ended run =
        runMaelstrom(folder, "echo", "python3 -B -S '%s' echo", "-n 1 --schedule " + schedule);

    LiveRun.undecided(run, folder)
        .hasSeen(ClockEvents.MovedClock.class, it -> it.moves() == 1 && it.movesRead() == 0)
        .isRecordedAs("clock-never-read");
  }

  @Test
  void a_server_with_timed_waits_in_c_python_and_java_is_acquitted() throws Exception {
    assertQueueIsAcquitted(folder, "eager");
  }

  static void assertQueueIsAcquitted(Path folder, String style) throws Exception {
    assertAcquitted(
        folder,
        "-B -S '%s' {node} {ip} {port} {internal_port} {n1.ip}:{n1.peer_port} queue %s"
            .formatted(PROGRAMS.resolve("server.py"), style),
        "client: [python3, -S, '%s']".formatted(PROGRAMS.resolve("client.py")));
  }

  static Ended runMaelstrom(Path folder, String workload, String command, String options)
      throws IOException {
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
  static void assertAcquitted(Path folder, String server, String fields) throws Exception {
    var _ = RequiredProgram.find("python3");
    compile(folder, RequiredProgram.find("gcc"), "-static", "-o", "waiter", PROGRAMS + "/waiter.c");
    Path jdk = Path.of(System.getProperty("java.home"), "bin");
    compile(folder, jdk.resolve("javac"), "-d", ".", PROGRAMS + "/Waiter.java");
    String script =
        """
        (case {node} in
          n1) '%1$s/waiter';;
          n2) python3 '%2$s/waiter.py';;
          n3) '%3$s/java' -Xint -cp '%1$s' Waiter;;
        esac; test $? -gt 128 || echo %4$s) &
        until [ {node} != n3 ] || [ -e java-waits ]; do sleep 0.1; done
        exec python3 %5$s
        """
            .formatted(folder, PROGRAMS, jdk, HARMED, server);
    Path cluster =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            "nodes: 3\nsandbox: true\ncommand: %s\n%s\n"
                .formatted(Json.write(List.of("sh", "-c", script)), fields));
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "chaos run -c 3 --rate 50 --minimum 10 -f %s --schedule %s --runs %s"
                  .formatted(
                      cluster, Files.writeString(folder.resolve("schedule.yaml"), FAULTS), folder));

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

  private static void compile(Path folder, Path compiler, String... words) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(compiler.toString()).directory(folder.toFile());
    builder.command().addAll(List.of(words));
    assertEquals(0, builder.start().waitFor());
  }
}
