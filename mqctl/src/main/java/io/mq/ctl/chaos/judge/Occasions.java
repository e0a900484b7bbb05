package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.chaos.words.FaultText;
import io.mq.ctl.chaos.words.Headline.Occasion;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Optional;

/** Chooses what a headline says about the faults before a violation. */
public final class Occasions {
  private Occasions() {}

  /** Returns all that was done to the system until some time, and blames no single fault. */
  public static Occasion until(Facts facts, long nanos) {
    List<FaultSpan> earlier = facts.spansUntil(nanos);
    if (earlier.isEmpty()) {
      return facts.evidence().last(Course.EarlierFaults.class).isPresent()
          ? Occasion.Plain.EARLIER_TRIALS
          : Occasion.Plain.NO_FAULT;
    }
    return storm(facts, earlier.getLast(), nanos)
        .filter(_ -> FaultText.series(earlier).size() > 1)
        .orElse(new Occasion.After(earlier));
  }

  /** Completes what the {@link Cause} of a wrong answer has found with what only the run knows. */
  static Occasion of(Facts facts, Occasion found, Violation worst, long nanos) {
    List<FaultSpan> earlier = facts.spansUntil(nanos);
    if (found == Occasion.Plain.NO_FAULT || isAimedSequence(earlier)) {
      return until(facts, nanos);
    }
    boolean isUnclear = found == Occasion.Plain.UNKNOWN || hasRival(found, worst, earlier);
    return isUnclear && !earlier.isEmpty()
        ? storm(facts, earlier.getLast(), nanos).orElse(found)
        : found;
  }

  /**
   * Returns true if another fault was active during the proof, or since the named one began. A
   * storm combines its faults on purpose, so the one nearest to the wrong answer says little: a
   * kill just before it may have lost the write.
   */
  private static boolean hasRival(Occasion found, Violation worst, List<FaultSpan> earlier) {
    if (!(found instanceof Occasion.After(List<FaultSpan> named))) {
      return false;
    }
    long fromNanos =
        Violation.shown(worst.operations(), worst.subHistory()).stream()
            .mapToLong(Operation::callNanos)
            .reduce(named.getFirst().fromNanos(), Math::min);
    return FaultSpan.withoutTwins(earlier).stream()
        .anyMatch(it -> it.toNanos() >= fromNanos && named.stream().noneMatch(it::isLike));
  }

  /** A fault at a point and the restart that checks it belong together, so a headline names all. */
  static boolean isAimedSequence(List<FaultSpan> faults) {
    return FaultText.series(faults).size() <= FaultText.MAX_NAMED
        && faults.stream().anyMatch(fault -> !fault.point().isEmpty());
  }

  /** Returns the storm of which a fault was a step. Storms never overlap. */
  private static Optional<Occasion> storm(Facts facts, FaultSpan step, long nanos) {
    long begun =
        facts.evidence().all(Cued.FaultBegun.class).stream()
            .filter(it -> StormFault.KIND.name().equals(it.name()) && it.time() <= step.fromNanos())
            .count();
    return facts.evidence().all(Cued.Stormed.class).stream()
        .limit(begun)
        .filter(it -> it.time() >= step.fromNanos())
        .findFirst()
        .map(it -> new Occasion.Storm(it.situation(), it.time() < nanos));
  }
}
