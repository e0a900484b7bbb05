package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.DiskEvents.Loss;
import io.mq.ctl.chaos.events.DiskEvents.ManagedDisks;
import io.mq.ctl.chaos.events.DiskEvents.SupervisedDisk;
import io.mq.ctl.chaos.events.DiskEvents.Syncs;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.os.disk.PowerLoss;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What happened on the disks in a run.
 *
 * @param isManaged whether mqctl injects the faults of the disks, as it does for other programs
 * @param supervised the nodes that ran under a supervisor
 * @param refusing the nodes that stayed down after a fault had changed their files, with the last
 *     line that each printed
 * @param problem why the supervisors could not be asked, or empty
 */
public record DiskFindings(
    boolean isManaged,
    List<SupervisedDisk> supervised,
    List<Syncs> synced,
    List<Loss> lost,
    Map<String, String> refusing,
    String problem) {

  static final DiskFindings NONE =
      new DiskFindings(false, List.of(), List.of(), List.of(), Map.of(), "");

  /** A supervisor gives the time of a loss in whole milliseconds; operations have nanoseconds. */
  private static final long ROUNDING_MILLIS = 2;

  static DiskFindings of(Evidence evidence) {
    return evidence
        .last(ManagedDisks.class)
        .map(managed ->
            new DiskFindings(
                true,
                evidence.all(SupervisedDisk.class),
                evidence.all(Syncs.class),
                evidence.all(Loss.class),
                refusing(evidence.all(MissingNode.class), evidence.all(FaultOutcome.class)),
                managed.problem()))
        .orElse(NONE);
  }

  /** Returns the last output of each node that has exited after a fault changed its files. */
  public static Map<String, String> refusing(List<MissingNode> missing, List<FaultOutcome> faults) {
    Map<String, String> refusing = new LinkedHashMap<>();
    for (MissingNode node : missing) {
      boolean wasHit =
          faults.stream()
              .filter(fault -> fault.has(Impact.DROPS_UNSYNCED, Impact.DAMAGES))
              .anyMatch(fault -> fault.victims().contains(node.node()));
      if (wasHit && node.hasExited() && !node.isExcused()) {
        refusing.put(node.node(), node.lastOutput());
      }
    }
    return refusing;
  }

  /** Returns true if a fault has restarted its victims. */
  boolean hasRestarted(FaultSpan fault) {
    return fault.has(Impact.RESTARTS) || (fault.has(Impact.RESTARTS_OTHER_PROGRAMS) && isManaged);
  }

  /** Returns a time by which a loss had happened. */
  public static long nanos(PowerLoss loss) {
    return TimeUnit.MILLISECONDS.toNanos(loss.atMillis() + 1);
  }

  /**
   * Returns true if all nodes refuse to start, although their files suffered nothing worse than
   * power losses that were simulated completely.
   */
  boolean isUnrecoverable(int nodes, List<FaultOutcome> faults) {
    return refusing.size() == nodes
        && doubt().isEmpty()
        && faults.stream()
            .filter(FaultOutcome::hasActed)
            .noneMatch(fault -> fault.has(Impact.DAMAGES));
  }

  /** Returns the pairs of a time in milliseconds and a number of syncs, by node. */
  public Map<String, List<List<Long>>> syncs() {
    Map<String, List<List<Long>>> syncs = new LinkedHashMap<>();
    supervised.forEach(it -> syncs.put(it.node(), new ArrayList<>()));
    for (Syncs it : synced) {
      syncs
          .computeIfAbsent(it.node(), _ -> new ArrayList<>())
          .add(List.of(it.time() / 1_000_000, (long) it.count()));
    }
    return syncs;
  }

  /** Returns what each victim of a fault has lost by it, if anything. */
  public Map<String, PowerLoss> losses(FaultSpan fault) {
    Map<String, PowerLoss> losses = new LinkedHashMap<>();
    long rounding = TimeUnit.MILLISECONDS.toNanos(ROUNDING_MILLIS);
    for (Loss it : lost) {
      if (fault.has(Impact.DROPS_UNSYNCED)
          && fault.victims().contains(it.node())
          && fault.overlaps(nanos(it.loss()) - rounding, nanos(it.loss()))) {
        losses.putIfAbsent(it.node(), it.loss());
      }
    }
    losses.values().removeIf(PowerLoss::droppedNothing);
    return losses;
  }

  /** Returns the losses of all nodes. */
  public List<PowerLoss> losses() {
    return lost.stream().map(Loss::loss).toList();
  }

  long lastLossNanos() {
    return losses().stream().mapToLong(DiskFindings::nanos).max().orElse(0);
  }

  /** Returns why the faults of the disks prove less than they should, if so. */
  Optional<Doubt> doubt() {
    for (SupervisedDisk it : supervised) {
      if (!it.unmodelled().isEmpty()) {
        return Optional.of(
            new Doubt.IncompleteLoss(Optional.of(it.node()), it.unmodelled().getFirst()));
      }
    }
    return problem.isEmpty()
        ? Optional.empty()
        : Optional.of(new Doubt.IncompleteLoss(Optional.empty(), problem));
  }
}
