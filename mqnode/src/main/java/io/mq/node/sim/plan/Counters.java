package io.mq.node.sim.plan;

import java.util.EnumMap;
import java.util.Map;

/** Statistics of one or more runs. Not thread-safe. */
public final class Counters {

  /** Finished runs. */
  public long seeds;

  /** Simulated time. */
  public long simulatedNanos;

  /** Simulated events. */
  public long steps;

  /** Elected leaders. */
  public long elections;

  /** Committed log entries. */
  public long committedEntries;

  /** Crashed nodes. */
  public long crashes;

  /** Finished operations of clients. */
  public long operations;

  /** Requests with the operations of several sessions. */
  public long sharedRequests;

  /** Those whose reply was lost after only some of their operations were done. */
  public long halfAppliedRequests;

  /** Snapshots taken. */
  public long snapshots;

  /** Snapshots installed from a leader. */
  public long installations;

  /** Repaired disks. */
  public long repairs;

  private final Map<FaultKind, Long> faults = new EnumMap<>(FaultKind.class);

  public void fault(FaultKind kind) {
    faults.merge(kind, 1L, Long::sum);
  }

  /** Returns how many faults of a kind were injected. */
  public long faults(FaultKind kind) {
    return faults.getOrDefault(kind, 0L);
  }

  /** Adds the statistics of other runs. */
  public void add(Counters other) {
    seeds += other.seeds;
    simulatedNanos += other.simulatedNanos;
    steps += other.steps;
    elections += other.elections;
    committedEntries += other.committedEntries;
    crashes += other.crashes;
    operations += other.operations;
    sharedRequests += other.sharedRequests;
    halfAppliedRequests += other.halfAppliedRequests;
    snapshots += other.snapshots;
    installations += other.installations;
    repairs += other.repairs;
    other.faults.forEach((kind, count) -> faults.merge(kind, count, Long::sum));
  }
}
