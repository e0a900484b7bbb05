package io.mq.ctl.chaos.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.schedule.ScheduleFile;
import io.mq.shared.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Schedules as people write them. */
class TypedScheduleTest {

  private final List<String> warnings = new ArrayList<>();

  private PlannedFault fault(String text) throws ConfigException {
    return ScheduleFile.parse(
            "duration: 1m30s\nfaults:\n  - " + text.replace("/", "\n"), warnings::add)
        .faults()
        .getFirst();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {kind: kill, node: n1, duration: 1s}   | kill has no field node, duration; write nodes, for instead
          {kind: delay, delay: 200ms}            | delayMillis
          {kind: kill, enabled: false}           | comment it out
          {kind: kill, server: n1}               | write nodes instead
          {kind: drop, messages: append, vote}   | write a list in brackets
          {kind: kill, nodes: db, cache}         | write a list in brackets
          {kind: kill}/---/- kind: pause         | the file has a second document
          {kind: kill, nodes: n1, n2}            | write a list in brackets
          {kind: kill, for:1s}                   | a space must follow the colon
          {kind: kill, nodes: []}                | name at least one node
          {kind: kill, at: 5}                    | expected a duration such as
          {kind: kill, at: 0.5ms}                | whole milliseconds
          {kind: cutoff}                         | did you mean isolate?
          {kind: kill}/---/faults: []            | line 5: the file has a second document
          """)
  void what_would_not_be_done_is_refused(String text, String advice) {
    String message = assertThrows(ConfigException.class, () -> fault(text)).getMessage();
    assertTrue(message.contains(advice), message);
  }

  @Test
  void what_changes_nothing_gets_a_warning() throws ConfigException {
    assertEquals("n1", fault("{kind: kill, nodes: n1, note: hi, times: 1}/---/author: me").nodes());
    assertEquals(3, warnings.size(), warnings.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{kind: kill, nodes: n1, note: it dies, then returns}",
        "{kind: kill, nodes: n1, note: at noon, 12:30}",
        "{kind: kill, nodes: n1, comment: ''}",
        "{kind: kill, nodes: n1, successor: n2, for: 1s, previous_duration: 5s}",
        "{kind: kill, nodes: n1, at: 1s, for: 2s, end: 3s}",
        "{kind: kill, nodes: n1, group: 1}",
        "{kind: crash-loop, nodes: n1, times: 3}",
        "{kind: kill, nodes: n1}/---/duration: 1m30s",
        "{kind: kill, nodes: n1}/---/results: {seed: 7}",
        "{kind: kill, nodes: n1}/---/{apiVersion: v1, kind: Pod}"
      })
  void what_only_looks_like_a_mistake_is_accepted(String text) throws ConfigException {
    assertEquals("n1", fault(text).nodes());
    assertFalse(warnings.isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"300ms", "n2", "leader", "25%", "SIGTERM", "in", "true", "2026-03-01"})
  void an_unknown_field_gets_a_warning_and_changes_nothing_whatever_its_value(String value)
      throws ConfigException {
    for (String kind : List.of("transfer", "restart", "drop", "isolate")) {
      PlannedFault plain = fault("{kind: " + kind + "}");
      for (String name : List.of("took", "last_node", "time", "enabled", "jumpMillis")) {
        warnings.clear();
        PlannedFault read = fault("{kind: %s, %s: %s}".formatted(kind, name, value));

        assertEquals(
            List.of(plain.nodes(), plain.atMillis(), plain.forMillis()),
            List.of(read.nodes(), read.atMillis(), read.forMillis()));
        assertFalse(read.settings().written().containsKey("jumpMillis"));
        assertTrue(warnings.toString().contains("no field " + name), warnings.toString());
      }
    }
  }

  @Test
  void a_saved_schedule_repeats_the_remarks() throws ConfigException {
    String text = "{duration: 1s, faults: [{kind: kill, comment: the first outage}]}";
    String saved = ScheduleFile.write(ScheduleFile.parse(text, _ -> {}));
    assertTrue(saved.contains("comment: the first outage"), saved);
  }

  @Test
  void a_saved_run_keeps_opening_with_the_fields_that_it_ignored(@TempDir Path folder)
      throws IOException, ConfigException {
    Path saved =
        Files.writeString(
            folder.resolve("schedule.yaml"),
            "{duration: 1s, faults: [{kind: kill, nodes: random, n2: '', server: n1}]}");
    assertEquals("kill random", ScheduleFile.readSaved(saved).faults().getFirst().describe());
  }

  @Test
  void what_can_mean_only_one_thing_is_read() throws ConfigException {
    PlannedFault drop = fault("{kind: drop, at: 0, for: 1m1.5s, nodes: [n1, n2], rate: 25%}/---/");
    assertEquals(
        List.of(0L, 61_500L, "n1 n2", 0.25),
        List.of(
            drop.atMillis(), drop.forMillis(), drop.nodes(), drop.settings().get(Effects.RATE)));
    assertEquals("n1 n2 | rest", fault("{kind: partition, nodes: [[n1, n2], [rest]]}").nodes());
    assertEquals(List.of(), warnings);
  }

  @Test
  void every_name_of_a_search_is_its_first_fault_except_restart_which_says_so()
      throws ConfigException {
    for (Outage outage : Outage.values()) {
      PlannedFault fault = fault("{kind: " + outage.word() + "}");
      assertEquals(
          outage == Outage.RESTART ? "restart" : outage.faults().getFirst().kind(), fault.name());
      assertEquals(outage.has(OutagePart.Lasts.OVER_A_MINUTE) ? 65_000 : 0, fault.forMillis());
    }
    assertTrue(warnings.toString().contains(FaultNames.RESTART));
  }
}
