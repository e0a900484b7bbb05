package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.Operation;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Servers behind proxies whose right verdict is known. {@code CALIBRATION_SEEDS=5} in the
 * environment judges each with five seeds.
 */
class ServerCalibrationIT {

  private static final Path SERVER =
      Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/relay-server.py");

  @TempDir Path folder;

  /** The styles leave one mark each: an ancestor, and an open log file. */
  @ParameterizedTest
  @CsvSource({"forking,lin-kv", "daemon,unique-ids"})
  void a_correct_server_that_hides_its_origin_is_isolated_and_acquitted(
      String style, String workload) throws Throwable {
    assertAcquitted(folder, style, workload);
  }

  @Test
  void a_server_that_goes_wrong_only_when_it_is_isolated_is_convicted() throws Throwable {
    assertConvicted(folder, "renaming", "unique-ids", "DUPLICATE");
  }

  @ParameterizedTest
  @CsvSource({"hidden,could not be identified", "around,around the proxies"})
  void a_server_that_escapes_the_fault_is_not_acquitted(String style, String reason)
      throws Throwable {
    judge(
        folder,
        style,
        "none",
        "lin-kv",
        verdict -> {
          assertEquals("UNDECIDED", verdict.text("verdict"), verdict.text("reason"));
          assertTrue(
              verdict.text("reason").matches("isolate of n1 .* is unproven: .*" + reason + ".*"),
              verdict.text("reason"));
          assertEquals(0, verdict.object("faults").number("isolate"));
        });
  }

  static void assertConvicted(Path folder, String style, String workload, String kind)
      throws Throwable {
    judge(
        folder,
        style,
        "alone",
        workload,
        verdict -> {
          assertEquals("VIOLATION", verdict.text("verdict"), verdict.text("reason"));
          List<String> found = verdict.texts("kinds");
          assertTrue(found.stream().anyMatch(each -> each.matches(kind)), found.toString());
        });
  }

  static void assertAcquitted(Path folder, String style, String workload) throws Throwable {
    judge(folder, style, "none", workload, verdict -> assertIsolatedAndAcquitted(folder, verdict));
  }

  private static void assertIsolatedAndAcquitted(Path folder, JsonObject verdict)
      throws IOException {
    assertEquals("OK", verdict.text("verdict"), verdict.text("reason"));
    assertTrue(verdict.objects("network_faults").getFirst().number("bytes") > 0);
    History history = HistoryReader.read(folder.resolve("latest/history.jsonl"));
    long begin = history.faults().getFirst().index();
    // The end is recorded only after the fault was cleared, so count from its beginning.
    long endNanos = history.faults().getFirst().timeNanos() + 2_000_000_000L;
    List<Operation> ofFollowers =
        history.operations().stream()
            .filter(each -> each.outcome() == Operation.Outcome.OK && !each.node().equals("n1"))
            .toList();
    assertFalse(ofFollowers.isEmpty());
    assertEquals(
        List.of(),
        ofFollowers.stream()
            .filter(each -> each.callIndex() > begin && each.returnNanos() < endNanos)
            .toList());
    assertTrue(
        Files.readString(folder.resolve("latest/logs/c1.log")).contains("client c1 is ready"));
  }

  private static void judge(
      Path folder, String style, String bug, String workload, ThrowingConsumer<JsonObject> check)
      throws Throwable {
    RequiredProgram.find("python3");
    // No client then works at n1, so that each acknowledgement has escaped its isolation.
    boolean escapes = List.of("hidden", "around").contains(style);
    Path cluster = folder.resolve("cluster.yaml");
    Files.writeString(
        cluster,
        """
        nodes: 3
        peers_dial: port
        command: [sh, -c, 'exec %s python3 "$0" %s %s {port} $(case {node} in n2) echo {n1.peer_port};; n3) echo {n1.%s};; esac)', '%s']
        client: [python3, '%5$s', client%7$s]
        workload: %6$s
        """
            .formatted(
                style.equals("env-i") ? "env -i PATH=\"$PATH\"" : "",
                style,
                bug,
                style.equals("around") ? "port" : "peer_port",
                SERVER,
                workload,
                escapes ? ", n3" : ""));
    String end =
        escapes
            ? "acknowledged >= 10"
            : bug.equals("alone") ? "acknowledged >= 200" : "unknown > 0";
    Path schedule =
        Schedules.of(
            folder, "when: acknowledged >= 60, kind: isolate, nodes: n1, for: 30s, until: " + end);
    int seeds = Integer.parseInt(System.getenv().getOrDefault("CALIBRATION_SEEDS", "1"));
    for (int seed = 1; seed <= seeds; seed++) {
      try (Tool mqctl = new Tool()) {
        Ended run =
            mqctl.run(
                "chaos run -c 3 --topics 1 --rate 200 --minimum 10 -f %s --schedule %s --seed %d --runs %s"
                    .formatted(cluster, schedule, seed, folder));
        assertTrue(run.out().contains("-seed" + seed), run.toString());
      }
      check.accept(Json.parse(Files.readString(folder.resolve("latest/verdict.json"))));
    }
  }
}
