package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl pause}. */
@Command(
    name = "pause",
    description = "Suspend nodes (SIGSTOP), as if they hung",
    footer = {"  mqctl pause n2", "  mqctl pause followers"})
public final class PauseCommand extends NodesCommand {
  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    return report("Paused", selected, cluster.pause(selected));
  }
}
