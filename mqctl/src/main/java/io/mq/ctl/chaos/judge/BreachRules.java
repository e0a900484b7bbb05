package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.drive.nemesis.Recovery;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.ctl.chaos.words.Headline;
import io.mq.ctl.chaos.words.Headline.Failure;
import io.mq.ctl.chaos.words.Headline.Occasion;
import io.mq.ctl.chaos.words.RaftText;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules about violations that the history does not show. */
final class BreachRules {

  private BreachRules() {}

  /** A node has ended by itself or broken the protocol. Whatever else is wrong may follow. */
  static Optional<Answer> failedProgram(Facts facts) {
    List<String> also =
        facts.history().worst().stream()
            .map(worst -> "also " + new Verdict.Violated(worst).reason())
            .toList();
    return Optional.of(observed(facts, true))
        .filter(breaches -> !breaches.isEmpty())
        .map(breaches -> breached(facts, breaches, also));
  }

  /** Comes before the rule for the history, because a wrong answer is only its consequence. */
  static Optional<Answer> brokenRuleOfRaft(Facts facts) {
    List<Breach> breaches = facts.raft().breaches();
    if (breaches.isEmpty()) {
      return Optional.empty();
    }
    Contradiction first = facts.raft().violations().getFirst();
    List<RaftState> states =
        Stream.concat(first.others().stream(), Stream.of(first.accused())).toList();
    List<String> evidence = new ArrayList<>(RaftText.table(states, facts.wording()));
    facts
        .history()
        .worst()
        .ifPresent(it -> evidence.add("also " + new Verdict.Violated(it).reason()));
    return Optional.of(breached(facts, breaches, evidence));
  }

  static Optional<Answer> brokenInvariant(Facts facts) {
    return Optional.of(observed(facts, false))
        .filter(breaches -> !breaches.isEmpty())
        .map(breaches -> breached(facts, breaches, leaders(facts, breaches.getFirst())));
  }

  private static List<Breach> observed(Facts facts, boolean isOfProgram) {
    return facts.otherBreaches().stream()
        .filter(breach -> (breach.kind() == InvariantChecker.Kind.PROGRAM_FAILED) == isOfProgram)
        .toList();
  }

  /** The system acknowledges nothing, although no fault is active. */
  static Optional<Answer> stalled(Facts facts) {
    Optional<Recovery.Healed> healed = facts.evidence().last(Recovery.Healed.class);
    if (healed.isEmpty() || !healed.get().recovery().hasStalled() || isSilenceExcused(facts)) {
      return Optional.empty();
    }
    Sentence cause =
        facts.plan().faults().isEmpty()
            ? Sentence.EMPTY
            : Sentence.of(
                ", although all faults were cleared at %s", Sentence.time(healed.get().time()));
    Sentence problem =
        facts.areAllUp()
            ? Sentence.EMPTY
            : Sentence.of("; %s", healed.get().recovery().obstacle().orElseThrow().sentence());
    Optional<String> partial = facts.partialService();
    Sentence stall =
        partial
            .map(Sentence::data)
            .orElse(
                Sentence.of("nothing was acknowledged since %s", Sentence.time(lastServed(facts))));
    Breach breach =
        new Breach(
            InvariantChecker.Kind.STALLED,
            Sentence.of("the system stalled: %s%s%s", stall, cause, problem),
            partial.isPresent() ? healed.get().time() : lastServed(facts));
    return Optional.of(breached(facts, List.of(breach), leaders(facts, breach)));
  }

  private static long lastServed(Facts facts) {
    return facts.history().history().operations().stream()
        .filter(each -> each.outcome() == Operation.Outcome.OK)
        .mapToLong(Operation::returnNanos)
        .max()
        .orElse(0);
  }

  /** An unreachable node may be serving others, while only the way from here to it is broken. */
  private static boolean isSilenceExcused(Facts facts) {
    return !facts.disks().refusing().isEmpty()
        || facts.hasEscape()
        || facts.evidence().all(MissingNode.class).stream().anyMatch(MissingNode::isUnreachable)
        || ClockFindings.mayWaitForClock(facts);
  }

  /** No node starts after a power loss, even at the second attempt. */
  static Optional<Answer> unrecoverable(Facts facts) {
    DiskFindings disks = facts.disks();
    return facts
        .evidence()
        .last(Course.Retry.class)
        .filter(
            retry ->
                !facts.wasInterrupted() && disks.isUnrecoverable(retry.nodes(), facts.faults()))
        .map(_ -> disks.unrecoverable())
        .map(
            breach ->
                Answer.violation(
                        ComebackRule.accusation(facts, breach.sentence()),
                        leaders(facts, breach),
                        List.of(breach))
                    .hinting(disks.lastLosses(), List.of()));
  }

  /** Returns the answer that there were breaches; at least one. */
  private static Answer breached(Facts facts, List<Breach> breaches, List<String> evidence) {
    Breach first = breaches.getFirst();
    boolean hasStalled = first.kind() == InvariantChecker.Kind.STALLED;
    // A stall has the time of the last answer, which usually lies just before its fault.
    Occasion occasion = Occasions.until(facts, hasStalled ? Long.MAX_VALUE : first.time());
    Symptom symptom =
        Symptom.named(
            hasStalled ? Symptom.Kind.STALLED : Symptom.Kind.WRONG_RESULT,
            first.kind().name(),
            first.describe(),
            first.time());
    Headline headline = new Headline(occasion, new Failure.Broken(first.sentence()), List.of());
    return Answer.violation(new Answer.Accusation(headline, symptom), evidence, breaches);
  }

  private static List<String> leaders(Facts facts, Breach breach) {
    // The first of two leaders in a term may be gone when the second is elected.
    long from =
        facts.timeline().rivals().stream()
            .filter(_ -> breach.kind() == InvariantChecker.Kind.TWO_LEADERS)
            .mapToLong(Timeline.Leader::toNanos)
            .reduce(breach.time(), Math::min);
    return facts.leaders(from, breach.time());
  }
}
