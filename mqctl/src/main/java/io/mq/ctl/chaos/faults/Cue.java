package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.faults.PlannedFault.Trigger;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.PointPattern;
import io.mq.ctl.os.point.Trap;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a fault waits for besides its time and its condition: the faults above it in its schedule,
 * and a point. It may also wait for its end.
 *
 * @param afterMillis it begins so long after those above have ended and the system serves again
 * @param duringMillis it begins so long after those above have begun
 * @param until it ends early when this holds
 */
public record Cue(
    OptionalLong afterMillis,
    OptionalLong duringMillis,
    Optional<Aim> aim,
    Optional<Trigger> until) {

  public static final Cue NONE =
      new Cue(OptionalLong.empty(), OptionalLong.empty(), Optional.empty());

  /** Selects the nodes of the latest fault above that has chosen its own, or struck at a point. */
  public static final String SAME = "same";

  /** Selects all nodes but those of {@link #SAME}. */
  public static final String OTHERS = "others";

  /** Creates the cue of a fault that no condition ends. */
  public Cue(OptionalLong afterMillis, OptionalLong duringMillis, Optional<Aim> aim) {
    this(afterMillis, duringMillis, aim, Optional.empty());
  }

  /**
   * The point before which a fault strikes.
   *
   * @param times it strikes when the point comes for that time
   * @param unsyncedBytes an occurrence counts only if the node has at least so much unsynced
   * @param withinMillis how long it waits while no other fault is active; empty until the run ends
   * @param threads what the node's other threads do before it is killed; empty for the default
   * @param endsWhenRepeated whether an error of the disk ends early, soon after the node has tried
   *     the failed step again
   */
  public record Aim(
      PointPattern point,
      int times,
      int unsyncedBytes,
      OptionalLong withinMillis,
      Optional<Trap.Threads> threads,
      boolean endsWhenRepeated) {

    /** Returns what a cluster needs to see the point. */
    Need need() {
      return point.kind() == Point.Kind.MESSAGE ? Need.SANDBOX : Need.DISKS;
    }
  }

  /** Returns the cue of a fault that waits only for the next occurrence of a point. */
  public static Cue before(PointPattern point) {
    return new Cue(
        OptionalLong.empty(),
        OptionalLong.empty(),
        Optional.of(new Aim(point, 1, 0, OptionalLong.empty(), Optional.empty(), false)));
  }
}
