package io.mq.ctl.chaos.words;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.DiskEvents;
import io.mq.ctl.chaos.faults.FaultDetails;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.store.OldFaults;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the screen says about a finding. */
class StoryTest {
  @TempDir Path path;
  private ScriptedRun run;

  @BeforeEach
  void begin() throws IOException {
    run = new ScriptedRun(path);
  }

  private String screen() throws IOException {
    RunResult result = run.end();
    return (result.reason() + "\n" + String.join("\n", result.told()) + "\n")
        .replace(path + "/", "");
  }

  @Test
  void a_stale_read_is_told_in_order_with_its_fault_and_its_leaders() throws IOException {
    run.leads("n1", 1)
        .writes("n1", 237)
        .suffers("isolate", "n1")
        .logs("n2", "WARN n1 timed out")
        .leads("n2", 2)
        .logs("n2", "dropping " + ScriptedRun.KEY)
        .logs("n3", "applying " + ScriptedRun.KEY + "0")
        .reads("n2", null);

    assertEquals(
        """
        A read missed an earlier write. Before that, n1 was cut off.
        12:00:00.000 n1 reported that it leads term 1
        12:00:00.200 write 237 to k7 on n1: ok (sent by c1 at 12:00:00.100)
        12:00:00.300 n1 was cut off
        12:00:00.400 the cut of n1 was healed
        12:00:00.500 n2 | WARN n1 timed out
        12:00:00.600 n2 reported that it leads term 2
        12:00:00.700 n2 | dropping k7
        12:00:00.900 read k7 on n2: got nothing (sent by c2 at 12:00:00.800)  <- the violation

        STALE_READ: c2 read nothing from k7 at 12:00:00.900, but k7 cannot have been empty then: the write of 237 had ended at 12:00:00.200.
        logs: finding.log
        """,
        screen());
  }

  @Test
  void the_merged_log_has_the_order_in_which_lines_were_seen_whatever_times_they_claim()
      throws IOException {
    run.writes("n1", 1)
        .logs("n3", "23:59 first")
        .suffers("kill", "n1")
        .logs("n1", "\u001b[31m00:01 second")
        .reads("n1", null)
        .end();

    assertEquals(
        List.of(
            "12:00:00.200 n3    | 23:59 first",
            "12:00:00.300 mqctl | n1 was killed",
            "12:00:00.400 mqctl | n1 was started again",
            "12:00:00.500 n1    | 00:01 second"),
        Files.readAllLines(path.resolve("finding.log")).subList(1, 5));
  }

  @Test
  void many_faults_between_the_operations_of_a_proof_are_counted_and_the_proof_stays()
      throws IOException {
    run.writes("n1", 237);
    IntStream.range(0, 50).forEach(i -> run.suffers("pause", "n" + (1 + i % 3)));
    run.reads("n2", null);

    String screen = screen();
    assertTrue(
        screen.matches(
            "(?s).*write 237 to k7.*\\(88 more events are in the logs\\).*read k7 on n2.*"),
        screen);
    assertEquals(102, Files.readAllLines(path.resolve("finding.log")).size());
  }

  @Test
  void the_node_that_went_wrong_is_quoted_and_its_routine_does_not_crowd_out_the_rest()
      throws IOException {
    run.leads("n1", 1)
        .writes("n1", 237)
        .suffers("isolate", "n2")
        .logs("n2", "installed the snapshot at 235")
        .logs("n3", "all is well");
    for (int i = 0; i < 10; i++) {
      run.logs("n2", "heartbeat " + i);
    }
    run.reads("n2", null).logs("n2", "too late");

    assertEquals(
        List.of("installed the snapshot at 235", "heartbeat 9"),
        screen()
            .lines()
            .filter(it -> it.contains(" | "))
            .map(it -> it.substring(it.indexOf(" | ") + 3))
            .toList());
  }

