package io.mq.ctl.chaos.judge;

import java.util.List;

/** The rules of all runs. */
public final class Rules {

  /** A search asks which of its faults struck, and judges the run by the other rules. */
  public static final Rule MISSED_FAULT = coded("MISSED_FAULT", FaultRules::missedFault);

  /** A search weighs the failures of its tests across all runs, and so leaves this out too. */
  public static final Rule UNEXPLAINED_FAILURE =
      coded("UNEXPLAINED_FAILURE", TestVerdict::unexplainedFailure);

  /**
   * Their order never changes whether a run is OK, a violation or undecided. It chooses the
   * sentence among answers of equal weight, so causes come before their consequences.
   */
  public static final List<Rule> ALL =
      List.of(
          coded("UNFINISHED", RunRules::unfinished),
          coded("OWN_FAILURE", RunRules::ownFailure),
          coded("UNFAITHFUL_CLOCK", ClockFindings::unfaithfulClock),
          coded("FOREIGN_END", ExitRules::foreignEnd),
          coded("LOGGED_BUG", LogRules::loggedBug),
          coded("STAYED_DOWN", ExitRules::stayedDown),
          coded("FAILED_TEST", TestVerdict::failedTest),
          coded("FAILED_PROGRAM", BreachRules::failedProgram),
          coded("BROKEN_RULE_OF_RAFT", BreachRules::brokenRuleOfRaft),
          coded("WRONG_HISTORY", HistoryRule::violation),
          coded("STALLED", BreachRules::stalled),
          coded("UNRECOVERABLE", BreachRules::unrecoverable),
          coded("BROKEN_INVARIANT", BreachRules::brokenInvariant),
          coded("NOT_BACK", ComebackRule::notBack),
          coded("INTERRUPTED", RunRules::interrupted),
          coded("UNCHECKED_LOGS", LogRules::unmatchedLines),
          coded("ESCAPED_SERVER", FaultRules::escapedServer),
          coded("ENDED_BEFORE_FAULTS", TestVerdict::endedBeforeFaults),
          coded("REFUSED_START", RunRules::refusedStart),
          coded("INCOMPLETE_LOSS", FaultRules::incompleteLoss),
          coded("FAILED_RECOVERY", RunRules::failedRecovery),
          coded("FAILED_DRAIN", RunRules::failedDrain),
          MISSED_FAULT,
          coded("INCONCLUSIVE_HISTORY", HistoryRule::undecided),
          UNEXPLAINED_FAILURE,
          coded("UNPROVEN_FAULT", FaultRules::unprovenFault),
          coded("INEFFECTIVE_NETWORK", FaultRules::ineffectiveNetwork),
          coded("INEFFECTIVE_FAULTS", FaultRules::ineffectiveFaults),
          coded("UNMET_FAULTS", TestVerdict::unmetFaults));

  private Rules() {}

  /** The code of a violation that does not count, because mqctl has changed the system. */
  public static final String DISTORTED = "DISTORTED";

  /** Gives the doubts of a rule their code. Accepted entries have it, so it must not change. */
  private static Rule coded(String code, Rule rule) {
    return facts -> rule.judge(facts).map(answer -> answer.coded(code));
  }
}
