package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.LogEvents.BugLine;
import java.util.stream.Stream;

/** The rules about what no correct system answers, reports or logs at any time. */
final class FailureRules {
  private FailureRules() {}

  static Stream<Failure> loggedBug(Facts facts) {
    return facts.evidence().all(BugLine.class).stream().map(Failure.LoggedBug::new);
  }

  /** A node has ended by itself or broken the protocol. Whatever else is wrong may follow. */
  static Stream<Failure> failedProgram(Facts facts) {
    return observed(facts, true);
  }

  /** Comes before the rule for the history, because a wrong answer is only its consequence. */
  static Stream<Failure> brokenRuleOfRaft(Facts facts) {
    return facts.raft().breaches().stream().map(Failure.Breached::new);
  }

  /** Leaves the user's own tests to {@link TestVerdict}. */
  static Stream<Failure> wrongAnswer(Facts facts) {
    HistoryVerdict history = facts.history();
    return facts.isOfTests()
        ? Stream.empty()
        : history.worst().stream().map(it -> new Failure.WrongAnswer(it, history.isLostWrite(it)));
  }

  static Stream<Failure> brokenInvariant(Facts facts) {
    return observed(facts, false);
  }

  private static Stream<Failure> observed(Facts facts, boolean isOfProgram) {
    return facts.otherBreaches().stream()
        .filter(breach -> (breach.kind() == InvariantChecker.Kind.PROGRAM_FAILED) == isOfProgram)
        .map(Failure.Breached::new);
  }
}