  private void standsStill(long lostMillis, boolean isStarved) {
    LongFunction<Cued.Standstill> standstill =
        time ->
            new Cued.Standstill(
                time,
                time - 15_000_000_000L,
                List.of("n2", "n3"),
                List.of("n1"),
                Optional.empty(),
                false,
                300,
                lostMillis,
                isStarved);
    run.leads("n1", 1)
        .writes("n1", 1)
        .storms(
            Situation.RANDOM, () -> run.during("kill", "n1", () -> run.pass(150).sees(standstill)));
  }

  @Test
  void a_standstill_names_the_connected_nodes_and_says_why_the_machine_is_not_to_blame()
      throws IOException {
    standsStill(7, false);

    assertEquals(
        """
        n2 and n3 were up and connected, but had no leader for 15 s. Before that, n1 was killed.
        12:00:00.000 n1 reported that it leads term 1
        12:00:00.400 n1 was killed
        12:00:00.500 mqctl began to wait for progress, with n2 and n3 up and connected, and n1 down or cut off
        12:00:15.500 mqctl gave up after the time of 50 elections; these nodes had answered each request for their status, and mqctl had waited 7 ms for a processor

        logs: finding.log
        """,
        screen());
  }

  @Test
  void a_standstill_on_a_busy_machine_is_neither_ok_nor_a_violation() throws IOException {
    standsStill(9_000, true);

    RunResult result = run.end();
    assertEquals(Status.UNDECIDED, result.verdict().status());
    assertTrue(
        result.reason().endsWith("try again when the machine is less busy"), result.reason());
  }

  @Test
  void a_storm_is_named_if_another_of_its_faults_came_between_the_write_and_the_read()
      throws IOException {
    run.storms(
        Situation.RANDOM,
        () ->
            run.writes("n3", 1)
                .suffers("kill", "n3")
                .during("isolate", "n2", () -> run.reads("n2", null)));

    String screen = screen();
    assertTrue(screen.startsWith("In the random storm, a read missed an earlier write."), screen);
  }

  @Test
  void a_read_that_only_later_answers_show_to_be_wrong_is_not_said_to_have_missed_a_write()
      throws IOException {
    run.writesWithoutAnswer(149).reads("n1", 149L).reads("n3", null).reads("n2", null);

    String screen = screen();
    assertTrue(
        screen.matches("(?s)[^\\n]*later answers contradicted a read.*got 149[^\\n]*violation.*"),
        screen);
  }

  @Test
  void a_leader_that_is_seen_again_in_its_term_is_told_once() throws IOException {
    run.writes("n1", 1).leads("n3", 6).suffers("kill", "n3").leads("n3", 6).reads("n2", null);

    String screen = screen();
    assertEquals(1, screen.lines().filter(it -> it.endsWith("leads term 6")).count(), screen);
  }

  @Test
  void a_violation_before_the_first_fault_blames_none() throws IOException {
    run.writes("n1", 1).reads("n2", null).suffers("kill", "n2");

    String screen = screen();
    assertTrue(screen.startsWith("No fault needed: "), screen);
    assertFalse(screen.contains("killed"), screen);
  }

  @Test
  void but_not_on_a_cluster_that_earlier_trials_have_broken() throws IOException {
    run.sees(Course.EarlierFaults::new).writes("n1", 1).reads("n2", null).suffers("kill", "n2");

    String screen = screen();
    assertTrue(screen.startsWith("After the faults of earlier trials"), screen);
  }

  @Test
  void a_node_that_stops_answering_is_shown_with_the_new_errors_of_all_nodes() throws IOException {
    run.logs("n2", "ERROR no metrics on port 9100")
        .writes("n2", 1)
        .suffers("isolate", "n2")
        .logs("n2", "ERROR no metrics on port 9101")
        .logs("n1", "ERROR n2 is away")
        .logs("n2", "ERROR the index went back")
        .logs("n2", "ERROR closing")
        .logs("n2", "ERROR already closed\n\t... 15 more")
        .waitsInVainFor("n2");

    assertEquals(
        """
        n2 was running, but still failed mqctl's status check after 60s. Before that, n2 was cut off.
        12:00:00.300 n2 was cut off
        12:00:00.400 the cut of n2 was healed
        12:00:00.600 n1 | ERROR n2 is away
        12:00:00.700 n2 | ERROR the index went back
        12:00:00.800 n2 | ERROR closing
        12:00:00.900 n2 | ERROR already closed
        12:01:01.000 n2 was running, but had passed no status check for 61 s

        logs: finding.log
        """,
        screen());
  }

