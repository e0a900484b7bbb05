package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OlderNodes;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl restart}. */
@Command(
    name = "restart",
    description = "Stop nodes gracefully and start them again",
    footer = {"  mqctl restart n2", "  mqctl restart all"})
public final class RestartCommand extends NodesCommand {

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Timeout of the start (default: 60s)")
  TimeSpan timeout = TimeSpan.parse("60s");

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    OlderNodes.requireNoneBesides(cluster, selected);
    HeldFault.endOn(cluster.folder(), selected);
    cluster.stop(selected, STOP_MILLIS, briefProgress());
    cluster.start(selected, timeout.millis(), briefProgress());
    note("Restarted " + names(selected) + ".");
    return ExitCode.OK;
  }
}
