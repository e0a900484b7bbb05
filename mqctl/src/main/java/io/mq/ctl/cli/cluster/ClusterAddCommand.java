package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.change.Membership;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster add}. */
@Command(
    name = "add",
    description = {
      "Add nodes to a running cluster",
      "",
      "New nodes catch up as learners, then get a vote. The cluster keeps serving. If",
      "interrupted, run the command again to finish. For an attached cluster, start the",
      "nodes yourself with mqnode --join, and give their URLs."
    },
    footer = {
      "  mqctl cluster add",
      "  mqctl cluster add -n 2",
      "  mqctl cluster add https://mq4.example:5001"
    })
final class ClusterAddCommand extends BaseCommand {

  @Option(
      names = {"-n", "--nodes"},
      paramLabel = "K",
      description = "Number of nodes to add (default: 1)")
  int count = 1;

  @Parameters(arity = "0..*", paramLabel = "URL", description = "New nodes of an attached cluster")
  List<String> urls = List.of();

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
  TimeSpan timeout = TimeSpan.parse("10m");

  @Override
  protected ExitCode run() {
    requireRange("-n", count, 1, Integer.MAX_VALUE);
    if (!urls.isEmpty() && spec.commandLine().getParseResult().hasMatchedOption("-n")) {
      throw ClusterException.usage("-n and URLs exclude each other.");
    }
    Membership membership = new Membership(cluster());
    List<NodeId> added =
        urls.isEmpty()
            ? membership.add(count, timeout.millis(), progress())
            : membership.join(urls, timeout.millis(), progress());
    note("Added " + names(added) + ".");
    noteInheritedFaults(membership.cluster(), added);
    return ExitCode.OK;
  }
}
