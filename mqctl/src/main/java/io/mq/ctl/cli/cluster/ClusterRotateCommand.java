package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.change.PodRotation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl cluster rotate}. */
@Command(
    name = "rotate",
    description = {
      "Replace the cluster secret and admin token on Kubernetes",
      "",
      "Replaces all pods twice, one at a time, so that the cluster keeps serving. If it",
      "is interrupted, run it again."
    },
    footer = "  mqctl cluster rotate")
final class ClusterRotateCommand extends BaseCommand {

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Timeout for replacing all pods once (default: 15m)")
  TimeSpan timeout = TimeSpan.parse("15m");

  @Override
  protected ExitCode run() {
    PodRotation.run(cluster(), timeout.millis(), progress());
    note(
        "Replaced the cluster secret and the admin token. On other machines, run mqctl cluster"
            + " up.");
    return ExitCode.OK;
  }
}
