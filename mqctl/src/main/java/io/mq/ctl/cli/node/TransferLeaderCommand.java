package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.shared.id.NodeId;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl transfer-leader}. */
@Command(
    name = "transfer-leader",
    description = "Transfer leadership to another node",
    footer = {"  mqctl transfer-leader", "  mqctl transfer-leader n3"})
public final class TransferLeaderCommand extends BaseCommand implements ActsOn {

  @Parameters(
      arity = "0..1",
      paramLabel = "NODE",
      description = "New leader (default: the follower with the most complete log)")
  String node;

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 5s)")
  TimeSpan timeout = TimeSpan.parse("5s");

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    Optional<NodeId> target =
        node == null ? Optional.empty() : Optional.of(selectOne(cluster, node));
    NodeHealth leader = cluster.transferLeader(target, timeout.millis());
    note(leader.id() + " leads term " + leader.term() + ".");
    return ExitCode.OK;
  }

  @Override
  public boolean actsOn(RunState state) {
    return state == RunState.RUNNING;
  }
}
