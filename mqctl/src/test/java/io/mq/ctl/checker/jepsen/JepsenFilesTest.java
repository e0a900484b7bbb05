package io.mq.ctl.checker.jepsen;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryExport;
import io.mq.shared.history.HistoryFormatException;
import io.mq.shared.history.HistoryReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JepsenFilesTest {

  private static final String STALE =
      """
      {:process 0, :type :invoke, :f :write, :value 1}
      {:process 0, :type :ok, :f :write, :value 1}
      {:process :nemesis, :type :info, :f :start, :value {"n1" #{"n2"}}}
      {:process 0, :type :invoke, :f :cas, :value [1 2]} ; The read misses this.
      {:process 0, :type :ok, :f :cas, :value [1 2]}
      {:process 1, :type :invoke, :f :read, :value nil}
      {:process 1, :type :ok, :f :read, :value 1}
      """;

  @TempDir Path folder;

  @Test
  void the_same_history_has_the_same_verdict_in_every_format() throws IOException {
    String json =
        STALE
            .replaceAll(" ;.*|, :value \\{.*}(?=})", "")
            .replaceAll(":(process|type|f|value) ", "\"$1\":")
            .replaceAll("::(\\w+)", ":\"$1\"")
            .replace("nil", "null")
            .replace("1 2", "1,2");
    String text =
        STALE.replaceAll(
            "\\{:process (\\S+), :type (\\S+), :f (\\S+), :value (.*)}.*", "$1\t$2\t$3\t$4");
    for (String file :
        List.of(
            STALE,
            "; A comment\n[" + STALE + "]",
            "\uFEFF(" + STALE + ")\n; The end\n",
            STALE.replace("{:process", "#jepsen.history.Op{:process"),
            STALE.replace(":f :read,", ":f :read, :note [##Inf #object[Socket 0x3f \"a ; 0x\"]],"),
            json,
            "[" + json.strip().replace("\n", ",\n") + "]",
            text,
            "INFO  jepsen.core - Worker 0 starting\n"
                + text.replaceAll("(?m)^(?=.)", "INFO  jepsen.util - "))) {
      assertEquals(
          "VIOLATION STALE_READ in the register: p1 read 1 from the register at 6.00 ms, but the"
              + " register cannot have contained 1 then: the change to 2 had ended at 4.00 ms.",
          verdict(file),
          file);
    }
  }

  @Test
  void tuples_are_separate_registers() throws IOException {
    String tuples = STALE.replaceAll(":value (\\d|nil|\\[1 2])", ":value [7 $1]");

    assertTrue(verdict(tuples).startsWith("VIOLATION STALE_READ in key 7:"));
    assertEquals(
        "OK 3 operations, all linearizable",
        verdict(
            tuples
                .replace("[7 nil]", "[8 nil]")
                .replace(":read, :value [7 1]", ":read, :value [8 nil]")));
  }

  @Test
  void an_operation_without_an_end_may_have_taken_effect() throws IOException {
    String cut =
        """
        [{:process 0, :type :invoke, :f :write, :value 1}
         {:process 1, :type :invoke, :f :read}
         {:process 1, :type :ok, :f :read, :value 1}
         {:process 0, :type :fail, :f :wri\
        """;

    assertEquals("OK 2 operations, all linearizable", verdict(cut));
    assertTrue(read(cut, null).truncated());
  }

  @Test
  void transactions_without_invocations_have_no_order_in_real_time() throws IOException {
    String ends =
        """
        {:process 0, :type :ok, :value [[:append :x 1]]}
        {:process 1, :type :ok, :value [[:r :x []]]}
        """;

    assertTrue(verdict(ends).startsWith("UNDECIDED the history has no invocations"));
    assertTrue(
        verdict(ends + "{:process 2, :type :ok, :value [[:r :x [9]]]}")
            .startsWith("VIOLATION GARBAGE_READ"));
  }

  @Test
  void the_last_read_of_a_set_or_counter_is_final() throws IOException {
    String added =
        """
        {:process 0, :type :invoke, :f :add, :value 3}
        {:process 0, :type :ok, :f :add, :value 3}
        {:process 0, :type :invoke, :f :read}
        {:process 0, :type :ok, :f :read, :value %s}
        """;

    assertEquals("OK 2 operations, no element lost", verdict(added.formatted("#{3}")));
    assertTrue(verdict(added.formatted("#{}")).startsWith("VIOLATION LOST"));
    assertEquals("OK 2 operations, all sums right", verdict(added.formatted("3")));
    assertTrue(verdict(added.formatted("0")).startsWith("VIOLATION WRONG_SUM"));
  }

  @Test
  void a_drained_queue_must_be_complete_unless_an_unknown_get_may_have_taken_a_message()
      throws IOException {
    String queue =
        """
        {:process 0, :type :invoke, :f :enqueue, :value 3}
        {:process 0, :type :ok, :f :enqueue, :value 3}
        {:process 1, :type :invoke, :f :dequeue}
        {:process 1, :type :%s, :f :dequeue}
        {:process 0, :type :invoke, :f :drain}
        {:process 0, :type :ok, :f :drain, :value []}
        """;

    assertRefused(
        ": cannot tell the workload from the operations dequeue, enqueue; give --workload"
            + " with queue or at-least-once-queue",
        queue.formatted("fail").replaceAll(".*:drain.*", ""));
    assertTrue(verdict(queue.formatted("fail")).startsWith("VIOLATION LOST"));
    assertTrue(verdict(queue.formatted("info")).startsWith("UNDECIDED 3 was acknowledged"));
  }

  @Test
  void a_poll_continues_the_last_one_unless_its_log_was_taken_away() throws IOException {
    String polls =
        """
        {:process 0, :type :invoke, :f :send, :value [[:send "a" 5]]}
        {:process 0, :type :ok, :f :send, :value [[:send "a" [0 5]]]}
        {:process 1, :type :invoke, :f :poll, :value [[:poll]]}
        {:process 1, :type :ok, :f :poll, :value [[:poll {"a" [[0 5]]}]]}
        %s
        {:process 1, :type :invoke, :f :poll, :value [[:poll]]}
        {:process 1, :type :ok, :f :poll, :value [[:poll {"a" [[0 5]]}]]}
        """;

    assertTrue(verdict(polls.formatted("")).startsWith("VIOLATION POLL_BACKWARD"));
    assertTrue(
        verdict(polls.formatted("{:process 1, :type :ok, :f :assign, :value [\"b\"]}"))
            .startsWith("OK"));
  }

  @Test
  void a_wrong_file_is_refused_with_its_line() {
    assertRefused(":2: an entry must be a map; got 7", "{:process 0 :type :invoke :f :read}\n7\n");
    assertRefused(
        ":2: an entry needs a process if operations overlap",
        "{:type :invoke :f :write :value 1}\n".repeat(2));
    assertRefused(
        ":1: type is invoke, ok, fail or info; got \"done\"", "{:process 0 :type :done}\n");
    assertRefused(
        ":8: process 5 ends an operation that it has not invoked",
        STALE + "{:process 5 :type :ok :f :read}\n" + STALE);
    assertRefused(":1: not EDN: the key f has no value", "{:process 0 :f}\n{}");
    assertRefused(":1: too large: values may nest 200 levels deep", "{:value " + "[".repeat(9_000));
  }

  @Test
  void an_entry_that_is_not_closed_does_not_hide_the_rest() {
    String swallows =
        ":1: not EDN: a quote or bracket of this entry is not closed before the next entry";
    String fault = "{:process :nemesis, :type :info, :f :start, :value %s}\n";
    String rest = STALE.replace("\"", "");

    assertRefused(swallows, fault.formatted("\"x") + rest);
    assertRefused(swallows, "{:process 0, :value [\n" + rest);
    assertRefused(swallows, (fault.formatted("\"x") + rest).replaceAll(";.*|\n", " "));
    assertRefused(
        ":1: not EDN: a string is not closed before the next entry",
        fault.formatted("\"x") + rest + fault.formatted("x\""));
    assertRefused(":1: not EDN: the key process occurs twice", rest.replaceFirst("}\n\\{", " "));
    assertRefused(
        ":3: cannot read the JSON: the entry on line 1 is not closed",
        "[{\"type\":\"info\",\"value\":[\n{\"type\":\"invoke\"},\n{\"type\":\"ok\"}]");
  }

  @Test
  void an_export_has_the_shapes_of_jepsen_and_keeps_its_verdict() throws IOException {
    assertExport(
        """
        {"history":2,"workload":"lin-kv"}
        {"index":0,"process":"c1","op":0,"type":"invoke","f":"cas","topic":"k","value":[1,2]}
        {"index":1,"process":"c1","op":0,"type":"ok","f":"cas","topic":"k"}
        """,
        ":type :ok, :f :cas, :value [\"k\" [1 2]]");
    assertExport(
        """
        {"history":2,"workload":"txn-list-append","options":{"consistency":"serializable"}}
        {"index":0,"process":"c1","op":0,"type":"invoke","f":"txn","topic":"t","value":[["append",1,2]]}
        {"index":1,"process":"c1","op":0,"type":"ok","f":"txn","topic":"t","value":[["append",1,2]]}
        {"index":2,"process":"c1","op":1,"type":"invoke","f":"txn","topic":"t","value":[["r",1,null]]}
        {"index":3,"process":"c1","op":1,"type":"ok","f":"txn","topic":"t","value":[["r",1,[]]]}
        """,
        ":type :ok, :f :txn, :value [[:append 1 2]]");
    assertExport(
        """
        {"history":2,"workload":"g-set","options":{"availability":"total"}}
        {"index":0,"process":"setup","op":0,"type":"invoke","f":"add","topic":"s","value":1}
        {"index":1,"process":"setup","op":0,"type":"fail","f":"add","topic":"s"}
        {"index":2,"process":"drain1","op":1,"type":"invoke","f":"final-read","topic":"s"}
        {"index":3,"process":"drain1","op":1,"type":"ok","f":"final-read","topic":"s","value":[]}
        """,
        ":type :ok, :f :read, :value [], :final? true");
  }

  private void assertExport(String own, String expected) throws IOException {
    StringBuilder edn = new StringBuilder();
    try (HistoryReader reader =
        new HistoryReader(new ByteArrayInputStream(own.getBytes(StandardCharsets.UTF_8)), "own")) {
      HistoryExport.jepsen(reader, edn);
    }

    assertTrue(edn.toString().contains(expected), edn.toString());
    // In EDN, a transaction is named after the index of its invocation.
    assertEquals(verdict(own), verdict(edn.toString()).replace("p0", "c1").replace("T2", "T1"));
  }

  private void assertRefused(String message, String text) {
    assertEquals(
        folder.resolve("history") + message,
        assertThrows(HistoryFormatException.class, () -> read(text, null)).getMessage());
  }

  private History read(String text, String workload) throws IOException {
    return HistoryFile.read(
        Files.writeString(folder.resolve("history"), text),
        Optional.ofNullable(workload),
        Map.of());
  }

  private String verdict(String text) throws IOException {
    return line(read(text, null));
  }

  private static String line(History history) {
    return Workloads.check(history, CheckSettings.DEFAULT).verdict().line();
  }
}
