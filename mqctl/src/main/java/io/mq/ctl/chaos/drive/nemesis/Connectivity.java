package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.faults.DiskFaults;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Says which nodes can all reach each other under the faults of a storm. Pure. */
final class Connectivity {

  /** An active fault, and the nodes that it was aimed at. */
  record Fault(FaultKind kind, List<NodeId> nodes) {

    /**
     * Returns true if it leaves each link either sound or dead. A node that is only partly cut off
     * may rightly disturb the others, and a paused one leaves their writes to it blocked.
     */
    boolean isComplete() {
      return kind.equals(PartitionFaults.PARTITION) || takesNodesAway();
    }

    private boolean takesNodesAway() {
      return kind.equals(PartitionFaults.ISOLATE)
          || kind.equals(ProcessFaults.KILL)
          || kind.equals(DiskFaults.POWER_LOSS);
    }
  }

  private Connectivity() {}

  /**
   * Returns a majority that is up and connected, if all other nodes are down or cut off from it.
   */
  static Optional<List<NodeId>> majority(List<NodeId> all, List<Fault> faults) {
    if (!faults.stream().allMatch(Fault::isComplete)) {
      return Optional.empty();
    }
    Map<List<Boolean>, List<NodeId>> groups = new HashMap<>();
    for (NodeId node : all) {
      if (faults.stream().noneMatch(it -> it.takesNodesAway() && it.nodes().contains(node))) {
        List<Boolean> sides = faults.stream().map(it -> it.nodes().contains(node)).toList();
        groups.computeIfAbsent(sides, _ -> new ArrayList<>()).add(node);
      }
    }
    return groups.values().stream().filter(it -> 2 * it.size() > all.size()).findFirst();
  }
}
