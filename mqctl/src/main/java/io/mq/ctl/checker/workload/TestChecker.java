package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.checker.workload.TestsWorkload.State;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges the runs of a user's tests and their assertions, by the table in {@code
 * docs/testing/tests.md}.
 *
 * <p>A test that got no answer while faults came and went may show a bug, or only that a killed
 * node does not answer. Only the user knows which, so such a run is undecided until they have said
 * it.
 */
final class TestChecker {

  private static final Violation.Kind TEST_FAILED =
      new Violation.Kind("TEST_FAILED", "a test failed");
  private static final Violation.Kind ASSERTION_FAILED =
      new Violation.Kind("ASSERTION_FAILED", "an assertion failed");

  private static final int MAX_NAMED = 5;

  /** Why the run cannot be OK, and the test that shows it, if one does. */
  private record Doubt(Sentence reason, Optional<Operation> test) {}

  private final History history;
  private final Findings findings;
  private final List<Operation> tests;
  private final Optional<BigDecimal> availability;
  private final Optional<String> backWithin;
  private final List<Violation> violations = new ArrayList<>();
  private final List<Doubt> doubts = new ArrayList<>();

  TestChecker(History history, Findings findings) {
    this.history = history;
    this.findings = findings;
    this.tests = history.operations().stream().filter(TestsWorkload.TEST::is).toList();
    this.availability =
        Optional.ofNullable(history.header().options().get(Availability.OPTION))
            .flatMap(Availability::parse);
    this.backWithin =
        Optional.ofNullable(history.header().options().get(TestsWorkload.BACK_WITHIN));
  }

  void check() {
    history.operations().stream().filter(State.FAILED::has).forEach(this::failedAssertion);
    last(Phase.BEFORE).ifPresent(this::checkBefore);
    List<Operation> during =
        tests.stream()
            .filter(test -> Phase.DURING.has(test) && TestEnd.of(test) != TestEnd.IDLE)
            .toList();
    during.stream()
        .sorted(Comparator.comparingLong(Operation::returnIndex))
        .forEach(backWithin.isPresent() ? this::checkOutage : this::checkDuring);
    availability.ifPresent(share -> requireShare(during, share));
    last(Phase.AFTER).ifPresent(this::checkAfter);
    history.operations().stream()
        .filter(TestsWorkload.DOUBT::is)
        .forEach(doubt -> doubt(doubt.topic()));
    if (backWithin.isEmpty() && !TestsWorkload.runsOnce(history)) {
      requireCoverage(during);
    }
    report();
  }

  /** Before and after the faults, a command is repeated while the system is unavailable. */
  private Optional<Operation> last(Phase phase) {
    return tests.stream().filter(phase::has).reduce((_, later) -> later);
  }

  private void failedAssertion(Operation assertion) {
    List<Operation> evidence = new ArrayList<>(List.of(assertion));
    String writer = TestsWorkload.field(assertion, "test");
    tests.stream().filter(test -> Long.toString(test.op()).equals(writer)).forEach(evidence::add);
    Sentence source =
        evidence.size() > 1
            ? Sentence.data(evidence.getLast().topic())
            : Sentence.node(assertion.process());
    violations.add(
        new Violation(
            ASSERTION_FAILED,
            assertion.topic(),
            Sentence.of(
                "the assertion %s failed in %s", TestsWorkload.assertion(assertion), source),
            evidence));
  }

  /** A command that has never passed may be broken itself, so the system is not accused. */
  private void checkBefore(Operation test) {
    TestEnd end = TestEnd.of(test);
    if (end == TestEnd.UNSTARTABLE || end == TestEnd.IDLE) {
      doubt(test, "");
    } else if (end != TestEnd.PASSED) {
      doubt(
          test,
          " without any fault, so none was injected"
              + (end == TestEnd.HUNG ? "; raise --test-timeout if it needs longer" : ""));
    }
  }

