package io.mq.node.sim.plan;

import static io.mq.node.sim.plan.FaultKind.BIT_ROT;
import static io.mq.node.sim.plan.FaultKind.CLIENT_LOSS;
import static io.mq.node.sim.plan.FaultKind.CLOCK_DRIFT;
import static io.mq.node.sim.plan.FaultKind.CRASH_IN_DISK_OPERATION;
import static io.mq.node.sim.plan.FaultKind.CUT_FILE;
import static io.mq.node.sim.plan.FaultKind.DELAY;
import static io.mq.node.sim.plan.FaultKind.DELETED_FILE;
import static io.mq.node.sim.plan.FaultKind.DUPLICATION;
import static io.mq.node.sim.plan.FaultKind.FAILING_FORCE;
import static io.mq.node.sim.plan.FaultKind.FULL_DISK;
import static io.mq.node.sim.plan.FaultKind.HUNG_DISK;
import static io.mq.node.sim.plan.FaultKind.KILL;
import static io.mq.node.sim.plan.FaultKind.LINK_RESET;
import static io.mq.node.sim.plan.FaultKind.LOSS;
import static io.mq.node.sim.plan.FaultKind.LOST_DISK;
import static io.mq.node.sim.plan.FaultKind.MEMBER_CHANGE;
import static io.mq.node.sim.plan.FaultKind.OLD_COPY;
import static io.mq.node.sim.plan.FaultKind.ONE_WAY_CUT;
import static io.mq.node.sim.plan.FaultKind.OTHER_DISK;
import static io.mq.node.sim.plan.FaultKind.PARTITION;
import static io.mq.node.sim.plan.FaultKind.POWER_LOSS;
import static io.mq.node.sim.plan.FaultKind.REORDERING;
import static io.mq.node.sim.plan.FaultKind.RESTART_SEVERAL;
import static io.mq.node.sim.plan.FaultKind.SLOW_DISK;
import static io.mq.node.sim.plan.FaultKind.STALL;
import static io.mq.node.sim.plan.FaultKind.TRANSFER;
import static io.mq.node.sim.plan.FaultKind.UPGRADE;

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
  /** Only the careless operator. */
  OPERATOR(1),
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
      case OPERATOR -> EnumSet.of(FaultKind.OPERATOR);
      case NETWORK ->
          EnumSet.of(
              DELAY,
              LOSS,
              DUPLICATION,
              REORDERING,
              PARTITION,
              ONE_WAY_CUT,
              LINK_RESET,
              CLIENT_LOSS,
              TRANSFER);
      case DISK ->
          EnumSet.of(
              BIT_ROT,
              CUT_FILE,
              DELETED_FILE,
              SLOW_DISK,
              HUNG_DISK,
              FAILING_FORCE,
              FULL_DISK,
              POWER_LOSS,
              CRASH_IN_DISK_OPERATION);
      case CRASH ->
          EnumSet.of(
              KILL,
              POWER_LOSS,
              CRASH_IN_DISK_OPERATION,
              RESTART_SEVERAL,
              SLOW_DISK,
              TRANSFER,
              UPGRADE);
      case CLOCK -> EnumSet.of(CLOCK_DRIFT, STALL, CLIENT_LOSS, LINK_RESET, TRANSFER);
      case SWAP ->
          EnumSet.of(
              LOST_DISK,
              OLD_COPY,
              OTHER_DISK,
              PARTITION,
              KILL,
              POWER_LOSS,
              CRASH_IN_DISK_OPERATION);
      case CHURN ->
          EnumSet.of(
              MEMBER_CHANGE,
              TRANSFER,
              DELAY,
              LOSS,
              PARTITION,
              KILL,
              POWER_LOSS,
              RESTART_SEVERAL,
              UPGRADE);
    };
  }

  /**
   * Finds a profile by name.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public static Profile of(String name) {
    return Names.find(values(), Profile::describe, name);
  }

  /** Returns the name on the command line. */
  public String describe() {
    return name().toLowerCase(Locale.ROOT);
  }
}
