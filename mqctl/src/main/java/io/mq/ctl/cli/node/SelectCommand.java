package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl select}. */
@Command(
    name = "select",
    description = "Print the nodes that a selector such as followers matches",
    footer = {"  mqctl select leader", "  mqctl kill $(mqctl select random)"})
public final class SelectCommand extends NodesCommand {
  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    printer().texts("nodes", selected.stream().map(NodeId::toString).toList());
    return ExitCode.OK;
  }
}
