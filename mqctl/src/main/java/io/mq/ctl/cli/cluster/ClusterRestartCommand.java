package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.RollingRestart;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl cluster restart}. */
@Command(
    name = "restart",
    description = "Stop all nodes gracefully and start them again",
    footer = "  mqctl cluster restart --rolling")
final class ClusterRestartCommand extends BaseCommand {

  @Option(
      names = "--rolling",
      description =
          "Restart one node at a time, the leader last, so that the cluster keeps serving")
  boolean rolling;

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout per node (default: 60s)")
  TimeSpan timeout = TimeSpan.parse("60s");

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    if (rolling) {
      List<NodeId> restarted =
          new RollingRestart(cluster, STOP_MILLIS, timeout.millis(), progress()).run();
      note("Restarted " + names(restarted) + ", one at a time.");
    } else {
      List<NodeId> all = cluster.state().nodeIds();
      cluster.stop(all, STOP_MILLIS, briefProgress());
      cluster.startAll(timeout.millis(), briefProgress());
      note("Restarted " + names(all) + ".");
    }
    return ExitCode.OK;
  }
}
