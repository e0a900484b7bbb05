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

/** {@code mqctl kill}. */
@Command(
    name = "kill",
    description = "Kill nodes (SIGKILL), like a crash",
    footer = {"  mqctl kill n2", "  mqctl kill leader n3 --for 10s"})
public final class KillCommand extends NodesCommand implements ActsOn {

  @Mixin OutageTime outage;

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    return report(
        "Killed",
        selected,
        outage.limit(cluster, selected, Ending.START, () -> cluster.kill(selected)),
        outage.words());
  }

  @Override
  public boolean actsOn(RunState state) {
    return state != RunState.DOWN;
  }
}
