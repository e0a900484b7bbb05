package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Breach;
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
    return facts.raft().lastStates().isEmpty() ? Stream.empty() : brokenRules(facts);
  }

  private static Stream<Failure> brokenRules(Facts facts) {
    return facts.raft().violations().stream().map(Failure.BrokenRule::new);
  }

  /** Leaves the user's own tests to {@link TestVerdict}. */
  static Stream<Failure> wrongAnswer(Facts facts) {
    HistoryVerdict history = facts.history();
    return facts.isOfTests()
        ? Stream.empty()
        : history.worst().stream().map(it -> new Failure.WrongAnswer(it, history.isLostWrite(it)));
  }

  /** If the nodes report only their terms, a wrong answer says more than two leaders do. */
  static Stream<Failure> brokenInvariant(Facts facts) {
    return Stream.concat(
        facts.raft().lastStates().isEmpty() ? brokenRules(facts) : Stream.empty(),
        observed(facts, false));
  }

  private static Stream<Failure> observed(Facts facts, boolean isOfProgram) {
    return facts.otherBreaches().stream()
        .filter(breach -> (breach.kind() == Breach.Kind.PROGRAM_FAILED) == isOfProgram)
        .map(Failure.Breached::new);
  }
}
