package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;

/** Base class of commands that clear faults. */
abstract class ClearingCommand extends BaseCommand {

  private boolean hasEndedHeldFaults;

  /** Ends the faults that other runs of mqctl hold, such as a failover. */
  final void endHeldFaults(Cluster cluster) {
    for (HeldFault fault : HeldFault.endAll(cluster.folder())) {
      List<NodeId> victims =
          fault.nodes().stream().flatMap(it -> NodeId.parse(it).stream()).toList();
      note("Ended " + fault.kind() + " on " + names(victims) + ".");
      hasEndedHeldFaults = true;
    }
  }

  /** Clears the faults of nodes, and if wanted says how to bring back those that are stopped. */
  final ExitCode clear(Cluster cluster, List<NodeId> selected, boolean reminds) {
    Faults.Outcome result;
    try (Faults faults = new Faults(cluster)) {
      result = faults.heal(selected);
    }
    List<NodeId> paused = inState(cluster, selected, RunState.PAUSED);
    List<NodeId> down = inState(cluster, selected, RunState.DOWN);
    result
        .failed()
        .forEach((node, why) -> {
          if (!paused.contains(node) && !down.contains(node)) {
            warn("cannot reach " + node + ": " + why + ".");
          }
        });
    if (!result.succeeded().isEmpty() && (result.count() > 0 || !hasEndedHeldFaults)) {
      noteCleared(cluster, result);
    }
    if (reminds) {
      remind(down, "still down; run mqctl heal --all.", result);
      remind(paused, "still paused; run mqctl heal --all.", result);
    }
    return result.succeeded().isEmpty() ? ExitCode.UNREACHABLE : ExitCode.OK;
  }

  private void noteCleared(Cluster cluster, Faults.Outcome result) {
    List<NodeId> all = cluster.state().nodeIds();
    List<NodeId> others = new ArrayList<>(all);
    others.removeAll(result.succeeded().keySet());
    if (result.count() == 0) {
      note("Found no fault to clear.");
    } else if (!inState(cluster, others, RunState.DOWN).equals(others)) {
      // Both ends block a link, so a partition may last.
      note("Cleared the faults on " + names(List.copyOf(result.succeeded().keySet())) + " only.");
    } else {
      List<FaultSummary> cleared = FaultSummary.of(result.succeeded(), all);
      cleared.stream()
          .filter(FaultSummary::isPartition)
          .forEach(it -> note("Healed the " + it.text() + "."));
      List<FaultSummary> rest = cleared.stream().filter(it -> !it.isPartition()).toList();
      if (!rest.isEmpty()) {
        note(
            rest.size() == 1
                ? "Cleared the fault \"" + rest.getFirst().text() + "\"."
                : "Cleared " + count(rest.size(), "fault") + ".");
      }
    }
  }

  /** Says it even with {@code --quiet} if one of the nodes was not reached. */
  private void remind(List<NodeId> nodes, String what, Faults.Outcome result) {
    if (nodes.stream()
        .anyMatch(it -> result.failed().containsKey(it) || result.deferred().contains(it))) {
      warn(are(nodes, what));
    } else if (!nodes.isEmpty()) {
      note(are(nodes, what));
    }
  }
}