  private void checkDuring(Operation test) {
    switch (TestEnd.of(test)) {
      case PASSED, CANCELLED, TOLERATED, SKIPPED, IDLE -> {}
      case UNCLEAR, UNCONFIRMED ->
          doubt(
              test,
              activeFaults(test)
                  .plus(
                      "; if that is why, let it exit with 75, or name its error with --tolerate"));
      case FAILED, LOST -> violation(test, "");
      case UNSTARTABLE -> doubt(test, "");
      case UNREACHABLE, REJECTED, HUNG -> {
        if (!history.hasFaultBeforeEnd(test)) {
          doubt(test, " without any fault");
        } else if (availability.isEmpty() && doubts.isEmpty()) {
          doubt(
              test,
              activeFaults(test)
                  .plus(
                      "; use --availability 0 if faults may cause that, or"
                          + " --availability total if they must not"));
        }
      }
    }
  }

  /** Until the system is back, a test may fail in any way, but it must end. */
  private void checkOutage(Operation test) {
    if (TestEnd.of(test) == TestEnd.UNSTARTABLE) {
      doubt(test, "");
    } else if (TestEnd.of(test) == TestEnd.HUNG || isTrustedFailure(test)) {
      violation(test, "");
    }
  }

  /** The runner has recorded the failures of fragile cases as unclear. */
  private boolean isTrustedFailure(Operation test) {
    return TestEnd.of(test) == TestEnd.FAILED
        && history.header().options().containsKey(TestsWorkload.FRAGILE);
  }

  private boolean isMissed(Operation test) {
    TestEnd end = TestEnd.of(test);
    return end.isUnavailable() || (backWithin.isPresent() && end == TestEnd.FAILED);
  }

  private Sentence activeFaults(Operation test) {
    List<Sentence> faults =
        history.faultsDuring(test).stream()
            .map(fault ->
                Sentence.of(
                    "%s of %s",
                    fault.action(),
                    Sentence.nodes(" ", List.of(String.valueOf(fault.node()).split(" ")))))
            .toList();
    if (faults.isEmpty()) {
      return Sentence.of(" after a fault");
    }
    int named = Math.min(MAX_NAMED, faults.size());
    Sentence first = Sentence.of(" during %s", Sentence.join(", ", faults.subList(0, named)));
    return named == faults.size() ? first : first.plus(" and %d more", faults.size() - named);
  }

  private void checkAfter(Operation test) {
    boolean wasRepeated =
        !isTrustedFailure(test)
            && !TestsWorkload.runsOnce(history)
            && !List.of(TestEnd.HUNG, TestEnd.CANCELLED, TestEnd.UNSTARTABLE)
                .contains(TestEnd.of(test));
    String when =
        backWithin.filter(_ -> wasRepeated).map(limit -> " for " + limit).orElse("")
            + " after all faults were cleared";
    if (backWithin.isPresent()
        && List.of(TestEnd.TOLERATED, TestEnd.SKIPPED).contains(TestEnd.of(test))) {
      violation(test, when);
      return;
    }
    switch (TestEnd.of(test)) {
      case PASSED -> {}
      case FAILED, UNREACHABLE, UNCLEAR, UNCONFIRMED, REJECTED -> violation(test, when);
      case IDLE -> doubt(test, "");
      case LOST -> violation(test, ", and its work stayed undone" + when);
      case UNSTARTABLE, CANCELLED, TOLERATED, SKIPPED -> doubt(test, when);
      case HUNG -> {
        // Only an earlier run of the same command shows that the limit is long enough.
        if (passed(tests).anyMatch(earlier -> earlier.topic().equals(test.topic()))
            || availability.filter(share -> share.compareTo(BigDecimal.ONE) == 0).isPresent()) {
          violation(test, when);
        } else {
          doubt(test, when + "; raise --test-timeout if it needs longer");
        }
      }
    }
  }

  private void requireShare(List<Operation> during, BigDecimal share) {
    List<Operation> missed = during.stream().filter(this::isMissed).toList();
    long passed = passed(during).count();
    long all = passed + missed.size();
    if (BigDecimal.valueOf(passed).compareTo(share.multiply(BigDecimal.valueOf(all))) < 0
        && violations.isEmpty()) {
      violation(
          missed.getFirst(),
          "; %d of %d tests passed, but %s%% must"
              .formatted(
                  passed, all, share.movePointRight(2).stripTrailingZeros().toPlainString()));
    }
  }

