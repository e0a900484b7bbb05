package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.shared.check.Verdict;
import java.util.Optional;

/** The rules about runs that did not take their full course. */
final class RunRules {

  private RunRules() {}

  /** The missing evidence might have shown that mqctl itself was at fault. */
  static Optional<Answer> unfinished(Facts facts) {
    return facts.evidence().last(Course.End.class).isPresent()
        ? Optional.empty()
        : Optional.of(
            Answer.voided(
                "the run did not finish, so its evidence is incomplete; its history.jsonl can be"
                    + " checked alone"));
  }

  static Optional<Answer> ownFailure(Facts facts) {
    return facts.evidence().last(Course.OwnFailure.class).map(own -> Answer.voided(own.reason()));
  }

  static Optional<Answer> interrupted(Facts facts) {
    return facts.evidence().last(Course.Interrupt.class).map(end -> Answer.doubt(end.reason()));
  }

  static Optional<Answer> refusedStart(Facts facts) {
    boolean isDataWhole =
        facts.drained().filter(drain -> drain.problem().isEmpty()).isPresent()
            && !(facts.history().report().verdict() instanceof Verdict.Undecided);
    return facts.disks().refusal(isDataWhole).map(Answer::doubt);
  }

  static Optional<Answer> failedRecovery(Facts facts) {
    return facts
        .recovery()
        .filter(recovery -> !recovery.succeeded())
        .map(recovery -> Answer.doubt("the cluster " + recovery.describe()));
  }

  static Optional<Answer> failedDrain(Facts facts) {
    return facts
        .drained()
        .map(Course.Drain::problem)
        .filter(text -> !text.isEmpty())
        .map(text -> InvalidAnswers.describe(facts).map(it -> it + "; " + text).orElse(text))
        .map(Answer::doubt);
  }
}
