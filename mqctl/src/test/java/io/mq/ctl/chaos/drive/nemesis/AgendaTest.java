package io.mq.ctl.chaos.drive.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.shared.config.ConfigException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The order of faults that wait for each other. */
class AgendaTest {

  private static final List<NodeId> ALL = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final String SCHEDULE =
      """
      duration: 30s
      linger: 1s
      faults:
        - {kind: kill, nodes: leader, for: 1s}
        - {kind: kill, nodes: others, before: "create #.tmp", times: 2, within: 5s,
           unsyncedBytes: 4096}
        - {kind: power-loss, nodes: same, after: 500ms}
      """;

  private final Agenda agenda = new Agenda(parse(SCHEDULE).faults());
  private final List<Agenda.Item> items = agenda.waiting();

  AgendaTest() throws ConfigException {}

  private String nodes(int index) {
    return agenda.resolve(items.get(index), ALL).map(PlannedFault::nodes).orElse("none");
  }

  @Test
  void a_fault_at_a_point_is_armed_when_those_above_have_begun_and_chooses_the_next_victim() {
    assertFalse(agenda.isDue(items.get(1), 0, _ -> true));

    agenda.begun(items.get(0), ALL.subList(0, 1), 10);
    assertTrue(agenda.isDue(items.get(1), 10, _ -> false));
    assertEquals("n2 n3", nodes(1));

    agenda.begun(items.get(1), ALL.subList(2, 3), 20);
    assertEquals("n3", nodes(2));
  }

  @Test
  void after_counts_from_the_moment_when_the_system_serves_again() {
    for (Agenda.Item item : items.subList(0, 2)) {
      agenda.begun(item, ALL.subList(0, 1), 0);
      agenda.ended(item, 1_000);
    }

    assertFalse(agenda.isDue(items.get(2), 9_000, _ -> false));
    assertTrue(agenda.awaitsService());
    assertFalse(agenda.isDue(items.get(2), 10_000, since -> since == 1_000));
    assertTrue(agenda.isDue(items.get(2), 10_500, _ -> false));
  }

  @Test
  void a_fault_that_never_struck_leaves_no_nodes_to_those_that_follow_it() {
    agenda.begun(items.get(0), ALL.subList(0, 1), 0);
    agenda.ended(items.get(1), 5_000);

    assertEquals("none", nodes(2));
  }

  @Test
  void cues_survive_being_saved_and_mistakes_in_them_are_named() throws ConfigException {
    Schedule schedule = parse(SCHEDULE);
    assertEquals(schedule, parse(ScheduleFile.write(schedule)));

    Map.of(
            "before: fsync log",
            "a point begins with one of",
            "until: failed > 0",
            "until requires the field for",
            "until: repeated",
            "until requires the field before",
            "until: soon, for: 1s",
            "invalid condition \"soon\"",
            "within: 1s",
            "within requires the field before",
            "before: log x, unsyncedBytes: 1",
            "with a call on a file",
            "after: 1s, during: 1s",
            "exclude each other")
        .forEach((fields, expected) -> {
          String text = "duration: 1s\nfaults: [{kind: kill, " + fields + "}]";
          String message = assertThrows(ConfigException.class, () -> parse(text)).getMessage();
          assertTrue(message.contains(expected), message);
        });
  }

  @Test
  void the_conditions_that_end_a_fault_and_a_run_survive_being_saved() throws ConfigException {
    String text =
        "{duration: 1h, until: failed > 1, faults: [{kind: kill, until: unknown > 2, for: 1m}]}";

    Schedule saved = parse(ScheduleFile.write(parse(text).withSeed(7)));

    assertEquals("failed > 1", saved.end().orElseThrow().text());
    assertEquals("unknown > 2", saved.faults().getFirst().cue().until().orElseThrow().text());
  }

  private static Schedule parse(String text) throws ConfigException {
    return ScheduleFile.parse(text, _ -> {});
  }
}
