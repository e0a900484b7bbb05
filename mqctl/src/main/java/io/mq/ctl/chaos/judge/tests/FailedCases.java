package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.checker.workload.TestEnd;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps all failed cases of the two runs of each command that can decide a verdict: the first that
 * got a wrong answer, and the latest that failed at all. A verdict quotes only one case, but an
 * accepted finding must not hide the others. Bounded.
 */
final class FailedCases {

  private static final int MAX_CASES = 1_000;

  private final Map<String, List<Map.Entry<String, String>>> first = new TreeMap<>();
  private final Map<String, List<Map.Entry<String, String>>> latest = new TreeMap<>();

  void add(String command, CommandRun run, TestEnd end) {
    if (end == TestEnd.PASSED) {
      return;
    }
    List<Map.Entry<String, String>> cases =
        (run.cases().isEmpty() ? PlainReport.failures(run.output()) : run.cases())
            .stream()
                .filter(it -> it.hasFailed() && !it.passedLater())
                .limit(MAX_CASES)
                .map(it -> Map.entry(it.name(), TestResult.quote(it, run).key()))
                .toList();
    latest.put(command, cases);
    if (end == TestEnd.FAILED) {
      first.putIfAbsent(command, cases);
    }
  }

  void report(long nanos, List<Observation> log) {
    for (boolean isLatest : List.of(false, true)) {
      for (var run : (isLatest ? latest : first).entrySet()) {
        for (Map.Entry<String, String> each : run.getValue()) {
          log.add(
              new Course.CaseQuote(nanos, run.getKey(), isLatest, each.getKey(), each.getValue()));
        }
      }
    }
  }
}
