package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeHealth;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl kill-leader}. */
@Command(
    name = "kill-leader",
    description = "Kill the leader (SIGKILL)",
    footer = "  mqctl kill-leader")
public final class KillLeaderCommand extends BaseCommand {
  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    NodeHealth leader = cluster.leader();
    cluster.kill(List.of(leader.id()));
    note("Killed " + leader.id() + ", leader of term " + leader.term() + ".");
    return ExitCode.OK;
  }
}
