package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.ClockEvents.MovedClock;
import io.mq.ctl.chaos.events.ClockEvents.UnknownClocks;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What the wall clocks of other programs add to a verdict. */
final class ClockFindings {

  private ClockFindings() {}

  /**
   * Not even a violation counts if a node has met two times that no real machine shows together.
   */
  static Optional<Answer> unfaithfulClock(Facts facts) {
    return facts.evidence().all(MovedClock.class).stream()
        .flatMap(
            clock ->
                clock.doubts().stream()
                    .map(
                        why ->
                            "the clock of %s could not be moved faithfully: %s"
                                .formatted(clock.node(), why)))
        .findFirst()
        .or(() -> facts.evidence().last(UnknownClocks.class).map(UnknownClocks::problem))
        .map(Answer::voided);
  }

  /**
   * Returns true if a clock was set back from a time that the run had hardly reached at its end. A
   * correct program may serve nothing until its clock has caught up with what it showed before.
   */
  static boolean mayWaitForClock(Facts facts) {
    long idleNanos = TimeUnit.MILLISECONDS.toNanos(facts.plan().idleMillis());
    return facts.evidence().all(MovedClock.class).stream()
        .anyMatch(clock -> clock.peakTime() > clock.time() - idleNanos);
  }

  /** Returns a line for each node. */
  static List<String> counts(Facts facts) {
    return facts.evidence().all(MovedClock.class).stream()
        .map(
            clock ->
                "%s read its clock during %d of %d faults of the clock"
                    .formatted(clock.node(), clock.movesRead(), clock.moves()))
        .toList();
  }
}
