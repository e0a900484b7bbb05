package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl isolate-leader}. */
@Command(
    name = "isolate-leader",
    hidden = true,
    description = "Disconnect the leader from all others, but not from clients",
    footer = {"  mqctl isolate-leader", "  mqctl isolate-leader --lease 10s"})
public final class IsolateLeaderCommand extends InjectingCommand {
  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    return isolate(cluster, List.of(cluster.leader().id()));
  }
}
