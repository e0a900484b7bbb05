package io.mq.ctl.chaos.verdict;

import java.util.List;

/** The rules of all runs. */
public final class Rules {

  /** A search asks which of its faults struck, and judges the run by the other rules. */
  public static final Rule MISSED_FAULT = FaultRules::missedFault;

  /** A search weighs the failures of its tests across all runs, and so leaves this out too. */
  public static final Rule UNEXPLAINED_FAILURE = TestVerdict::unexplainedFailure;

  /**
   * Their order never changes whether a run is OK, a violation or undecided. It chooses the
   * sentence among answers of equal weight, so causes come before their consequences.
   */
  public static final List<Rule> ALL =
      List.of(
          RunRules::unfinished,
          RunRules::ownFailure,
          ClockFindings::unfaithfulClock,
          ExitRules::foreignEnd,
          ExitRules::stayedDown,
          TestVerdict::failedTest,
          BreachRules::failedProgram,
          HistoryRule::violation,
          BreachRules::stalled,
          BreachRules::unrecoverable,
          BreachRules::brokenInvariant,
          ComebackRule::notBack,
          RunRules::interrupted,
          FaultRules::escapedServer,
          TestVerdict::endedBeforeFaults,
          RunRules::refusedStart,
          FaultRules::incompleteLoss,
          RunRules::failedRecovery,
          RunRules::failedDrain,
          MISSED_FAULT,
          HistoryRule::undecided,
          UNEXPLAINED_FAILURE,
          FaultRules::unprovenFault,
          FaultRules::ineffectiveNetwork,
          FaultRules::ineffectiveFaults,
          TestVerdict::unmetFaults);

  private Rules() {}
}
