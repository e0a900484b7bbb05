package io.mq.ctl.chaos.faults;

import io.mq.ctl.cluster.fault.NodePoints;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.Trap;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * An error of the disk at a point, from the call that fails until its node is restarted. A program
 * may give up in any way after such an error, so its operator would restart it too. For one thread
 * at a time.
 */
final class AimedError {

  /** The step that has come again gets so long to finish, as a checkpoint that empties a log. */
  private static final long FINISH_MILLIS = 1_000;

  private static final long LOOK_MILLIS = 100;

  private final Target target;
  private final List<NodeId> node;
  private final Optional<Injected> fullDisk;

  /** Waits for the failed step to come again. */
  private Optional<NodePoints.Armed> retry;

  private final boolean endsEarly;
  private long endMillis = Long.MAX_VALUE;
  private long lookMillis;

  /** Prepares all that must be in place before the held call fails. */
  AimedError(PlannedFault plan, Target target, Trap.Strike strike, Trap.Fit fit) {
    this.target = target;
    node = List.of(NodeId.parse(strike.node()).orElseThrow());
    endsEarly = plan.cue().aim().orElseThrow().endsWhenRepeated();
    // The previous call on that kind of file may be another one by then.
    String step = Point.named(strike.point()).afterAnyCall();
    Trap.Spec again = new Trap.Spec(List.of(strike.node()), step, 1, 0, fit, Optional.empty());
    retry = target.system().points().filter(_ -> endsEarly).map(points -> points.arm(again));
    long calls = plan.settings().has(DiskFaults.CALLS) ? plan.settings().get(DiskFaults.CALLS) : 1;
    fullDisk =
        fit == Trap.Fit.GROWTH && calls != 1
            ? Optional.of(
                Effects.inject(
                    plan.with(DiskFaults.CALLS, Math.max(0, calls - 1)), target, () -> node))
            : Optional.empty();
  }

  /** Returns the fault, whose end restarts the node. */
  Injected injected(Trap.Fit fit) {
    String detail =
        fit == Trap.Fit.SYNC
            ? "had one sync fail"
            : fullDisk.isPresent() ? "found its disk full" : "had no space for a call";
    return new Injected(
        detail,
        node,
        () -> {
          // The node must not get a moment with space in which to mend its files.
          var _ = target.stop(node, false);
          stopWaiting();
          fullDisk.ifPresent(it -> it.clear().run());
          target.start(node);
        });
  }

  /**
   * Returns true if running on would show no more: the step is done again, or the node has ended.
   */
  boolean hasRunItsCourse(long nowMillis) {
    if (retry.flatMap(NodePoints.Armed::strike).isPresent()) {
      stopWaiting();
      endMillis = nowMillis + FINISH_MILLIS;
    }
    if (endsEarly && nowMillis >= lookMillis) {
      lookMillis = nowMillis + LOOK_MILLIS;
      endMillis = target.system().stopped().containsAll(node) ? nowMillis : endMillis;
    }
    return nowMillis >= endMillis;
  }

  private void stopWaiting() {
    Optional<NodePoints.Armed> trap = retry;
    retry = Optional.empty();
    trap.ifPresent(it -> it.release(Trap.Release.PASS));
  }
}