  private void requireCoverage(List<Operation> during) {
    Set<String> passing = passed(tests).map(Operation::topic).collect(Collectors.toSet());
    during.stream()
        .filter(test -> TestEnd.of(test).isUnavailable() && !passing.contains(test.topic()))
        .findFirst()
        .ifPresent(test -> doubt(test, " and never passed"));
    long passed = passed(during).count();
    int minimum = findings.settings().minimumAcknowledged();
    if (passed == 0) {
      doubt("no test ran to its end and passed while faults came and went; raise --duration");
    } else if (passed < minimum) {
      doubt("only %d tests passed; at least %d are needed".formatted(passed, minimum));
    } else if (history.faults().isEmpty()) {
      doubt("%d of %d tests passed, but no fault was injected".formatted(passed, during.size()));
    } else if (!meetsFault(during)) {
      doubt("no test ran while a fault was active");
    }
  }

  private boolean meetsFault(List<Operation> during) {
    Map<Long, List<FaultEvent>> faults =
        history.faults().stream().collect(Collectors.groupingBy(FaultEvent::op));
    return faults.values().stream()
        .anyMatch(ends ->
            during.stream()
                .anyMatch(test ->
                    ends.getFirst().timeNanos() <= test.returnNanos()
                        && ends.getLast().timeNanos() >= test.callNanos()));
  }

  private static Stream<Operation> passed(List<Operation> tests) {
    return tests.stream().filter(test -> TestEnd.of(test) == TestEnd.PASSED);
  }

  private void violation(Operation test, String more) {
    if (violations.stream().noneMatch(known -> known.topic().equals(test.topic()))) {
      violations.add(
          new Violation(
              TEST_FAILED, test.topic(), Sentence.data(says(test) + more), List.of(test)));
    }
  }

  private void doubt(Operation test, String more) {
    doubt(test, Sentence.data(more));
  }

  private void doubt(Operation test, Sentence more) {
    doubts.add(new Doubt(Sentence.of("%s%s", says(test), more), Optional.of(test)));
  }

  private void doubt(String reason) {
    doubts.add(new Doubt(Sentence.data(reason), Optional.empty()));
  }

  private static String says(Operation test) {
    return "the test \"" + test.topic() + "\" " + TestEnd.describe(test);
  }

  private void report() {
    findings.keepOrder();
    violations.forEach(findings::violation);
    doubts.stream().limit(1).forEach(doubt -> findings.undecided(doubt.reason()));
    Optional<Operation> deciding =
        violations.isEmpty()
            ? doubts.stream().findFirst().flatMap(Doubt::test)
            : violations.getFirst().operations().stream()
                .filter(TestsWorkload.TEST::is)
                .findFirst();
    findings.detail(TestsWorkload.OUTPUT, deciding.map(TestEnd::output).orElse(List.of()));
    Map<String, Long> counts = new LinkedHashMap<>(Map.of(TestEnd.PASSED.word(), 0L));
    tests.forEach(test -> counts.merge(TestEnd.of(test).word(), 1L, Long::sum));
    findings.detail(TestsWorkload.COUNTS, counts);
    Set<String> held = topics(State.HELD);
    findings.detail("assertions_held", (long) held.size());
    List<String> untested = untested();
    findings.detail(TestsWorkload.NOT_TESTED, untested);
    findings.proven(
        "%d of %d tests passed".formatted(passed(tests).count(), tests.size())
            + (held.isEmpty() ? "" : "; assertions that held: " + held.size())
            + (untested.isEmpty() ? "" : "; not tested: " + Excerpt.some(untested, MAX_NAMED)));
  }

  private Set<String> topics(State state) {
    return history.operations().stream()
        .filter(state::has)
        .map(Operation::topic)
        .collect(Collectors.toSet());
  }

  private List<String> untested() {
    Set<String> decided = new HashSet<>(topics(State.HELD));
    decided.addAll(topics(State.FAILED));
    return Stream.concat(
            history.operations().stream()
                .filter(each -> State.OPEN.has(each) && decided.add(each.topic()))
                .map(TestsWorkload::assertion),
            history.operations().stream().filter(TestsWorkload.SKIP::is).map(Operation::topic))
        .toList();
  }
}
