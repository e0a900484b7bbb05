package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl isolate}. */
@Command(
    name = "isolate",
    description = "Disconnect nodes from all others, but not from clients",
    footer = {"  mqctl isolate n3", "  mqctl when 'leader(n3) and lag(n2) > 50' isolate n3"})
public final class IsolateCommand extends InjectingCommand {

  @Parameters(arity = "1..*", paramLabel = "NODE", description = NodesCommand.SELECTORS)
  List<String> nodes;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    return isolate(cluster, select(cluster, nodes));
  }
}
