package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.ClockEvents.MovedClock;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The rules about a system that does not work again after its faults. */
final class ComebackRules {
  private ComebackRules() {}

  /** A majority that is up and connected must make progress, even while the others are away. */
  static Stream<Objection> standstill(Facts facts) {
    boolean mayBeOwnFault = facts.hasEscape() || mayWaitForClock(facts);
    return facts.evidence().all(Cued.Standstill.class).stream()
        .map(it ->
            mayBeOwnFault || it.isStarved()
                ? new Doubt.UnprovenStandstill(it)
                : new Failure.NoProgress(it));
  }

  /** The system acknowledges nothing, although no fault is active. */
  static Stream<Failure> stalled(Facts facts) {
    Optional<Recovery.Healed> healed = facts.evidence().last(Recovery.Healed.class);
    if (healed.isEmpty() || !healed.get().recovery().hasStalled() || isSilenceExcused(facts)) {
      return Stream.empty();
    }
    long lastServed =
        facts.operations().stream()
            .filter(each -> each.outcome() == Operation.Outcome.OK)
            .mapToLong(Operation::returnNanos)
            .max()
            .orElse(0);
    long nanos = facts.partialService().isPresent() ? healed.get().time() : lastServed;
    return Stream.of(new Failure.Stalled(nanos, healed.get()));
  }

  private static boolean isSilenceExcused(Facts facts) {
    return !facts.disks().refusing().isEmpty()
        || facts.hasEscape()
        || hasUnreachableNode(facts)
        || mayWaitForClock(facts);
  }

  /** Such a node may be serving others, while only the way from here to it is broken. */
  private static boolean hasUnreachableNode(Facts facts) {
    return facts.evidence().all(MissingNode.class).stream().anyMatch(MissingNode::isUnreachable);
  }

  /**
   * Returns true if a clock was set back from a time that the run had hardly reached at its end. A
   * correct program may serve nothing until its clock has caught up with what it showed before.
   */
  private static boolean mayWaitForClock(Facts facts) {
    long idleNanos = TimeUnit.MILLISECONDS.toNanos(facts.plan().idleMillis());
    return facts.evidence().all(MovedClock.class).stream()
        .anyMatch(clock -> clock.peakTime() > clock.time() - idleNanos);
  }

  /** No node starts after a power loss, even at the second attempt. */
  static Stream<Failure> unrecoverable(Facts facts) {
    Optional<Course.Retry> retry = facts.evidence().last(Course.Retry.class);
    if (retry.isEmpty()
        || facts.wasInterrupted()
        || !facts.disks().isUnrecoverable(retry.get().nodes(), facts.faults())) {
      return Stream.empty();
    }
    return Stream.concat(
        absence(facts).stream(),
        Stream.of(new Failure.NoNodeStarts(facts.disks().lastLossNanos())));
  }

  /**
   * All nodes must be ready again in time, if the run sets a limit for that. Other runs only doubt
   * such a system, because their user has not said how long it may take. A node is not blamed for a
   * power loss that could not be simulated faithfully.
   */
  static Stream<Failure> notBack(Facts facts) {
    boolean isFair =
        facts.limit().isPresent()
            && facts.faults().stream().anyMatch(FaultOutcome::hasActed)
            && !facts.hasEscape()
            && (facts.disks().refusing().isEmpty() || facts.disks().doubt().isEmpty())
            && !hasUnreachableNode(facts);
    Optional<Recovery> failed = facts.recovery().filter(it -> !it.succeeded() && !it.isExcused());
    if (!isFair || failed.isEmpty()) {
      return Stream.empty();
    }
    return Stream.of(
        absence(facts)
            .orElse(new Failure.NotBack(facts.clearedNanos(), failed.get(), facts.limit())));
  }

  /** Returns the first node that has exited for good, or else the first that is missing. */
  private static Optional<Failure> absence(Facts facts) {
    return ExitRules.first(facts)
        .or(() ->
            facts.evidence().all(MissingNode.class).stream()
                .findFirst()
                .map(it -> new Failure.NotReady(facts.clearedNanos(), it, facts.limit())));
  }

  static Stream<Doubt> refusedStart(Facts facts) {
    List<String> nodes = List.copyOf(facts.disks().refusing().keySet());
    boolean isDataWhole =
        facts.drained().filter(drain -> drain.problem().isEmpty()).isPresent()
            && facts.history().undecided().isEmpty();
    return nodes.isEmpty() ? Stream.empty() : Stream.of(new Doubt.RefusedStart(nodes, isDataWhole));
  }

  static Stream<Doubt> failedRecovery(Facts facts) {
    return facts.recovery().filter(it -> !it.succeeded()).stream().map(Doubt.FailedRecovery::new);
  }
}
