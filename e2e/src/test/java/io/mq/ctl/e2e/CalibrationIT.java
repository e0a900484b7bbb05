package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries the judge on programs whose verdict is known: correct ones in several styles must be
 * acquitted, and guilty ones convicted for the right reason. {@link CalibrationSoak} has many more.
 */
class CalibrationIT {

  private static final Path PROGRAMS = Tool.root().resolve("e2e/src/test/resources/calibration");

  /** The sample runs beside other tests. */
  private static final int CONCURRENT_SAMPLES = 3;

  /** Starting many at once would starve those that run. */
  private static final long STAGGER_MILLIS = 400;

  static final int OK = 0;
  static final int VIOLATION = 4;

  private static final String PARTITIONED =
      "-n 3 --schedule " + PROGRAMS.resolve("partitioned.yaml");
  private static final String COUNTED = "--schedule " + PROGRAMS.resolve("counted.yaml");
  private static final String CALM = "-n 3 " + COUNTED;

  /**
   * A program and what must be said about it.
   *
   * @param program its workload and traits; see node.py, and server.py for queues
   * @param reason a pattern that the output must contain
   */
  record Case(String program, String options, int status, String reason) {

    boolean fits(Ended run) {
      return run.status() == status && Pattern.compile(reason).matcher(run.out()).find();
    }
  }

  /** One of each kind of mistake that the judge has made. These run in every build. */
  static final List<Case> QUICK =
      List.of(
          new Case("unique-ids mixed-types", PARTITIONED, OK, "all ids unique"),
          new Case("bank interleaves", CALM, VIOLATION, "WRONG_TOTAL.* the total must be 100"),
          new Case("g-counter lazy", CALM, OK, "all sums right"),
          new Case("broadcast restless", "-n 2 " + COUNTED, OK, "no element lost"),
          // A schedule would turn off the default availability. The setup has sent the first
          // request, so the first one of the load fails.
          new Case(
              "echo half-fails",
              "-n 1 --duration 2s --faults none",
              VIOLATION,
              "UNAVAILABLE: .* but 100% must succeed"),
          new Case("echo wrong-echo", CALM, VIOLATION, "answered echo .* type must be echo_ok"),
          new Case("echo wrong-init", CALM, VIOLATION, "answered init .* type must be init_ok"),
          new Case("unique-ids same-ids", CALM, VIOLATION, "DUPLICATE: the id \\{"),
          new Case("broadcast texts", CALM, VIOLATION, "PHANTOM.* found \"[0-9]+\" .* never added"),
          new Case(
              "g-set last-is-selfish",
              "-n 10 " + COUNTED,
              VIOLATION,
              "(?s)MISSING.* missing on n"));

  @TempDir Path folder;

  @Test
  @Timeout(600)
  void a_sample_of_programs_gets_the_right_verdicts() throws Exception {
    assertRightVerdicts(folder, QUICK, 1, CONCURRENT_SAMPLES);
  }

  @Test
  @Timeout(600)
  void a_node_without_newlines_gets_a_hint_even_if_its_path_has_spaces() throws Exception {
    var _ = RequiredProgram.find("python3");
    Path script = Files.createDirectory(folder.resolve("my nodes")).resolve("first try");
    Files.writeString(
        script, "#!/bin/sh\nexec python3 -B '" + PROGRAMS.resolve("node.py") + "' \"$@\"\n");
    assertTrue(script.toFile().setExecutable(true));
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "",
              "chaos",
              "run",
              "--workload",
              "echo",
              "-n",
              "1",
              "--maelstrom",
              script + " echo no-newline");

      assertEquals(3, run.status(), run.toString());
      assertTrue(run.err().contains("a message without a newline"), run.toString());
    }
  }

  static void assertRightVerdicts(Path folder, List<Case> cases, int seeds, int atOnce)
      throws Exception {
    var _ = RequiredProgram.find("python3");
    List<Future<Optional<String>>> runs = new ArrayList<>();
    // A cluster costs more: it has a JVM for its proxies, and a process for each client.
    try (ExecutorService threads = Executors.newFixedThreadPool(atOnce);
        ExecutorService clusters = Executors.newFixedThreadPool(Math.max(1, atOnce / 9))) {
      for (int seed = 1; seed <= seeds; seed++) {
        // Mixed, so that the cases with many nodes do not all come at once.
        List<Case> mixed = new ArrayList<>(cases);
        Collections.shuffle(mixed, new Random(seed));
        for (Case each : mixed) {
          ExecutorService pool = each.program().startsWith("queue") ? clusters : threads;
          runs.add(pool.submit(trial(each, seed, folder.resolve("run" + runs.size()))));
          Thread.sleep(STAGGER_MILLIS);
        }
      }
    }
    List<String> wrong = new ArrayList<>();
    for (Future<Optional<String>> run : runs) {
      try {
        run.get().ifPresent(wrong::add);
      } catch (ExecutionException e) {
        wrong.add(e.getCause().toString());
      }
    }
    System.out.printf(
        "Calibration: %d of %d verdicts are right.%n", runs.size() - wrong.size(), runs.size());
    assertEquals("", String.join("\n", wrong));
  }

  /** Returns a run that tells what was said if that is wrong. */
  private static Callable<Optional<String>> trial(Case each, int seed, Path runs) {
    return () -> {
      String common = "chaos run --rate 20 --minimum 10 --seed " + seed + " " + each.options();
      List<String> words = new ArrayList<>(List.of(common.strip().split(" ")));
      words.addAll(List.of("--runs", Files.createDirectory(runs).toString()));
      words.addAll(system(each.program(), runs));
      try (Tool mqctl = new Tool()) {
        Ended run = mqctl.run("", words.toArray(String[]::new));
        return each.fits(run)
            ? Optional.empty()
            : Optional.of(each + " with seed " + seed + ": " + run);
      }
    };
  }

  /**
   * Returns the options that start the program: a cluster file for queues, else Maelstrom nodes.
   */
  private static List<String> system(String program, Path folder) throws IOException {
    List<String> words = List.of(program.split(" "));
    if (!words.getFirst().equals("queue")) {
      String command = "python3 -B -S '" + PROGRAMS.resolve("node.py") + "' " + program;
      return List.of("--workload", words.getFirst(), "--maelstrom", command);
    }
    List<String> server =
        new ArrayList<>(List.of("python3", "-B", "-S", PROGRAMS.resolve("server.py").toString()));
    server.addAll(List.of("{node}", "{ip}", "{port}", "{internal_port}", "{n1.ip}:{n1.peer_port}"));
    server.addAll(words);
    List<String> client = List.of("python3", "-S", PROGRAMS.resolve("client.py").toString());
    Path cluster = folder.resolve("cluster.yaml");
    Files.writeString(
        cluster,
        "nodes: 3\ncommand: %s\nclient: %s\n".formatted(Json.write(server), Json.write(client)));
    Path schedule = folder.resolve("schedule.yaml");
    Files.writeString(
        schedule,
        "duration: 10s\nfaults: [{at: 2s, kind: partition, nodes: n1 | rest, for: 7s}]\n");
    return List.of("-f", cluster.toString(), "--schedule", schedule.toString(), "-c", "4");
  }
}
