package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.change.Membership;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl cluster add}. */
@Command(
    name = "add",
    description = {
      "Add nodes to a running cluster",
      "",
      "New nodes catch up as learners, then get a vote. The cluster keeps serving. If",
      "interrupted, run the command again to finish."
    },
    footer = {"  mqctl cluster add", "  mqctl cluster add -n 2"})
final class ClusterAddCommand extends BaseCommand {

  @Option(
      names = {"-n", "--nodes"},
      paramLabel = "K",
      description = "Number of nodes to add (default: 1)")
  int count = 1;

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
  TimeSpan timeout = TimeSpan.parse("10m");

  @Override
  protected ExitCode run() {
    requireRange("-n", count, 1, Integer.MAX_VALUE);
    note(
        "Added " + names(new Membership(cluster()).add(count, timeout.millis(), progress())) + ".");
    return ExitCode.OK;
  }
}
