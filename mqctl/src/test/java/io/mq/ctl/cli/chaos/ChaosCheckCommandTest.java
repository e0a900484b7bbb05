package io.mq.ctl.cli.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.judge.HistoryFiles;
import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Terminals;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChaosCheckCommandTest {

  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void correct_history_is_ok() throws IOException {
    Path file = HistoryFiles.correct(folder);

    assertEquals(ExitCode.OK, mqctl("chaos", "check", file.toString()));
    assertEquals(
        file
            + ": OK 3 operations, all linearizable\n"
            + "  puts acknowledged: 1, messages received: 1, empty gets: 1, unknown outcomes: 0;"
            + " missing: 0 (provably lost: 0), duplicated: 0, reordered: 0, never put to their"
            + " topic: 0\n",
        out.toString());
  }

  @Test
  void a_sound_history_does_not_make_a_run_without_evidence_ok() throws IOException {
    Path run = Files.createDirectory(folder.resolve("run"));
    Files.copy(HistoryFiles.correct(folder), run.resolve("history.jsonl"));
    assertEquals(ExitCode.UNDECIDED, mqctl("chaos", "check", run.toString()));

    Files.writeString(
        run.resolve("verdict.json"), "{\"verdict\":\"VIOLATION\",\"reason\":\"STALLED\"}");
    assertEquals(ExitCode.VIOLATION, mqctl("chaos", "check", run.toString()));
    assertTrue(err.toString().contains("the whole run was VIOLATION: STALLED"), err.toString());

    Files.writeString(run.resolve("verdict.json"), "{\"verdict\":\"OK\"}");
    assertEquals(ExitCode.OK, mqctl("chaos", "check", run.toString()));
    assertEquals(ExitCode.USAGE, mqctl("chaos", "check", run.toString(), "--minimum", "9"));
  }

  @Test
  void lost_message_is_a_violation_with_evidence() throws IOException {
    Path file = HistoryFiles.lost(folder);

    assertEquals(ExitCode.VIOLATION, mqctl("chaos", "check", file.toString()));
    assertEquals(
        file
            + """
            : VIOLATION LOST in topic orders: m1 was acknowledged at 2.00 ms but never delivered, \
            although m2, which was put later (at 3.00 ms), was delivered at 6.00 ms.
              c1 put m1 to orders on n1: 1.00 ms to 2.00 ms, ok
              c1 put m2 to orders on n1: 3.00 ms to 4.00 ms, ok
              c2 get from orders on n2: 5.00 ms to 6.00 ms, got m2
              active fault: isolate n1 (for 2s) from 0.00 ms
              puts acknowledged: 2, messages received: 1, empty gets: 0, unknown outcomes: 0; \
            missing: 1 (provably lost: 1), duplicated: 0, reordered: 0, never put to their topic: 0
            """,
        out.toString());
  }

  @Test
  void history_of_registers_is_checked_as_such() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("registers.jsonl"),
            """
            {"history":1,"workload":"lin-kv"}
            {"index":0,"time":1000000,"process":"c1","op":0,"type":"invoke","f":"write","topic":"k","value":"1"}
            {"index":1,"time":2000000,"process":"c1","op":0,"type":"ok","f":"write","topic":"k","value":"1"}
            {"index":2,"time":3000000,"process":"c2","op":1,"type":"invoke","f":"cas","topic":"k","value":"1 2"}
            {"index":3,"time":4000000,"process":"c2","op":1,"type":"ok","f":"cas","topic":"k","value":"1 2"}
            {"index":4,"time":5000000,"process":"c3","op":2,"type":"invoke","f":"read","topic":"k"}
            {"index":5,"time":6000000,"process":"c3","op":2,"type":"ok","f":"read","topic":"k","value":"1"}
            """);

    assertEquals(ExitCode.VIOLATION, mqctl("chaos", "check", file.toString()));
    assertEquals(
        file
            + """
            : VIOLATION STALE_READ in k: c3 read 1 from k at 6.00 ms, but k cannot have contained 1 \
            then: the change to 2 had ended at 4.00 ms.
              c1 write 1 to k: 1.00 ms to 2.00 ms, ok
              c2 change k from 1 to 2: 3.00 ms to 4.00 ms, ok
              c3 read k: 5.00 ms to 6.00 ms, got 1
              operations done: 3, refused: 0, unknown outcomes: 0
            """,
        out.toString());
  }

  @Test
  void each_file_gets_a_line_and_a_violation_determines_the_exit_code() throws IOException {
    String silent = HistoryFiles.undecided(folder).toString();
    String lost = HistoryFiles.lost(folder).toString();
    String right = HistoryFiles.correct(folder).toString();

    assertEquals(ExitCode.UNDECIDED, mqctl("-q", "chaos", "check", right, silent));
    assertEquals(ExitCode.VIOLATION, mqctl("-q", "chaos", "check", silent, lost, right));
    assertEquals(5, out.toString().lines().count(), out.toString());
    assertTrue(
        out.toString().contains(silent + ": UNDECIDED only 0 operations succeeded"),
        out.toString());
  }

  @Test
  void a_bad_file_among_several_is_reported_and_the_others_are_checked() throws IOException {
    String empty = Files.writeString(folder.resolve("empty.edn"), "").toString();
    String missing = folder.resolve("missing.edn").toString();
    String right = HistoryFiles.correct(folder).toString();
    String lost = HistoryFiles.lost(folder).toString();

    assertEquals(ExitCode.USAGE, mqctl("-q", "chaos", "check", empty, missing, right));
    assertEquals(right + ": OK 3 operations, all linearizable\n", out.toString());
    assertEquals(
        "mqctl: %s: the file is empty.\nmqctl: %s does not exist.\n".formatted(empty, missing),
        err.toString());
    assertEquals(ExitCode.VIOLATION, mqctl("chaos", "check", folder.toString(), lost, empty));
  }

  @Test
  void the_start_value_of_registers_is_an_option() throws IOException {
    String zero =
        Files.writeString(
                folder.resolve("zero.edn"),
                """
                {:process 0, :type :invoke, :f :cas, :value [0 1]}
                {:process 0, :type :ok, :f :cas, :value [0 1]}
                """)
            .toString();
    String queue = HistoryFiles.correct(folder).toString();

    assertEquals(ExitCode.UNDECIDED, mqctl("chaos", "check", zero));
    assertEquals(ExitCode.OK, mqctl("chaos", "check", "--initial", "0", zero));
    assertEquals(ExitCode.VIOLATION, mqctl("chaos", "check", "--initial", "nil", zero));
    assertEquals(ExitCode.USAGE, mqctl("chaos", "check", "--initial", "[0", zero));
    assertEquals(ExitCode.USAGE, mqctl("chaos", "check", "--initial", "0", queue));
    assertEquals(ExitCode.USAGE, mqctl("chaos", "check", "--linearizable=false", zero));
    assertTrue(err.toString().contains("--linearizable needs a history of"), err.toString());
  }

  @Test
  void fewer_operations_than_the_minimum_are_undecided() throws IOException {
    String right = HistoryFiles.correct(folder).toString();

    assertEquals(ExitCode.UNDECIDED, mqctl("chaos", "check", "--minimum", "1000", right));
  }

  @Test
  void json_output_has_stable_names() throws IOException {
    mqctl("-o", "json", "chaos", "check", HistoryFiles.lost(folder).toString());

    Map<?, ?> verdict = Json.parse(out.toString()).fields();
    assertEquals("VIOLATION", verdict.get("verdict"));
    assertEquals(1L, ((Map<?, ?>) verdict.get("accounting")).get("lost"));
    assertEquals("LOST", ((Map<?, ?>) ((List<?>) verdict.get("violations")).get(0)).get("kind"));
  }

  @Test
  void invalid_history_is_a_usage_error_that_names_the_line() throws IOException {
    Path file = Files.writeString(folder.resolve("x.jsonl"), "{\"index\":0}\n");

    assertEquals(ExitCode.USAGE, mqctl("chaos", "check", file.toString()));
    assertEquals(
        "mqctl: " + file + ":1: expected a header with \"history\":1 or 2, got 0.\n",
        err.toString());
  }

  @Test
  void export_writes_jepsen_and_porcupine_formats() throws IOException {
    String file = HistoryFiles.correct(folder).toString();

    assertEquals(ExitCode.OK, mqctl("chaos", "export", "--format", "edn", file));
    assertEquals(
        "{:index 0, :time 1000000, :process 0, :type :invoke, :f :enqueue, :value \"m1\","
            + " :topic \"orders\"}",
        out.toString().lines().findFirst().orElseThrow());
    assertEquals(ExitCode.OK, mqctl("chaos", "export", "--format", "porcupine", file));
    assertTrue(
        out.toString()
            .contains(
                "{\"ClientId\":0,\"Kind\":false,\"Value\":{\"f\":\"enqueue\",\"topic\":\"orders\","
                    + "\"value\":\"m1\"},\"Id\":0}"),
        out.toString());
  }

  private ExitCode mqctl(String... words) {
    try (Context context =
        new Context(
            Map.of("HOME", folder.toString()),
            InputStream.nullInputStream(),
            new PrintWriter(out),
            new PrintWriter(err),
            new Terminals(false, false, false))) {
      return ExitCode.of(new CommandTree(context).run(List.of(words)));
    }
  }
}
