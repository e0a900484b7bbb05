package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl start}. */
@Command(
    name = "start",
    description = "Start nodes and wait until they respond",
    footer = {"  mqctl start n2", "  mqctl start all"})
public final class StartCommand extends NodesCommand {

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 60s)")
  TimeSpan timeout = TimeSpan.parse("60s");

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    cluster.start(selected, timeout.millis(), progress());
    note(names(selected) + (selected.size() == 1 ? " is running." : " are running."));
    return ExitCode.OK;
  }
}
