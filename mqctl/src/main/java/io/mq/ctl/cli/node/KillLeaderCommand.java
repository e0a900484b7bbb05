package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OutageTimer.Ending;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code mqctl kill-leader}. */
@Command(
    name = "kill-leader",
    description = "Kill the leader (SIGKILL)",
    footer = "  mqctl kill-leader")
public final class KillLeaderCommand extends BaseCommand {

  @Mixin OutageTime outage;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    NodeHealth leader = cluster.leader();
    List<NodeId> nodes = List.of(leader.id());
    var _ = outage.limit(cluster, nodes, Ending.START, () -> cluster.kill(nodes));
    String duration = outage.time == null ? "" : "," + outage.words();
    note("Killed " + leader.id() + ", leader of term " + leader.term() + duration + ".");
    return ExitCode.OK;
  }
}
