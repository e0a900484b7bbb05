package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs command lines of Maelstrom on the programs of {@link CalibrationIT}. */
@Timeout(300)
class MaelstromTestIT {

  private static final Path NODE =
      Tool.root().resolve("e2e/src/test/resources/calibration/node.py");

  /**
   * The appends and reads before and after the load show this bug, so it does not matter how many
   * requests fit into the time limit.
   */
  @Test
  void a_database_that_reverses_its_lists_is_convicted_with_a_report_and_again_from_its_export()
      throws Exception {
    try (Tool mqctl = new Tool()) {
      Ended run =
          test(
              mqctl,
              "txn-list-append",
              "--node-count 2 --concurrency 2n --time-limit 1 --rate 50",
              "selfish reverses");

      assertEquals(4, run.status(), run.toString());
      JsonObject verdict = Json.parse(run.out());
      assertTrue(verdict.texts("rules_out").contains("read-committed"), run.out());
      assertEquals(0, verdict.number("server_messages"));
      String edn =
          mqctl
              .run(
                  "",
                  "chaos",
                  "export",
                  "--format",
                  "edn",
                  verdict.text("folder") + "/history.jsonl")
              .done();
      Path export = Files.writeString(mqctl.state().resolve("history.edn"), edn);
      Ended check = mqctl.run("", "-o", "json", "chaos", "check", export.toString());
      assertEquals(verdict.texts("anomalies"), Json.parse(check.out()).texts("anomalies"));
    }
  }

  /** The first request of the second client crosses the link, however late it is sent. */
  @Test
  void a_correct_log_passes_with_latency_between_its_nodes() throws Exception {
    try (Tool mqctl = new Tool()) {
      Ended run =
          test(mqctl, "kafka", "--node-count 2 --time-limit 2 --rate 50 --latency 20", "eager");

      assertEquals(0, run.status(), run.toString());
      JsonObject verdict = Json.parse(run.out());
      assertTrue(verdict.number("server_messages") > 0, run.out());
      String messages = Files.readString(Path.of(verdict.text("folder"), "logs/messages.jsonl"));
      assertTrue(messages.contains("\"delay_ms\":20,"), messages);
    }
  }

  @Test
  void a_wrong_option_is_named_as_it_was_given() throws Exception {
    try (Tool mqctl = new Tool()) {
      Ended run = test(mqctl, "txn-rw-register", "--consistency-models causal", "eager");

      assertEquals(2, run.status(), run.toString());
      assertTrue(
          run.err().contains("--consistency-models must be one of read-uncommitted,"), run.err());
    }
  }

  private static Ended test(Tool mqctl, String workload, String options, String traits)
      throws Exception {
    var _ = RequiredProgram.find("python3");
    List<String> words =
        new ArrayList<>(
            List.of(("-o json maelstrom test -w " + workload + " " + options).split(" ")));
    words.addAll(List.of("--runs", mqctl.state().resolve("runs").toString()));
    words.addAll(List.of("--bin", "python3", "--", "-B", "-S", NODE.toString(), workload));
    words.addAll(List.of(traits.split(" ")));
    return mqctl.run("", words.toArray(String[]::new));
  }
}
