package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Link;
import io.mq.shared.fault.Effect.Block;
import java.util.SortedSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code mqctl block}. */
@Command(
    name = "block",
    description = {
      "Block all messages between a node and a peer",
      "",
      "Uses the admin endpoint of both nodes, PUT /admin/faults. Their other peers and",
      "the clients still reach them. For one direction, see mqctl help fault add block."
    },
    footer = {"  mqctl block n1 n2", "  mqctl block leader follower --for 30s"})
public final class BlockCommand extends InjectingCommand {

  @Mixin LinkEnds ends;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    SortedSet<Link> links = ends.links(cluster, injectors(cluster), false);
    FaultPlan plan =
        FaultPlan.ofLinks(new Block(), links, FaultPlan.Options.lease(duration().millis()));
    return inject(cluster, plan, "Blocked " + LinkEnds.describe(links));
  }
}
