package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.evidence.Course;
import io.mq.ctl.chaos.evidence.FaultOutcome;
import io.mq.ctl.chaos.evidence.NodeWitness.MissingNode;
import io.mq.ctl.chaos.nemesis.Recovery;
import io.mq.ctl.chaos.verdict.RunVerdict.Summary;
import io.mq.ctl.checker.workload.TestsWorkload;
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
                violation(recovery, symptom(facts, recovery.problem()))
                    .about(ExitRules.first(facts)));
  }

  /** The last line of a node that has exited is often the end of a stack trace, not its error. */
  private static Answer violation(Recovery recovery, Symptom symptom) {
    String problem = symptom.kind() == Symptom.Kind.EXIT ? symptom.clause() : recovery.problem();
    return Answer.violation(
        "The system " + new Recovery(recovery.millis(), recovery.isServing(), problem).describe(),
        new Summary("The system did not come back.", problem),
        List.of(),
        List.of(),
        symptom);
  }

  /** Returns the advice for a system that came back once its dead connections had been reset. */
  static Optional<String> deadConnections(Facts facts) {
    return facts
        .evidence()
        .last(Course.BackAfterReset.class)
        .map(Course.BackAfterReset::nodes)
        .map(
            nodes ->
                facts.named(String.join(" and ", nodes))
                    + (nodes.size() == 1 ? " only waits" : " only wait")
                    + " for Linux to give up a dead connection, which takes about 15 minutes: the"
                    + " tests passed once mqctl had reset it. A timeout on requests, a heartbeat"
                    + " with a deadline or TCP_USER_TIMEOUT cures that.");
  }

  /** Returns the symptom of a system that has not come back: an exit, if that is the reason. */
  static Symptom symptom(Facts facts, String problem) {
    String within =
        Optional.ofNullable(
                facts.history().history().header().options().get(TestsWorkload.BACK_WITHIN))
            .map(limit -> " within " + limit)
            .orElse("");
    Optional<String> node =
        facts.evidence().all(MissingNode.class).stream().map(MissingNode::node).findFirst();
    String clause =
        node.map(id -> id + " was not ready" + within)
            .orElse("the system was not back" + within + ": " + problem);
    return ExitRules.symptom(facts)
        .orElseGet(
            () ->
                Symptom.of(
                    Symptom.Kind.NOT_BACK,
                    "NOT BACK",
                    facts.named(clause),
                    node,
                    facts.clearedNanos()));
  }
}
