package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.checker.workload.TestsWorkload;
import java.util.List;
import java.util.Optional;

/**
 * What had been done to the system when a violation showed. A fault that came before a violation
 * need not have caused it, so only {@link Needed} names a cause.
 */
public sealed interface Occasion {

  /** An occasion that has no details. */
  enum Plain implements Occasion {
    NO_FAULT,
    /** No fault of this trial had begun, but earlier trials had injected some into its cluster. */
    EARLIER_TRIALS,
    BEFORE_FIRST_TEST,
    /** No fault had begun, but a later one may have kept a late value from arriving. */
    UNKNOWN
  }

  /** All faults that had begun, in their order. */
  record Preceded(List<FaultSpan> faults) implements Occasion {}

  /** A run without these faults has passed. */
  record Needed(List<FaultSpan> faults) implements Occasion {}

  /** Several faults had begun, the last of them as a step of this storm. */
  record Storm(Situation situation, boolean hasEnded) implements Occasion {}

  /** Returns what had been done to the system until some time. */
  static Occasion until(Facts facts, long nanos) {
    List<FaultSpan> earlier = facts.spansUntil(nanos);
    if (earlier.isEmpty()) {
      return facts.evidence().last(Course.EarlierFaults.class).isPresent()
          ? Plain.EARLIER_TRIALS
          : Plain.NO_FAULT;
    }
    // Storms never overlap, so the last one that has begun is the first that has not ended.
    long step = earlier.getLast().fromNanos();
    long begun =
        facts.evidence().all(Cued.FaultBegun.class).stream()
            .filter(it -> StormFault.KIND.name().equals(it.name()) && it.time() <= step)
            .count();
    Optional<Cued.Stormed> storm =
        facts.evidence().all(Cued.Stormed.class).stream()
            .limit(begun)
            .filter(it -> it.time() >= step)
            .findFirst();
    return storm.isPresent() && FaultSpan.series(earlier).size() > 1
        ? new Storm(storm.get().situation(), storm.get().time() < nanos)
        : new Preceded(earlier);
  }

  /** Returns what the run, and its control run if it has one, show about a failure. */
  static Occasion of(Facts facts, Failure failure) {
    long nanos = facts.provenNanos(failure);
    Occasion found = until(facts, nanos);
    if (failure instanceof Failure.WrongAnswer it && Scene.isLoss(it.violation())) {
      return found == Plain.NO_FAULT && !facts.spans().isEmpty() ? Plain.UNKNOWN : found;
    }
    if (!(failure instanceof Failure.OfTest test)) {
      return found;
    }
    Optional<Course.Control> control = facts.evidence().last(Course.Control.class);
    if (control.filter(it -> it.failures().contains(test.violation().topic())).isPresent()) {
      return Plain.NO_FAULT;
    }
    // A cluster that was running before may have met faults then.
    if (found instanceof Plain
        && facts.operations().stream()
            .noneMatch(it -> TestsWorkload.TEST.is(it) && it.callNanos() <= nanos)) {
      return Plain.BEFORE_FIRST_TEST;
    }
    // The control run lacks all faults, so it cannot tell which of several was needed.
    return found instanceof Preceded(List<FaultSpan> faults)
            && FaultSpan.series(faults).size() == 1
            && control.filter(Course.Control::hasPassed).isPresent()
        ? new Needed(faults)
        : found;
  }
}
