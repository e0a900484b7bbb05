package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.faults.FaultKind.Impact;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** All kinds of faults, in the order of the help and the manual. */
public final class FaultCatalog {

  private static final List<FaultKind> ALL =
      new CopyOnWriteArrayList<>(
          List.of(
              ProcessFaults.KILL,
              ProcessFaults.TERMINATE,
              ProcessFaults.RESTART,
              ProcessFaults.LONG_STOP,
              ProcessFaults.CRASH_LOOP,
              ProcessFaults.PAUSE,
              NetworkOutages.CUT_OFF,
              NetworkOutages.LONG_CUT,
              NetworkOutages.RESET,
              NetworkOutages.LONG_RESET,
              NetworkOutages.SLOW,
              PartitionFaults.PARTITION,
              PartitionFaults.ONE_WAY,
              PartitionFaults.ISOLATE,
              PartitionFaults.MAJORITY_RING,
              PartitionFaults.BRIDGE,
              PartitionFaults.MINORITY_THIRD,
              PartitionFaults.RANDOM_CUT,
              LinkFaults.BLOCK,
              LinkFaults.DELAY,
              LinkFaults.DROP,
              LinkFaults.DUPLICATE,
              LinkFaults.REORDER,
              LinkFaults.BANDWIDTH,
              LinkFaults.RESET,
              ClientLinkFaults.CUT,
              ClientLinkFaults.DELAY,
              ClientLinkFaults.DROP,
              ClientLinkFaults.LOST_REPLY,
              DiskFaults.POWER_LOSS,
              DiskFaults.SLOW_FORCE,
              DiskFaults.FAIL_FORCE,
              DiskFaults.FULL_DISK,
              DiskFaults.BIT_FLIP,
              DiskFaults.TORN_TAIL,
              ClockFaults.DRIFT,
              ClockFaults.JUMP,
              DiskFaults.TRUNCATE,
              MemberFaults.WIPE,
              MemberFaults.MEMBERSHIP,
              ElectionFaults.TRANSFER,
              ElectionFaults.ELECTION,
              ElectionFaults.STALE_LEADER,
              ElectionFaults.STALE_CANDIDATE,
              StormFault.KIND,
              ClientFaults.LOAD,
              ClientFaults.PAUSE,
              ClientFaults.TIMEOUT));

  static {
    ALL.addAll(ALL.indexOf(ProcessFaults.PAUSE) + 1, MachineFaults.ALL);
  }

  private FaultCatalog() {}

  /** Adds a fault for a test, and returns what removes it again. */
  static Runnable register(FaultKind kind) {
    ALL.add(kind);
    return () -> ALL.remove(kind);
  }

  /** Returns all faults. */
  public static List<FaultKind> all() {
    return List.copyOf(ALL);
  }

  /** Returns the fault that has this name or alias. */
  public static Optional<FaultKind> find(String name) {
    return ALL.stream().filter(kind -> kind.isNamed(name)).findFirst();
  }

  /**
   * Returns true if a fault in a history has one of these impacts. The faults of other tools have
   * none.
   */
  public static boolean has(String name, Impact... impacts) {
    return ALL.stream().anyMatch(kind -> kind.isNamed(name) && kind.has(impacts));
  }
}
