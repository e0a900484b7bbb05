package io.mq.ctl.chaos.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.store.RunFolder;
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
          {kind: kill, node: n1, duration: 1s}   | line 3, field faults[0].node: unknown field; did you mean nodes?
          {kind: delay, delay: 200ms}            | delayMillis
          {kind: kill, enabled: false}           | enabled: unknown field
          {kind: kill, server: n1}               | server: unknown field; remove it, or write one of at,
          {kind: drop, messages: append, vote}   | a list in brackets
          {kind: kill, nodes: db, cache}         | a list in brackets
          {kind: kill}/---/- kind: pause         | the file has a second document
          {kind: kill, nodes: n1, n2}            | a list in brackets
          {kind: kill, for:1s}                   | a space after each colon
          {kind: kill, nodes: null}              | a field without a value
          {kind: kill, note: it dies}            | note: unknown field
          {kind: kill, jumpMillis: 5}            | jumpMillis: unknown field
          {kind: kill, times: 3}                 | requires the field before
          {kind: storm, situation: random, nodes: n1} | a storm chooses its own nodes
          {kind: storm, steps: [kill]}           | requires situation: random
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
  void a_saved_run_keeps_opening_with_the_fields_that_it_ignored(@TempDir Path folder)
      throws IOException, ConfigException {
    Path saved =
        Files.writeString(
            folder.resolve("schedule.yaml"),
            "{duration: 1s, faults: [{kind: kill, nodes: random, n2: '', server: n1}]}");
    assertEquals(
        "kill random", ScheduleFile.readSaved(saved, warnings::add).faults().getFirst().describe());
    assertTrue(warnings.getFirst().contains("has no effect"), warnings.toString());

    assertFalse(RunFolder.isSchedule(saved));
    Files.createFile(new RunFolder(folder).history());
    assertTrue(RunFolder.isSchedule(saved));
    assertFalse(RunFolder.isSchedule(folder.resolve("mine.yaml")));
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {kind: restart}                                | write kill for SIGKILL, or terminate
          {kind: restart, before: request GET}           | write kill for SIGKILL, or terminate
          {kind: cut-off}                                | write isolate
          {kind: long-cut}                               | write isolate
          {kind: slow}                                   | write delay
          {kind: reset}                                  | write link-reset
          {kind: long-reset}                             | write link-reset
          {kind: reset, before: request GET, rate: 0.5}  | write link-reset
          """)
  void a_name_whose_meaning_has_changed_is_refused_with_its_replacement(
      String text, String advice) {
    String message = assertThrows(ConfigException.class, () -> fault(text)).getMessage();

    assertTrue(message.contains(advice) && message.contains("add version: 2"), message);
  }

  @Test
  void a_name_that_does_what_it_did_needs_no_version(@TempDir Path folder)
      throws IOException, ConfigException {
    Path file =
        Files.writeString(
            folder.resolve("mine.yaml"),
            "{duration: 1s, faults: [{kind: cut-off}, {kind: slow}, {kind: long-stop}]}");
    SupportedFaults withoutSandbox =
        new SupportedFaults(new Traits(3, Offers.of(Need.NETWORK), true));

    assertEquals(
        List.of("cut-off", "slow", "long-stop"),
        names(ScheduleFile.read(file, () -> withoutSandbox, warnings::add)));
    assertEquals("reset", fault("{kind: reset, before: reply POST}").name());
  }

  @Test
  void a_saved_run_keeps_its_meaning(@TempDir Path folder) throws IOException, ConfigException {
    String faults = "duration: 1s, faults: [{kind: restart}, {kind: reset}]}";
    Path old = Files.writeString(folder.resolve("old.yaml"), "{" + faults);
    Path recent = Files.writeString(folder.resolve("new.yaml"), "{version: 2, " + faults);

    assertEquals(List.of("kill", "link-reset"), names(ScheduleFile.readSaved(old, warnings::add)));
    assertEquals(List.of("restart", "reset"), names(ScheduleFile.readSaved(recent, warnings::add)));
  }

  private static List<String> names(Schedule schedule) {
    return schedule.faults().stream().map(PlannedFault::name).toList();
  }
}
