package io.mq.node.sim;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** A set of fault kinds from which each run draws some. */
public enum Profile {
  /** All kinds. */
  DEFAULT(0.45),
  /** No faults. */
  CALM(0),
  /** Network faults and partitions. */
  NETWORK(0.75),
  /** Disk faults and power losses. */
  DISK(0.7),
  /** Crashes and upgrades of processes and machines. */
  CRASH(0.8),
  /** Clock drift and frozen processes. */
  CLOCK(0.9),
  /** Membership changes and leadership transfers during network faults and crashes. */
  CHURN(0.6),
  /** Nodes that start on the wrong disk, during partitions and crashes. */
  SWAP(0.7),
  /** No faults and a single client, to be watched. */
  DEMO(0);

  private final double share;

  Profile(double share) {
    this.share = share;
  }

  /** Returns the probability that a run has a given kind. */
  double share(FaultKind kind) {
    // A cluster that lacks disks stands still, which leaves less time for the other faults.
    return this == DEFAULT && kind.swapsDisk() ? share / 3 : share;
  }

  /** Returns the kinds that a run may have. */
  public Set<FaultKind> kinds() {
    return switch (this) {
      case DEFAULT -> EnumSet.allOf(FaultKind.class);
      case CALM, DEMO -> EnumSet.noneOf(FaultKind.class);
      case NETWORK ->
          EnumSet.of(
              FaultKind.DELAY,
              FaultKind.LOSS,
              FaultKind.DUPLICATION,
              FaultKind.REORDERING,
              FaultKind.PARTITION,
              FaultKind.ONE_WAY_CUT,
              FaultKind.LINK_RESET,
              FaultKind.CLIENT_LOSS,
              FaultKind.TRANSFER);
      case DISK ->
          EnumSet.of(
              FaultKind.BIT_ROT,
              FaultKind.CUT_FILE,
              FaultKind.DELETED_FILE,
              FaultKind.SLOW_DISK,
              FaultKind.HUNG_DISK,
              FaultKind.FAILING_FORCE,
              FaultKind.FULL_DISK,
              FaultKind.POWER_LOSS,
              FaultKind.CRASH_IN_DISK_OPERATION);
      case CRASH ->
          EnumSet.of(
              FaultKind.KILL,
              FaultKind.POWER_LOSS,
              FaultKind.CRASH_IN_DISK_OPERATION,
              FaultKind.RESTART_SEVERAL,
              FaultKind.SLOW_DISK,
              FaultKind.TRANSFER,
              FaultKind.UPGRADE);
      case CLOCK ->
          EnumSet.of(
              FaultKind.CLOCK_DRIFT,
              FaultKind.STALL,
              FaultKind.CLIENT_LOSS,
              FaultKind.LINK_RESET,
              FaultKind.TRANSFER);
      case SWAP ->
          EnumSet.of(
              FaultKind.LOST_DISK,
              FaultKind.OLD_COPY,
              FaultKind.OTHER_DISK,
              FaultKind.PARTITION,
              FaultKind.KILL,
              FaultKind.POWER_LOSS,
              FaultKind.CRASH_IN_DISK_OPERATION);
      case CHURN ->
          EnumSet.of(
              FaultKind.MEMBER_CHANGE,
              FaultKind.TRANSFER,
              FaultKind.DELAY,
              FaultKind.LOSS,
              FaultKind.PARTITION,
              FaultKind.KILL,
              FaultKind.POWER_LOSS,
              FaultKind.RESTART_SEVERAL,
              FaultKind.UPGRADE);
    };
  }

  /**
   * Finds a profile by name.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public static Profile of(String name) {
    return Run.find(values(), Profile::describe, name);
  }

  /** Returns the name on the command line. */
  public String describe() {
    return name().toLowerCase(Locale.ROOT);
  }
}
