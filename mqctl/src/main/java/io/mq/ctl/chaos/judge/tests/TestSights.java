package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.events.SeenFailure.Absence;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.judge.tests.TestResult.Failure;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.os.sidecar.Contact;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What the runs of the tests have shown besides their results. Bounded. */
final class TestSights {

  private static final int MAX_CASES = 200;
  private static final int MAX_FAILURES = 100;

  /** What Testcontainers prints in its common languages, when it works and when it does not. */
  private static final Pattern OWN_CONTAINERS = Pattern.compile("(?i)testcontainers|\\bryuk\\b");

  private final Map<String, Integer> failedCases = new TreeMap<>();

  /** By their sign, absence and shape. Those in one list differ in their small numbers. */
  private final Map<List<Object>, List<SeenFailure>> failures = new LinkedHashMap<>();

  private final SortedSet<String> contacted = new TreeSet<>();
  private final SortedSet<String> skipped = new TreeSet<>();
  private boolean startsContainers;

  /** Whether an answer later changed by itself, so the first may only reflect the outage. */
  boolean hasLateWork;

  /** Takes any run of a command that has ended by itself. */
  void ran(CommandRun run) {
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
   * Takes the failures of a run.
   *
   * @param isPartial whether the suite has stopped early, and so says nothing of its other cases
   */
  void judged(List<Failure> all, boolean isPartial) {
    withoutCancelled(all).forEach(this::add);
    all.stream()
        .filter(it -> !it.sign().isExcuse())
        .map(it -> isPartial || failedCases.size() >= MAX_CASES ? "" : it.name())
        .distinct()
        .forEach(name -> failedCases.merge(name, 1, Integer::sum));
  }

  /**
   * A case that was cancelled has not failed by itself. If the report names no other, the command
   * has failed once. A failure that can become a finding keeps its name, which the repeats need.
   */
  static List<Failure> withoutCancelled(List<Failure> all) {
    List<Failure> kept = new ArrayList<>(all.stream().filter(it -> !it.wasCancelled()).toList());
    if (kept.stream().allMatch(it -> it.sign() == SeenFailure.Sign.TOLERATED)) {
      for (Failure it : all.stream().filter(Failure::wasCancelled).limit(1).toList()) {
        String name = it.sign().isExcuse() ? "" : it.name();
        kept.add(new Failure(name, it.quote(), it.sign(), it.absence(), it.mayBeEarly(), true));
      }
    }
    return kept;
  }

  private void add(Failure failure) {
    List<String> cases = failure.name().isEmpty() ? List.of() : List.of(failure.name());
    SeenFailure seen =
        new SeenFailure(
            0,
            cases,
            failure.quote().message(),
            failure.sign(),
            failure.absence(),
            1,
            failure.quote().otherKey());
    List<Object> key =
        List.of(
            seen.sign(),
            seen.absence(),
            seen.shape(),
            StableText.of(seen.key().substring(seen.quote().length())));
    if (failures.size() >= MAX_FAILURES && !failures.containsKey(key)) {
      seen = new SeenFailure(0, cases, "", seen.sign(), Absence.NONE, 1);
      key = List.of(seen.sign());
    }
    List<SeenFailure> variants = failures.computeIfAbsent(key, _ -> new ArrayList<>());
    List<List<String>> numbers = variants.stream().map(SeenFailure::numbers).toList();
    int same =
        variants.stream()
            .map(it -> List.of(it.numbers(), it.exact()))
            .toList()
            .indexOf(List.of(seen.numbers(), seen.exact()));
    int index = same < 0 ? numbers.indexOf(seen.numbers()) : same;
    // Large values have an allowance of their own, since they may be ids.
    long known =
        index < 0
            ? numbers.stream().distinct().count()
            : Collections.frequency(numbers, seen.numbers());
    if (same < 0 && known < SeenFailure.MAX_VARIANTS) {
      variants.add(seen);
    } else {
      int into = index < 0 ? variants.size() - 1 : index;
      variants.set(into, variants.get(into).plus(seen));
    }
  }

  void report(long nanos, List<Observation> log) {
    failedCases.forEach((name, runs) -> log.add(new Course.FailedCase(nanos, name, runs)));
    for (SeenFailure it : failures.values().stream().flatMap(List::stream).toList()) {
      Absence absence = hasLateWork ? Absence.LATE_WORK : it.absence();
      log.add(
          new SeenFailure(
              nanos, it.cases(), it.quote(), it.sign(), absence, it.count(), it.identity()));
    }
    log.add(
        new Course.TestReach(
            nanos, List.copyOf(contacted), List.copyOf(skipped), startsContainers));
  }
}
