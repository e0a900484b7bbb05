package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeHealth;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl pause-leader}. */
@Command(
    name = "pause-leader",
    hidden = true,
    description = "Suspend the leader (SIGSTOP)",
    footer = "  mqctl pause-leader")
public final class PauseLeaderCommand extends BaseCommand {
  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    NodeHealth leader = cluster.leader();
    cluster.pause(List.of(leader.id()));
    note("Paused " + leader.id() + ", leader of term " + leader.term() + ".");
    return ExitCode.OK;
  }
}
