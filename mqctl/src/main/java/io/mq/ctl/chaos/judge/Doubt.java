package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.LogEvents.UnmatchedLines;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.shared.check.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A reason why a run proves nothing. A text in a doubt was recorded with an event, or comes from
 * the checker of the history.
 */
public sealed interface Doubt extends Objection {

  /**
   * Returns its name in the form {@code FAILED_DRAIN}. Accepted entries have this code, so the
   * records here must keep their names.
   */
  default String code() {
    return Evidence.typeOf(getClass()).toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** The outcome may be mqctl's own doing, so not even a violation counts. */
  sealed interface Voiding extends Doubt {}

  /** The missing evidence might have shown that mqctl itself was at fault. */
  record Unfinished() implements Voiding {}

  record OwnFailure(Course.OwnFailure event) implements Voiding {}

  /** A node has met two times that no real machine shows together, or that is unknown. */
  record UnfaithfulClock(Optional<String> node, String problem) implements Voiding {}

  /** The node of the tests has ended, or another one got a signal that no fault has sent. */
  record ForeignEnd(Exit exit) implements Voiding {}

  /** mqctl has changed the system in a way that could cause the violation that was seen. */
  record Distorted(Course.Distortion event) implements Voiding {}

  /** A node has exited and stayed down, but that cannot be attributed to a fault. */
  record StayedDown(Exit exit, boolean isBeforeFaults) implements Doubt {}

  record Interrupted(Course.Interrupt event) implements Doubt {}

  /** A line that was not compared with {@code fail_on_log} may have shown a bug. */
  record UncheckedLogs(UnmatchedLines lines) implements Doubt {}

  /** A server has kept serving although it was stopped or paused. */
  record EscapedServer(FaultOutcome fault) implements Doubt {}

  record EndedBeforeFaults(Verdict.Undecided checked) implements Doubt {}

  /**
   * Some nodes do not start on the files that the faults have left.
   *
   * @param isDataWhole whether all that was acknowledged was found on the other nodes
   */
  record RefusedStart(List<String> nodes, boolean isDataWhole) implements Doubt {}

  /** A power loss could not drop all that a real one might, or that is unknown. */
  record IncompleteLoss(Optional<String> node, String problem) implements Doubt {}

  record FailedRecovery(Recovery recovery) implements Doubt {}

  /** A connected majority made no progress, but the machine or a fault may be to blame. */
  record UnprovenStandstill(Cued.Standstill standstill) implements Doubt {}

  record FailedDrain(Course.Drain event) implements Doubt {}

  record MissedFault(Cued.FaultMissed event) implements Doubt {}

  record InconclusiveHistory(Verdict.Undecided checked) implements Doubt {}

  /** A test failed although it got answers, and nothing says whether to believe it. */
  record UnexplainedFailure(SeenFailure failure) implements Doubt {}

  /** Some traffic may have escaped a fault. */
  record UnprovenFault(FaultOutcome fault) implements Doubt {}

  /** No fault of the network had an effect. This is the first that tells why. */
  record IneffectiveNetwork(FaultOutcome fault) implements Doubt {}

  record IneffectiveFaults() implements Doubt {}

  /** No test ran while a fault had an effect. */
  record UnmetFaults() implements Doubt {}
}
