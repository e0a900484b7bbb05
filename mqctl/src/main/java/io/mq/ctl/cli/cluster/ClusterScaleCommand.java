package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.Membership;
import io.mq.ctl.cluster.config.ClusterFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster scale}. */
@Command(
    name = "scale",
    description = {
      "Add or remove nodes until the cluster has N voters",
      "",
      "Removes nodes that are down first, then those with the highest numbers. On",
      "Kubernetes, it removes those of the last pods."
    },
    footer = "  mqctl cluster scale 7")
final class ClusterScaleCommand extends BaseCommand implements Destructive {

  @Parameters(paramLabel = "N", description = "Number of nodes")
  int wanted;

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
  TimeSpan timeout = TimeSpan.parse("10m");

  @Override
  public boolean destroys(Cluster cluster) {
    return wanted < cluster.currentState().nodes().size();
  }

  @Override
  protected ExitCode run() {
    requireRange("N", wanted, 1, ClusterFile.MAX_NODES);
    Cluster cluster = cluster();
    Membership.Scaled done =
        new Membership(cluster).scale(wanted, STOP_MILLIS, timeout.millis(), progress());
    if (!done.removed().isEmpty()) {
      note(ClusterRemoveCommand.describe(cluster, done.removed()));
    }
    if (!done.added().isEmpty()) {
      note("Added " + names(done.added()) + ".");
      noteInheritedFaults(cluster, done.added());
    }
    note("The cluster has " + count(wanted, "node") + ".");
    return ExitCode.OK;
  }
}
