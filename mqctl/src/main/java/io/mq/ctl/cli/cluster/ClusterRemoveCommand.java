package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.Membership;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl cluster remove}. */
@Command(
    name = "remove",
    description = {
      "Remove nodes from the cluster and delete their data",
      "",
      "Nodes that are down can be removed, too. Ids of removed nodes are not reused.",
      "The nodes of an attached cluster keep running, and keep their data."
    },
    footer = "  mqctl cluster remove n4 n5")
final class ClusterRemoveCommand extends NodesCommand implements Destructive {

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 60s)")
  TimeSpan timeout = TimeSpan.parse("60s");

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    HeldFault.endOn(cluster.folder(), selected);
    new Membership(cluster).remove(selected, STOP_MILLIS, timeout.millis(), progress());
    note(describe(cluster, selected));
    return ExitCode.OK;
  }

  static String describe(Cluster cluster, List<NodeId> removed) {
    return "Removed "
        + names(removed)
        + (cluster.host().can(Ability.PROCESSES)
            ? "."
            : " from the members; no process was stopped, and no data was deleted.");
  }
}
