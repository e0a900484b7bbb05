package io.mq.ctl.cli.fault;

import io.mq.ctl.chaos.faults.LinkScope;
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.Settings;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.shared.id.NodeId;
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
    List<NodeId> selected = connected(cluster).resolve(nodes);
    LinkScope scope =
        new LinkScope(selected, cluster.state().nodeIds(), false, duration().millis());
    FaultPlan plan = PartitionFaults.ISOLATE.wiring().orElseThrow().plan(Settings.NONE, scope);
    return inject(cluster, plan, "Isolated " + names(selected));
  }
}
