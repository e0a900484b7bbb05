package io.mq.ctl.checker.workload;

import static io.mq.ctl.checker.workload.TestEnd.FAILED;
import static io.mq.ctl.checker.workload.TestEnd.HUNG;
import static io.mq.ctl.checker.workload.TestEnd.PASSED;
import static io.mq.ctl.checker.workload.TestEnd.TOLERATED;
import static io.mq.ctl.checker.workload.TestEnd.UNREACHABLE;
import static io.mq.ctl.checker.workload.TestEnd.UNSTARTABLE;
import static io.mq.ctl.checker.workload.TestsWorkload.Phase.AFTER;
import static io.mq.ctl.checker.workload.TestsWorkload.Phase.BEFORE;
import static io.mq.ctl.checker.workload.TestsWorkload.Phase.DURING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table for chaos runs in docs/testing/tests.md. */
class TestCheckerTest {

  /** Writes the history of a run of tests. */
  private static final class Run {

    private final HistoryBuilder builder;
    private final HistoryRecorder recorder;
    private long now;

    Run(Map<String, String> options) {
      builder = new HistoryBuilder(History.Header.of(TestsWorkload.NAME, 1).with(options));
      recorder = new HistoryRecorder(builder);
    }

    Run test(String name, Phase phase, TestEnd end) {
      long op = recorder.invoke(now++, "c1", "test", name, phase.word());
      if (end == PASSED) {
        recorder.ok(now++, op, null, null, 0);
      } else {
        recorder.fail(now++, op, null, 0, end.error("why", List.of("output")));
      }
      return this;
    }

    Run kill(TestEnd... meanwhile) {
      long op = recorder.beginFault(now++, "kill", "killed", "n1");
      Stream.of(meanwhile).forEach(end -> test("t", DURING, end));
      recorder.endFault(now++, op, "kill", "ended", "n1");
      return this;
    }

    String verdict() {
      return Workloads.check(builder.build(), CheckSettings.DEFAULT.withMinimum(1))
          .verdict()
          .name();
    }
  }

  /** Returns the verdicts on runs in which one test of a phase fails in each way. */
  private static String column(Phase phase, Map<String, String> options) {
    return Stream.of(FAILED, TOLERATED, UNREACHABLE, HUNG, UNSTARTABLE)
        .map(end ->
            new Run(options)
                .test("t", BEFORE, phase == BEFORE ? end : PASSED)
                .kill(PASSED, phase == DURING ? end : PASSED)
                .test("t", AFTER, phase == AFTER ? end : PASSED)
                .verdict())
        .collect(Collectors.joining(" "));
  }

  @Test
  void what_a_failure_means_depends_on_when_it_happens() {
    assertEquals("UNDECIDED UNDECIDED UNDECIDED UNDECIDED UNDECIDED", column(BEFORE, Map.of()));
    assertEquals("VIOLATION OK UNDECIDED UNDECIDED UNDECIDED", column(DURING, Map.of()));
    assertEquals("VIOLATION UNDECIDED VIOLATION VIOLATION UNDECIDED", column(AFTER, Map.of()));
  }

  @Test
  void the_user_says_whether_faults_may_keep_tests_from_passing() {
    assertEquals("VIOLATION OK OK OK UNDECIDED", column(DURING, Map.of("availability", "0.5")));
    assertEquals(
        "VIOLATION VIOLATION VIOLATION VIOLATION UNDECIDED",
        column(DURING, Map.of("availability", "total")));
  }

  @Test
  void a_test_without_an_answer_names_the_active_fault() {
    History history = new Run(Map.of()).kill(HUNG).builder.build();

    String reason = Workloads.check(history, CheckSettings.DEFAULT).verdict().reason();

    assertEquals("the test \"t\" did not end (why) during kill of n1", reason.split(";", -1)[0]);
  }

  @Test
  void no_fault_excuses_what_happened_before_it() {
    Run run = new Run(Map.of("availability", "0")).test("t", DURING, HUNG).kill(PASSED);

    assertEquals("UNDECIDED", run.verdict());
  }

  @Test
  void a_kill_excuses_a_test_that_ends_before_the_kill_is_recorded() {
    Run run = new Run(Map.of("availability", "0")).test("t", BEFORE, PASSED);
    long began = run.now++;
    run.test("t", DURING, UNREACHABLE);
    long kill = run.recorder.beginFault(began, "kill", "killed", "n1");
    run.test("t", DURING, PASSED).recorder.endFault(run.now++, kill, "kill", "ended", "n1");

    assertEquals("OK", run.test("t", AFTER, PASSED).verdict());
  }

  @Test
  void a_last_command_that_hangs_may_only_need_more_time() {
    assertEquals("UNDECIDED", new Run(Map.of()).kill(PASSED).test("other", AFTER, HUNG).verdict());
  }

  @Test
  void a_run_is_ok_only_if_tests_passed_and_met_a_fault() {
    assertEquals("OK", new Run(Map.of()).kill(PASSED).verdict());
    assertEquals("UNDECIDED", new Run(Map.of()).test("t", DURING, PASSED).verdict());
    assertEquals("UNDECIDED", new Run(Map.of()).test("t", DURING, PASSED).kill().verdict());
    assertEquals(
        "UNDECIDED", new Run(Map.of()).test("t", BEFORE, PASSED).kill(TOLERATED).verdict());
    assertEquals(
        "UNDECIDED", new Run(Map.of()).kill(PASSED).test("u", DURING, TOLERATED).verdict());
  }
}
