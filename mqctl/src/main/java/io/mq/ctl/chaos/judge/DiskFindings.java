package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.DiskEvents;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.PowerLoss;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What happened on the disks in a run.
 *
 * @param isManaged whether mqctl injects the faults of the disks, as it does for other programs
 * @param records of the nodes that ran under a supervisor, with times since the start of the run
 * @param refusing the nodes that stayed down after a fault had changed their files, with the last
 *     line that each printed
 * @param problem why the records are missing, or empty
 */
public record DiskFindings(
    boolean isManaged,
    Map<String, DiskRecord> records,
    Map<String, String> refusing,
    String problem) {

  static final DiskFindings NONE = new DiskFindings(false, Map.of(), Map.of(), "");

  /** A supervisor gives the time of a loss in whole milliseconds; operations have nanoseconds. */
  private static final long ROUNDING_MILLIS = 2;

  static DiskFindings of(Evidence evidence) {
    Optional<DiskEvents.ManagedDisks> managed = evidence.last(DiskEvents.ManagedDisks.class);
    if (managed.isEmpty()) {
      return NONE;
    }
    List<DiskEvents.Syncs> syncs = evidence.all(DiskEvents.Syncs.class);
    List<DiskEvents.Loss> losses = evidence.all(DiskEvents.Loss.class);
    Map<String, DiskRecord> records = new LinkedHashMap<>();
    for (DiskEvents.SupervisedDisk disk : evidence.all(DiskEvents.SupervisedDisk.class)) {
      List<DiskRecord.Syncs> synced =
          syncs.stream()
              .filter(it -> it.node().equals(disk.node()))
              .map(it -> new DiskRecord.Syncs(it.time() / 1_000_000, it.count()))
              .toList();
      List<PowerLoss> lost =
          losses.stream().filter(it -> it.node().equals(disk.node())).map(it -> it.loss()).toList();
      records.put(
          disk.node(), new DiskRecord(synced, lost, List.of(), disk.unmodelled(), List.of()));
    }
    Map<String, String> refusing =
        refusing(evidence.all(MissingNode.class), evidence.all(FaultOutcome.class));
    return new DiskFindings(true, records, refusing, managed.get().problem());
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
        && problem.isEmpty()
        && records.values().stream().allMatch(record -> record.unmodelled().isEmpty())
        && faults.stream()
            .filter(FaultOutcome::hasActed)
            .noneMatch(fault -> fault.has(Impact.DAMAGES));
  }

  /** Returns the pairs of a time in milliseconds and a number of syncs, by node. */
  public Map<String, Object> syncs() {
    Map<String, Object> syncs = new LinkedHashMap<>();
    records.forEach(
        (node, record) ->
            syncs.put(
                node,
                record.syncs().stream()
                    .map(each -> List.of(each.atMillis(), (long) each.count()))
                    .toList()));
    return syncs;
  }

  /** Returns what each victim of a fault has lost by it, if anything. */
  public Map<String, PowerLoss> losses(FaultSpan fault) {
    Map<String, PowerLoss> losses = new LinkedHashMap<>();
    long rounding = TimeUnit.MILLISECONDS.toNanos(ROUNDING_MILLIS);
    for (String node : records.keySet()) {
      if (fault.has(Impact.DROPS_UNSYNCED) && fault.victims().contains(node)) {
        records.get(node).losses().stream()
            .filter(loss -> fault.overlaps(nanos(loss) - rounding, nanos(loss)))
            .findFirst()
            .filter(loss -> !loss.droppedNothing())
            .ifPresent(loss -> losses.put(node, loss));
      }
    }
    return losses;
  }

  /** Returns the losses of all nodes. */
  public List<PowerLoss> losses() {
    return records.values().stream().flatMap(record -> record.losses().stream()).toList();
  }

  long lastLossNanos() {
    return losses().stream().mapToLong(DiskFindings::nanos).max().orElse(0);
  }

  /** Returns why the faults of the disks prove less than they should, if so. */
  Optional<Doubt> doubt() {
    for (String node : records.keySet()) {
      List<String> reasons = records.get(node).unmodelled();
      if (!reasons.isEmpty()) {
        return Optional.of(new Doubt.IncompleteLoss(Optional.of(node), reasons.getFirst()));
      }
    }
    return problem.isEmpty()
        ? Optional.empty()
        : Optional.of(new Doubt.IncompleteLoss(Optional.empty(), problem));
  }
}
