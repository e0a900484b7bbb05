package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.tests.TestCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads reports that list each attempt of a case, as those of gotestsum and Gradle do. */
final class Reruns {

  private Reruns() {}

  /**
   * Marks the attempts that a pass has followed. Different cases may share a name, so that name
   * must pass as often as it does without faults.
   */
  static List<TestCase> fold(List<TestCase> cases, Baseline baseline) {
    Map<String, List<TestCase>> byName =
        cases.stream().collect(Collectors.groupingBy(TestCase::name));
    List<TestCase> folded = new ArrayList<>();
    for (TestCase each : cases) {
      if (!each.hasFailed() || !hasPassedInTheEnd(byName.get(each.name()), baseline)) {
        folded.add(each);
      } else {
        folded.add(
            new TestCase(
                each.name(),
                each.status(),
                each.message(),
                each.details(),
                Optional.empty(),
                true));
      }
    }
    // Such a report does not list the attempts in the order in which they ran.
    return folded.equals(cases) ? cases : folded.stream().map(TestCase::atAnyTime).toList();
  }

  private static boolean hasPassedInTheEnd(List<TestCase> attempts, Baseline baseline) {
    Predicate<TestCase> hasPassed = each -> each.status() == TestCase.Status.PASSED;
    return hasPassed.test(attempts.getLast())
        && attempts.stream().filter(hasPassed).count()
            >= baseline.timesPassed(attempts.getLast().name());
  }
}
