package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.verdict.RunVerdict.Facts;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.chaos.verdict.RunVerdict.Summary;
import io.mq.ctl.chaos.workload.TestEnd;
import io.mq.ctl.chaos.workload.TestsWorkload;
import io.mq.ctl.chaos.workload.TestsWorkload.Phase;
import io.mq.shared.check.Violation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Words the verdict on a run in which one of the user's tests or assertions failed. mqctl cannot
 * see which nodes a test has used, so the headline says only which faults came before the failure.
 * A control run without faults tells whether they were needed.
 */
public final class TestVerdict {

  private static final String NO_FAULT = "No fault needed";
  private static final int MAX_NAMED = 3;

  private final HistoryVerdict history;
  private final Facts facts;
  private final Violation worst;
  private final long fromNanos;
  private final long toNanos;
  private final List<FaultSpan> earlier;

  private TestVerdict(HistoryVerdict history, Facts facts, Violation worst) {
    this.history = history;
    this.facts = facts;
    this.worst = worst;
    this.fromNanos = worst.operations().getFirst().callNanos();
    this.toNanos = worst.operations().getLast().endNanos();
    this.earlier =
        FaultSpan.of(history.history().faults(), facts.faults()).stream()
            .filter(fault -> fault.fromNanos() <= toNanos)
            .toList();
  }

  /** Returns empty unless a test or an assertion has failed. */
  public static Optional<TestVerdict> of(HistoryVerdict history, Facts facts) {
    return history
        .worst()
        .filter(_ -> TestsWorkload.wrote(history.history()))
        .filter(_ -> facts.clocks().doubt().isEmpty())
        .map(worst -> new TestVerdict(history, facts, worst));
  }

  /** Returns why a run of tests without a violation proves nothing, by the faults that acted. */
  static Optional<String> unmetFaults(HistoryVerdict history, Facts facts) {
    List<FaultSpan> faults = FaultSpan.of(history.history().faults(), facts.faults());
    boolean hasMet =
        history.history().operations().stream()
            .filter(Phase.DURING::has)
            .anyMatch(
                test ->
                    faults.stream()
                        .anyMatch(fault -> fault.overlaps(test.callNanos(), test.returnNanos())));
    return hasMet || !TestsWorkload.wrote(history.history())
        ? Optional.empty()
        : Optional.of("no test ran while a fault had an effect");
  }

  /** Returns how long a control run must last; empty if no fault came before the failure. */
  public Optional<Long> controlMillis() {
    return Optional.of(Math.min(facts.schedule().durationMillis(), toNanos / 1_000_000 + 1_000))
        .filter(_ -> !earlier.isEmpty());
  }

  /** Returns the verdict without a control run. */
  RunVerdict verdict() {
    return verdict(when(), "");
  }

  /** Returns the verdict, given that on a control run and its folder. */
  public RunVerdict verdict(RunVerdict control, Path folder) {
    if (control.failures().contains(worst.topic())) {
      return verdict(NO_FAULT, "It also fails without faults, in " + folder + ".");
    }
    List<TestEnd> ends =
        control.history().history().operations().stream()
            .filter(test -> Phase.DURING.has(test) || Phase.AFTER.has(test))
            .map(TestEnd::of)
            .filter(end -> end != TestEnd.CANCELLED)
            .distinct()
            .toList();
    boolean hasPassed =
        control.status() != Status.VIOLATION && ends.equals(List.of(TestEnd.PASSED));
    return verdict(
        when(),
        hasPassed
            ? "A run without faults passed."
            : "A run without faults did not pass either; see " + folder + ".");
  }

  private RunVerdict verdict(String cause, String control) {
    String title = cause + ": " + worst.explanation() + ".";
    List<String> evidence = new ArrayList<>(history.evidence());
    facts.breaches().forEach(more -> evidence.add("also " + more.describe()));
    boolean mayBeOutage =
        !cause.equals(NO_FAULT)
            && worst.operations().stream()
                .allMatch(test -> Phase.DURING.has(test) && TestEnd.of(test) == TestEnd.FAILED);
    return new RunVerdict(
        Status.VIOLATION,
        (title + " " + control).strip(),
        new Summary(title, control),
        evidence,
        mayBeOutage
            ? List.of(
                "If the test failed only because it got no answer, let it exit with 75 then, or"
                    + " name its error with --tolerate")
            : List.of(),
        history,
        facts);
  }

  private String when() {
    if (earlier.isEmpty()) {
      // A cluster that was running before may have met faults then.
      return history.history().operations().stream()
              .anyMatch(test -> TestsWorkload.TEST.is(test) && test.callNanos() <= toNanos)
          ? NO_FAULT
          : "Before the first test";
    }
    List<FaultSpan> active =
        earlier.stream().filter(fault -> fault.overlaps(fromNanos, toNanos)).toList();
    if (active.isEmpty()) {
      return "After "
          + (earlier.size() == 1 ? earlier.getFirst().name() : earlier.size() + " faults");
    }
    return "During "
        + (active.size() > MAX_NAMED
            ? active.size() + " faults"
            : active.stream().map(FaultSpan::name).collect(Collectors.joining(" and ")));
  }
}
