package io.mq.ctl.chaos.judge.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.tests.TapReport;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.Traffic;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A hook of a suite fails, and Node.js cancels the cases that were to follow. */
class CancelledCasesTest {

  private static final String CANCELLED =
      """
      not ok 1 - pays
        failureType: 'cancelledByParent'
        error: 'test did not finish before its parent and was cancelled'
      not ok 2 - ships
        failureType: 'cancelledByParent'
        error: 'test did not finish before its parent and was cancelled'
      """;

  private static List<String> countedFailures(String report) {
    List<String> lines = report.lines().toList();
    List<Outage> outages = List.of(new Outage(List.of("n1"), 10, 20, true, 0));
    CommandRun run =
        new CommandRun(0, lines, TapReport.read(lines), Traffic.UNKNOWN, outages, 1, 30);
    TestResult result =
        TestResult.of(
            run, new TestResult.Leniency(Optional.empty(), _ -> false, true), Baseline.NONE);
    return TestSights.withoutCancelled(result.failures()).stream()
        .map(TestResult.Failure::name)
        .toList();
  }

  @Test
  void only_the_hook_has_failed() {
    assertEquals(
        List.of("shop"),
        countedFailures(CANCELLED + "not ok 3 - shop\n  error: 'connect ECONNREFUSED'\n1..3"));
  }

  @Test
  void a_report_with_nothing_but_cancelled_cases_is_one_failure_and_no_pass() {
    assertEquals(1, countedFailures(CANCELLED + "1..2").size());
  }
}
