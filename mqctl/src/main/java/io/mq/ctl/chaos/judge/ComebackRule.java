package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.words.Headline;
import io.mq.ctl.chaos.words.Headline.Failure;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.shared.check.Sentence;
import java.util.List;
import java.util.Optional;

/** The rule that all nodes must be ready again in time, for runs that set a limit for that. */
final class ComebackRule {

  private ComebackRule() {}

  /**
   * Other runs only doubt such a system, because their user has not said how long it may take. A
   * node is not blamed for a power loss that could not be simulated faithfully.
   */
  static Optional<Answer> notBack(Facts facts) {
    boolean isFair =
        facts.history().history().header().options().containsKey(TestsWorkload.BACK_WITHIN)
            && facts.faults().stream().anyMatch(FaultOutcome::hasActed)
            && !facts.hasEscape()
            && (facts.disks().refusing().isEmpty() || facts.disks().doubt().isEmpty())
            && facts.evidence().all(MissingNode.class).stream()
                .noneMatch(MissingNode::isUnreachable);
    return facts
        .recovery()
        .filter(recovery -> isFair && !recovery.succeeded() && !recovery.isExcused())
        .map(
            recovery ->
                Answer.violation(
                        accusation(facts, recovery.obstacle().orElseThrow().sentence()),
                        List.of(),
                        List.of())
                    .about(ExitRules.first(facts)));
  }

  /** Returns the accusation that a system has not come back: an exit, if that is the reason. */
  static Answer.Accusation accusation(Facts facts, Sentence problem) {
    Optional<String> limit =
        Optional.ofNullable(
            facts.history().history().header().options().get(TestsWorkload.BACK_WITHIN));
    Optional<MissingNode> missing = facts.evidence().all(MissingNode.class).stream().findFirst();
    Failure failure =
        missing
            .<Failure>map(it -> new Failure.NotReady(it.node(), !it.hasExited(), limit))
            .orElse(new Failure.NotBack(problem, limit));
    Symptom symptom =
        Symptom.of(
            Symptom.Kind.NOT_BACK,
            "NOT BACK",
            facts.words().clause(failure),
            missing.map(MissingNode::node),
            facts.clearedNanos());
    Headline headline = new Headline(Occasions.until(facts, Long.MAX_VALUE), failure, List.of());
    return ExitRules.accusation(facts).orElse(new Answer.Accusation(headline, symptom));
  }
}
