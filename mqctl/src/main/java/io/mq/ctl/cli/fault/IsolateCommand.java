package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.SortedSet;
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
    List<NodeId> selected = connected(cluster).resolve(nodes);
    SortedSet<Link> links = Link.between(selected, cluster.state().nodeIds(), true);
    if (links.isEmpty()) {
      throw ClusterException.usage("a cluster of one node has no links to cut.");
    }
    FaultPlan plan =
        FaultPlan.ofLinks(new Block(), links, FaultPlan.Options.lease(duration().millis()));
    return inject(cluster, plan, "Isolated " + names(selected));
  }
}
