package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.words.Headline;
import io.mq.ctl.chaos.words.Headline.Failure;
import io.mq.ctl.chaos.words.Headline.Occasion;
import io.mq.ctl.chaos.words.Headline.Remark;
import io.mq.ctl.checker.workload.Availability;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns the result of the workload's checker into an answer, with the cause of a violation. */
final class HistoryRule {

  private HistoryRule() {}

  static Optional<Answer> undecided(Facts facts) {
    return facts.history().report().verdict() instanceof Verdict.Undecided(String reason)
        ? Optional.of(Answer.doubt(reason))
        : Optional.empty();
  }

  /** Leaves the user's own tests to {@link TestVerdict}. */
  static Optional<Answer> violation(Facts facts) throws IOException {
    HistoryVerdict history = facts.history();
    if (history.worst().isEmpty() || facts.isOfTests()) {
      return Optional.empty();
    }
    Violation worst = history.worst().get();
    Scene scene = Scene.of(worst, history.history());
    Cause cause = Cause.find(scene, facts.timeline(), facts.spans(), facts.disks());
    Occasion occasion = Occasions.of(facts, cause.occasion(), worst, scene.toNanos());
    List<Remark> remarks = new ArrayList<>(cause.remarks());
    remarks.removeIf(
        it -> it == Remark.Plain.NO_SINGLE_FAULT && occasion != Occasion.Plain.UNKNOWN);
    slowCatchUp(facts, scene).ifPresent(remarks::add);
    Failure failure =
        history.isLostWrite(worst)
            ? new Failure.Broken(
                Sentence.of("an acknowledged write was lost: no node returns it any more"))
            : new Failure.WrongAnswer(worst, history.report().accounting());
    Headline headline = new Headline(occasion, failure, remarks);
    List<String> evidence = new ArrayList<>(List.of(new Verdict.Violated(worst).reason()));
    evidence.addAll(history.evidence());
    long endNanos = worst.operations().stream().mapToLong(Operation::endNanos).max().orElseThrow();
    evidence.addAll(facts.leaders(scene.fromNanos(), endNanos));
    List<Sentence> advice =
        MessageEvidence.read(facts.folder(), facts.events(), facts.timeline(), worst)
            .explain(worst);
    Symptom symptom =
        Symptom.named(
                worst.kind().equals(Availability.UNAVAILABLE)
                    ? Symptom.Kind.UNAVAILABLE
                    : Symptom.Kind.WRONG_RESULT,
                worst.kind().name(),
                worst.explanation(),
                endNanos)
            .labelled(history.kindForPeople(worst));
    return Optional.of(
        Answer.violation(new Answer.Accusation(headline, symptom), evidence, List.of())
            .hinting(cause.details(), advice));
  }

  /** Returns a remark if the run may have been unfair to the system before a violation. */
  private static Optional<Remark> slowCatchUp(Facts facts, Scene scene) {
    for (FaultOutcome fault : facts.faults()) {
      // Stopping the node that is behind takes no further copy of the data away.
      List<String> others = new ArrayList<>(fault.behind());
      others.removeAll(fault.victims());
      if (!others.isEmpty()
          && fault.hasActed()
          && fault.time() <= scene.toNanos()
          && fault.time() >= scene.fromNanos() - Cause.AFTERMATH_NANOS) {
        return Optional.of(new Remark.TooFast(fault.victims(), others));
      }
    }
    return Optional.empty();
  }
}
