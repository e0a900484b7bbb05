package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.support.finding.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges a run in which one of the user's tests or assertions failed. A node that a test has not
 * used may still be the cause, so the headline says only which faults came before the failure. A
 * control run without faults tells whether they were needed.
 */
public final class TestVerdict {

  private TestVerdict() {}

  /** The rule that no test or assertion may fail. */
  static Stream<Failure> failedTest(Facts facts) {
    return facts.isOfTests()
        ? facts.history().worst().stream().map(it -> TestSymptom.of(it, facts))
        : Stream.empty();
  }

  /** The checker knows why the tests ended before the first fault, so its sentence comes early. */
  static Stream<Doubt> endedBeforeFaults(Facts facts) {
    return facts.isOfTests()
            && facts.faults().isEmpty()
            && facts.evidence().all(Cued.FaultMissed.class).isEmpty()
        ? facts.history().undecided().stream().map(Doubt.EndedBeforeFaults::new)
        : Stream.empty();
  }

  /** The rule that a test must have run while a fault acted. */
  static Stream<Doubt> unmetFaults(Facts facts) {
    // A fault at a point may lie between two tests, as in a recovery, and the next one checks it.
    if (!facts.isOfTests()
        || TestsWorkload.runsOnce(facts.history().history())
        || facts.spans().stream().anyMatch(fault -> !fault.point().isEmpty())) {
      return Stream.empty();
    }
    List<FaultSpan> faults = facts.spans();
    boolean hasMet =
        facts.operations().stream()
            .filter(test -> Phase.DURING.has(test) && TestEnd.of(test) != TestEnd.IDLE)
            .anyMatch(test ->
                faults.stream()
                    .anyMatch(fault -> fault.overlaps(test.callNanos(), test.returnNanos())));
    return hasMet ? Stream.empty() : Stream.of(new Doubt.UnmetFaults());
  }

  /**
   * The rule that {@code --back-within} allows for an outage, but not for a wrong answer. That
   * convicts only if {@code --fragile} says which cases to believe.
   */
  static Stream<Doubt> unexplainedFailure(Facts facts) {
    Map<String, String> options = facts.options();
    if (!options.containsKey(TestsWorkload.BACK_WITHIN)
        || options.containsKey(TestsWorkload.FRAGILE)) {
      return Stream.empty();
    }
    boolean areAllCalled = hitOnlyCalledNodes(facts);
    return facts.evidence().all(SeenFailure.class).stream()
        .filter(it -> it.sign().isAnswered())
        .filter(it -> areAllCalled || it.absence() == SeenFailure.Absence.NONE)
        .map(Doubt.UnexplainedFailure::new);
  }

  /** While a node is away that no chain of calls leads to, its work may only be late. */
  private static boolean hitOnlyCalledNodes(Facts facts) {
    Set<String> called =
        facts
            .evidence()
            .last(Course.TestReach.class)
            .flatMap(tests ->
                facts.evidence().last(Course.Talks.class).map(it -> it.calledBy(tests.nodes())))
            .orElse(Set.of());
    return facts.faults().stream().allMatch(it -> called.containsAll(it.victims()));
  }

  /** Returns what a control run adds to the evidence of another. */
  public static Course.Control asEvidence(RunVerdict control, String folder, Facts of) {
    List<TestEnd> ends =
        control.facts().operations().stream()
            .filter(test -> Phase.DURING.has(test) || Phase.AFTER.has(test))
            .map(TestEnd::of)
            .filter(end -> end != TestEnd.CANCELLED)
            .distinct()
            .toList();
    return new Course.Control(
        of.evidence().last(Course.End.class).orElseThrow().time(),
        folder,
        control.failedTests(),
        control.status() != Status.VIOLATION && ends.equals(List.of(TestEnd.PASSED)));
  }

  /** Returns how long a control run must last; empty unless a test has failed after a fault. */
  public static Optional<Long> controlMillis(RunVerdict verdict) {
    Facts facts = verdict.facts();
    if (!facts.isOfTests() || verdict.status() != Status.VIOLATION) {
      return Optional.empty();
    }
    return facts
        .history()
        .worst()
        .map(it -> it.operations().getLast().endNanos())
        .filter(nanos -> !facts.spansUntil(nanos).isEmpty())
        .map(nanos -> Math.min(facts.plan().durationMillis(), nanos / 1_000_000 + 1_000));
  }

  /** Returns true if the tests failed only during faults, in a way that their user may allow. */
  public static boolean mayBeOutage(RunVerdict verdict) {
    return verdict.failure().orElse(null) instanceof Failure.OfTest failure
        && verdict.occasion() != Occasion.Plain.NO_FAULT
        && !verdict.facts().options().containsKey(TestsWorkload.FRAGILE)
        && failure.violation().operations().stream()
            .allMatch(test -> Phase.DURING.has(test) && TestEnd.of(test) == TestEnd.FAILED);
  }
}
