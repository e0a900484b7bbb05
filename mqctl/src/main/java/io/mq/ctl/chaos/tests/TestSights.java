package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.evidence.Course;
import io.mq.ctl.chaos.evidence.EvidenceLog;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.os.sidecar.Contact;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What the runs of the tests have shown besides their results. Bounded and thread-safe. */
final class TestSights {

  private static final int MAX_CASES = 200;
  private static final int MAX_FAILURES = 50;

  /** What Testcontainers prints in its common languages, when it works and when it does not. */
  private static final Pattern OWN_CONTAINERS = Pattern.compile("(?i)testcontainers|\\bryuk\\b");

  private final Map<String, Integer> failedCases = new TreeMap<>();

  /** By the case and the stable part of the quote. */
  private final Map<List<String>, Course.TestFailure> failures = new LinkedHashMap<>();

  private final SortedSet<String> contacted = new TreeSet<>();
  private final SortedSet<String> skipped = new TreeSet<>();
  private boolean startsContainers;

  /** Takes any run of a command that has ended by itself. */
  synchronized void ran(TestResult.Ended run) {
    run.traffic().contacts().stream()
        .filter(Contact::isAccepted)
        .map(Contact::node)
        .forEach(contacted::add);
    run.cases().stream()
        .filter(each -> each.status() == TestCase.Status.SKIPPED && skipped.size() < MAX_CASES)
        .forEach(each -> skipped.add(each.name()));
    startsContainers =
        startsContainers || run.output().stream().anyMatch(OWN_CONTAINERS.asPredicate());
  }

  /**
   * Takes a run since the faults began.
   *
   * @param isPartial whether the suite has stopped early, and so says nothing of its other cases
   */
  synchronized void judged(TestResult result, boolean isPartial) {
    Set<String> names = new HashSet<>();
    for (TestResult.Failure failure : result.failures()) {
      String name = isPartial || failedCases.size() >= MAX_CASES ? "" : failure.name();
      if (names.add(name)) {
        failedCases.merge(name, 1, Integer::sum);
      }
      List<String> key = List.of(name, StableText.of(failure.quote()));
      if (!failure.quote().isEmpty()
          && (failures.size() < MAX_FAILURES || failures.containsKey(key))) {
        failures.merge(
            key,
            new Course.TestFailure(0, name, failure.quote(), failure.wasAnswered(), 1),
            (old, again) ->
                new Course.TestFailure(
                    0,
                    name,
                    old.quote(),
                    old.wasAnswered() && again.wasAnswered(),
                    old.runs() + 1));
      }
    }
  }

  synchronized Map<String, Integer> failedCases() {
    return new TreeMap<>(failedCases);
  }

  synchronized List<Course.TestFailure> failures() {
    return List.copyOf(failures.values());
  }

  synchronized void report(long nanos, EvidenceLog log) {
    failedCases.forEach((name, runs) -> log.add(new Course.FailedCase(nanos, name, runs)));
    failures().forEach(log::add);
    log.add(
        new Course.TestReach(
            nanos, List.copyOf(contacted), List.copyOf(skipped), startsContainers));
  }
}
