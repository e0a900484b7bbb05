package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code mqctl elect}. */
@Command(
    name = "elect",
    description = {
      "Make nodes start an election now",
      "",
      "Several nodes start at the same moment and split the vote."
    },
    footer = {"  mqctl elect n2", "  mqctl elect followers"})
public final class ElectCommand extends NodesCommand implements ActsOn {
  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    confirmFaults(cluster);
    Map<NodeId, String> failed = cluster.startElections(selected);
    failed.forEach((node, why) -> warn(node + " did not start an election: " + why + "."));
    List<NodeId> started = selected.stream().filter(node -> !failed.containsKey(node)).toList();
    if (started.isEmpty()) {
      return ExitCode.FAILED;
    }
    note(names(started) + " started an election.");
    return ExitCode.OK;
  }

  @Override
  public boolean actsOn(RunState state) {
    return state == RunState.RUNNING;
  }
}
