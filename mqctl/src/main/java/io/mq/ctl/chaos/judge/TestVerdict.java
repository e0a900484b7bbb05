package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.chaos.words.Headline;
import io.mq.ctl.chaos.words.Headline.Failure;
import io.mq.ctl.chaos.words.Headline.Occasion;
import io.mq.ctl.chaos.words.Headline.Remark;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Judges a run in which one of the user's tests or assertions failed. A node that a test has not
 * used may still be the cause, so the headline says only which faults came before the failure. A
 * control run without faults tells whether they were needed.
 */
public final class TestVerdict {

  private final HistoryVerdict history;
  private final Facts facts;
  private final Violation worst;
  private final long fromNanos;
  private final long toNanos;
  private final List<FaultSpan> earlier;

  private TestVerdict(Facts facts, Violation worst) {
    this.history = facts.history();
    this.facts = facts;
    this.worst = worst;
    this.fromNanos = worst.operations().getFirst().callNanos();
    this.toNanos = worst.operations().getLast().endNanos();
    this.earlier = facts.spansUntil(toNanos);
  }

  private static Optional<TestVerdict> of(Facts facts) {
    return facts
        .history()
        .worst()
        .filter(_ -> facts.isOfTests())
        .map(worst -> new TestVerdict(facts, worst));
  }

  /** The rule that no test or assertion may fail. */
  static Optional<Answer> failedTest(Facts facts) {
    return of(facts).map(TestVerdict::answer);
  }

  /** The checker knows why the tests ended before the first fault, so its sentence comes early. */
  static Optional<Answer> endedBeforeFaults(Facts facts) {
    return HistoryRule.undecided(facts)
        .filter(_ -> facts.isOfTests() && facts.faults().isEmpty())
        .filter(_ -> facts.evidence().all(Cued.FaultMissed.class).isEmpty());
  }

  /** The rule that a test must have run while a fault acted. */
  static Optional<Answer> unmetFaults(Facts facts) {
    // A fault at a point may lie between two tests, as in a recovery, and the next one checks it.
    if (!facts.isOfTests()
        || TestsWorkload.runsOnce(facts.history().history())
        || facts.spans().stream().anyMatch(fault -> !fault.point().isEmpty())) {
      return Optional.empty();
    }
    List<FaultSpan> faults = facts.spans();
    boolean hasMet =
        facts.history().history().operations().stream()
            .filter(test -> Phase.DURING.has(test) && TestEnd.of(test) != TestEnd.IDLE)
            .anyMatch(
                test ->
                    faults.stream()
                        .anyMatch(fault -> fault.overlaps(test.callNanos(), test.returnNanos())));
    return hasMet
        ? Optional.empty()
        : Optional.of(Answer.doubt("no test ran while a fault had an effect"));
  }

  /**
   * The rule that {@code --back-within} allows for an outage, but not for a wrong answer. That
   * convicts only if {@code --fragile} says which cases to believe.
   */
  static Optional<Answer> unexplainedFailure(Facts facts) {
    Map<String, String> options = facts.history().history().header().options();
    if (!options.containsKey(TestsWorkload.BACK_WITHIN)
        || options.containsKey(TestsWorkload.FRAGILE)) {
      return Optional.empty();
    }
    boolean areAllCalled = hitOnlyCalledNodes(facts);
    return facts.evidence().all(SeenFailure.class).stream()
        .filter(it -> it.sign().isAnswered())
        .filter(it -> areAllCalled || it.absence() == SeenFailure.Absence.NONE)
        .findFirst()
        .map(it -> Answer.doubt(it.question()));
  }

  /** While a node is away that no chain of calls leads to, its work may only be late. */
  private static boolean hitOnlyCalledNodes(Facts facts) {
    Set<String> called =
        facts
            .evidence()
            .last(Course.TestReach.class)
            .flatMap(
                tests ->
                    facts.evidence().last(Course.Talks.class).map(it -> it.calledBy(tests.nodes())))
            .orElse(Set.of());
    return facts.faults().stream().allMatch(it -> called.containsAll(it.victims()));
  }

  /** Returns how long a control run must last; empty unless a test has failed after a fault. */
  public static Optional<Long> controlMillis(RunVerdict verdict) {
    long plannedMillis = verdict.facts().plan().durationMillis();
    return of(verdict.facts())
        .filter(failure -> verdict.status() == Status.VIOLATION && !failure.earlier.isEmpty())
        .map(failure -> Math.min(plannedMillis, failure.toNanos / 1_000_000 + 1_000));
  }

  /** Returns what a control run adds to the evidence of another. */
  public static Course.Control asEvidence(RunVerdict control, Facts of) {
    List<TestEnd> ends =
        control.history().history().operations().stream()
            .filter(test -> Phase.DURING.has(test) || Phase.AFTER.has(test))
            .map(TestEnd::of)
            .filter(end -> end != TestEnd.CANCELLED)
            .distinct()
            .toList();
    return new Course.Control(
        of.evidence().last(Course.End.class).orElseThrow().time(),
        control.facts().folder().path().toString(),
        control.failures(),
        control.status() != Status.VIOLATION && ends.equals(List.of(TestEnd.PASSED)));
  }

  private Answer answer() {
    Optional<Course.Control> control = facts.evidence().last(Course.Control.class);
    boolean failsAnyway = control.filter(it -> it.failures().contains(worst.topic())).isPresent();
    Occasion occasion = failsAnyway ? Occasion.Plain.NO_FAULT : occasion();
    TestSymptom failed = TestSymptom.of(worst, facts);
    List<Remark> remarks = new ArrayList<>();
    control.ifPresent(
        it ->
            remarks.add(
                it.hasPassed()
                    ? Remark.Plain.CONTROL_PASSED
                    : new Remark.ControlFailed(it.folder(), failsAnyway)));
    if (failed.failure() instanceof Failure.Broken) {
      TestSymptom.quote(worst.operations().getLast(), facts)
          .map(Remark.TestSaid::new)
          .ifPresent(remarks::add);
    }
    boolean mayBeOutage =
        occasion != Occasion.Plain.NO_FAULT
            && !history.history().header().options().containsKey(TestsWorkload.FRAGILE)
            && worst.operations().stream()
                .allMatch(test -> Phase.DURING.has(test) && TestEnd.of(test) == TestEnd.FAILED);
    Sentence advice =
        Sentence.of(
            "If the system may answer like that during faults, let the test exit with 75 then, or"
                + " name the error with --tolerate");
    Headline headline = new Headline(occasion, failed.failure(), remarks);
    return Answer.violation(
            new Answer.Accusation(headline, failed.symptom()), history.evidence(), List.of())
        .hinting(List.of(), mayBeOutage ? List.of(advice) : List.of());
  }

  private Occasion occasion() {
    // A cluster that was running before may have met faults then.
    if (earlier.isEmpty()
        && history.history().operations().stream()
            .noneMatch(test -> TestsWorkload.TEST.is(test) && test.callNanos() <= toNanos)) {
      return Occasion.Plain.BEFORE_FIRST_TEST;
    }
    List<FaultSpan> active =
        earlier.stream().filter(fault -> fault.overlaps(fromNanos, toNanos)).toList();
    return active.isEmpty() || active.equals(earlier) || Occasions.isAimedSequence(earlier)
        ? Occasions.until(facts, toNanos)
        : new Occasion.During(active);
  }
}
