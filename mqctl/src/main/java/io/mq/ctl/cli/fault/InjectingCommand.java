package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.SortedSet;
import picocli.CommandLine.Option;

/** Base class of commands that inject a fault. */
abstract class InjectingCommand extends BaseCommand {

  @Option(
      names = "--lease",
      paramLabel = "TIME",
      description = "Time after which the nodes clear the fault (default: 10m, maximum: 60m)")
  TimeSpan lease = TimeSpan.parse("10m");

  final ExitCode inject(Cluster cluster, FaultPlan plan, String done) {
    confirmFaults(cluster);
    try (Faults faults = new Faults(cluster.state())) {
      Faults.Outcome result = faults.apply(plan);
      List<NodeId> missing = plan.missing(result.failed().keySet());
      missing.forEach(
          node -> warn(node + " did not inject it: " + result.failed().get(node) + "."));
      if (result.succeeded().isEmpty()) {
        return result.refused().isEmpty() ? ExitCode.UNREACHABLE : ExitCode.FAILED;
      }
      if (!missing.isEmpty()) {
        warn(
            names(List.copyOf(result.succeeded().keySet()))
                + " did, for "
                + lease
                + ", or until mqctl heal.");
        return ExitCode.FAILED;
      }
      note(done + " for " + lease + ", or until mqctl heal.");
      return ExitCode.OK;
    }
  }

  final ExitCode isolate(Cluster cluster, List<NodeId> nodes) {
    List<NodeId> all = cluster.state().nodeIds();
    SortedSet<Link> links = Link.between(nodes, all, true);
    if (links.isEmpty()) {
      throw ClusterException.usage("a cluster of one node has no links to cut.");
    }
    FaultPlan plan = FaultPlan.ofLinks(new Block(), links, FaultPlan.Options.lease(lease.millis()));
    return inject(cluster, plan, "Isolated " + names(nodes));
  }
}
