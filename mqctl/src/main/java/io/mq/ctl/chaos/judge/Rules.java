package io.mq.ctl.chaos.judge;

import java.util.List;

/** The rules of all runs. */
public final class Rules {
  /** A search asks which of its faults struck, and judges the run by the other rules. */
  public static final Rule MISSED_FAULT = FaultRules::missedFault;

  /** A search weighs the failures of its tests across all runs, and so leaves this out too. */
  public static final Rule UNEXPLAINED_FAILURE = TestVerdict::unexplainedFailure;

  /**
   * Their order never changes whether a run is OK, a violation or undecided. It chooses among
   * objections of equal weight, so causes come before their consequences.
   */
  public static final List<Rule> ALL =
      List.of(
          RunRules::unfinished,
          RunRules::ownFailure,
          RunRules::unfaithfulClock,
          ExitRules::foreignEnd,
          FailureRules::loggedBug,
          ExitRules::stayedDown,
          TestVerdict::failedTest,
          FailureRules::failedProgram,
          FailureRules::brokenRuleOfRaft,
          FailureRules::wrongAnswer,
          ComebackRules::standstill,
          ComebackRules::stalled,
          ComebackRules::unrecoverable,
          FailureRules::brokenInvariant,
          ComebackRules::notBack,
          RunRules::interrupted,
          RunRules::uncheckedLogs,
          FaultRules::escapedServer,
          TestVerdict::endedBeforeFaults,
          ComebackRules::refusedStart,
          FaultRules::incompleteLoss,
          ComebackRules::failedRecovery,
          RunRules::failedDrain,
          MISSED_FAULT,
          RunRules::inconclusiveHistory,
          UNEXPLAINED_FAILURE,
          FaultRules::unprovenFault,
          FaultRules::ineffectiveNetwork,
          FaultRules::ineffectiveFaults,
          TestVerdict::unmetFaults);

  private Rules() {}
}