  @Test
  void the_repeat_makes_several_tries_but_the_command_for_programs_stays_as_it_was()
      throws IOException {
    Finding.Evidence evidence = run.writes("n1", 1).reads("n2", null).end().finding().evidence();

    assertEquals(
        List.of(
            "repeat: mqctl chaos run --tries 10 -f cluster.yaml",
            "        It has shown once, in one try, and may depend on timing."),
        evidence.repeat());
    assertEquals("mqctl chaos run -f cluster.yaml", evidence.command());
  }

  private static DiskEvents.LastCalls calls(
      long time, String point, String last, Optional<DiskError> error) {
    return new DiskEvents.LastCalls(
        time, "n1", new DiskRecord.Trail(0, point, List.of("open log", last), error));
  }

  @Test
  void a_full_disk_shows_the_write_that_failed_although_another_fault_followed()
      throws IOException {
    run.during(
            "disk-full",
            "n1",
            () ->
                run.sees(time -> calls(time, "", "write log", Optional.of(DiskError.STAYS_FULL)))
                    .writes("n1", 1))
        .during(
            "kill", "n1", () -> run.sees(time -> calls(time, "", "sync hint", Optional.empty())))
        .reads("n1", null);

    String screen = screen();

    assertTrue(screen.contains("write log  <- failed"), screen);
    assertFalse(screen.contains("sync hint"), screen);
  }

  @Test
  void a_kill_at_a_point_is_listed_with_the_power_loss_after_it_and_its_calls_wait_for_verbose()
      throws IOException {
    RunResult result =
        run.sees(time -> new OldFaults.OldFaultDetails(2 * time, FaultDetails.of(""), "write log"))
            .during(
                "kill",
                "n1",
                () -> run.sees(time -> calls(time, "write log", "write log", Optional.empty())))
            .writes("n1", 1)
            .suffers("power-loss", "n1")
            .reads("n1", null)
            .end();

    assertEquals(
        "A read missed an earlier write. Before that, n1 was killed before \"write log\", and then"
            + " n1 lost power.",
        result.reason());
    assertFalse(result.told().toString().contains("open log"), result.told().toString());
    assertTrue(result.toldInFull().contains("  open log"), result.toldInFull().toString());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void each_new_error_between_the_fault_and_the_failure_is_shown_or_counted(int seed)
      throws IOException {
    Random random = new Random(seed);
    run.logs("n3", "ERROR as usual").writes("n1", 1).suffers("kill", "n1");
    List<String> errors = new ArrayList<>();
    int quiet = random.nextInt(3 * seed);
    for (int i = 0; i < 3 * seed; i++) {
      String node = i == quiet ? "n2" : "n3";
      String error = "ERROR cannot load " + (char) ('a' + i) + "-shelf";
      errors.add(node + " | " + error);
      run.logs(node, error).logs("n3", "ERROR as usual");
    }
    run.reads("n2", null).logs("n3", "shutting").logs("n3", "down").logs("n3", "ERROR too late");

    String screen = screen();
    long hidden = errors.stream().filter(it -> !screen.contains(it)).count();
    assertEquals(Math.max(0, errors.size() - 10), hidden, screen);
    assertEquals(hidden > 0, screen.contains("(" + hidden + " more "), screen);
    assertTrue(screen.contains(errors.get(quiet)), "a noisy node hides no other: " + screen);
    assertFalse(screen.contains("as usual") || screen.contains("too late"), screen);
  }
}
