package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster detach}. */
@Command(
    name = "detach",
    description = {
      "Forget an attached cluster",
      "",
      "Its nodes keep running, and keep their data."
    },
    footer = "  mqctl cluster detach prod")
final class ClusterDetachCommand extends BaseCommand {

  @Parameters(
      arity = "0..1",
      paramLabel = "CLUSTER",
      description = "Name (default: the cluster in use)")
  String name;

  @Override
  protected ExitCode run() {
    Clusters clusters = context().clusters();
    Cluster cluster =
        name == null ? cluster() : clusters.open(clusters.home().choose(Optional.of(name)));
    cluster.detach();
    var _ = clusters.home().forgetIfGone();
    note("Detached cluster " + cluster.folder().name() + "; its nodes and data are untouched.");
    return ExitCode.OK;
  }
}
