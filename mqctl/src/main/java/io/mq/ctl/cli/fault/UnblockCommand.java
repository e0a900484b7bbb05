package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code mqctl unblock}. */
@Command(
    name = "unblock",
    description = {
      "Let messages pass between a node and a peer again",
      "",
      "Uses the admin endpoint of both nodes, /admin/faults. Also opens that link of a",
      "partition. All other faults stay; mqctl heal clears those."
    },
    footer = {"  mqctl unblock n1 n2", "  mqctl unblock n1 all"})
public final class UnblockCommand extends BaseCommand {

  @Mixin LinkEnds ends;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    SortedSet<Link> links = ends.links(cluster, selectors(cluster), true);
    Faults.Outcome result;
    try (Faults faults = new Faults(cluster)) {
      result = faults.unblock(links);
    }
    List<NodeId> failed = new ArrayList<>(result.failed().keySet());
    if (!result.succeeded().isEmpty()) {
      failed.removeAll(inState(cluster, failed, RunState.DOWN)); // Pods start without faults.
    }
    for (NodeId node : failed) {
      warn(
          "%s may still block the link (%s); repeat the command when it answers."
              .formatted(node, result.failed().get(node)));
    }
    if (!failed.isEmpty()) {
      return result.succeeded().isEmpty() && result.refused().isEmpty()
          ? ExitCode.UNREACHABLE
          : ExitCode.FAILED;
    }
    note(
        (result.count() == 0 ? "Found no block on " : "Unblocked ")
            + LinkEnds.describe(links)
            + ".");
    return ExitCode.OK;
  }
}
