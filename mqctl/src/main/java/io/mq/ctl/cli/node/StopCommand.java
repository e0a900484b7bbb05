package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OutageTimer.Ending;
import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code mqctl stop}. */
@Command(
    name = "stop",
    description = "Stop nodes gracefully (SIGTERM)",
    footer = {"  mqctl stop n2", "  mqctl stop leader"})
public final class StopCommand extends NodesCommand implements ActsOn {

  @Mixin OutageTime outage;

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    List<NodeId> stopped =
        outage.limit(
            cluster,
            selected,
            Ending.START,
            () -> cluster.stop(selected, STOP_MILLIS, briefProgress()));
    return report("Stopped", selected, stopped, outage.words());
  }

  @Override
  public boolean actsOn(RunState state) {
    return state != RunState.DOWN;
  }
}
