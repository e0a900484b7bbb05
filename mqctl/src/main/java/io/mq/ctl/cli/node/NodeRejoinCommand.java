package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.Membership;
import io.mq.ctl.cluster.change.ProgramMembership;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl node rejoin}. */
@Command(
    name = "rejoin",
    description = {
      "Replace a node that has lost its data",
      "",
      "Removes the node and adds it again on the same ports, with an empty disk and a",
      "new id, because its votes are lost with its data. Data that a local mqnode still",
      "has is moved aside. A node of another program is erased and keeps its name; this",
      "needs the field members in the cluster file."
    },
    footer = "  mqctl node rejoin n3")
final class NodeRejoinCommand extends BaseCommand implements Destructive {

  @Parameters(paramLabel = "NODE", description = "Node to replace, such as n3")
  String node;

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
  TimeSpan timeout = TimeSpan.parse("10m");

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    Optional<ProgramMembership> members = ProgramMembership.of(cluster);
    if (members.isPresent()) {
      NodeId selected = selectOne(cluster, node);
      HeldFault.endOn(cluster.folder(), List.of(selected));
      members.get().replace(selected, timeout.millis(), progress());
      note(selected + " is back.");
      return ExitCode.OK;
    }
    Optional<NodeId> resumed =
        NodeId.parse(node)
            .flatMap(
                gone -> new Membership(cluster).resumeRejoin(gone, timeout.millis(), progress()));
    if (resumed.isPresent()) {
      note(node + " is back as " + resumed.get() + ".");
      return ExitCode.OK;
    }
    NodeId old = selectOne(cluster, node);
    HeldFault.endOn(cluster.folder(), List.of(old));
    boolean hadFaults =
        new FaultFile(cluster.folder())
            .read().stream().anyMatch(fault -> fault.node().equals(old) && fault.outlivesProcess());
    NodeId replacement =
        new Membership(cluster).rejoin(old, STOP_MILLIS, timeout.millis(), progress());
    note(old + " is back as " + replacement + ".");
    if (hadFaults) {
      note("The faults of " + old + " have ended, because " + replacement + " is a new node.");
    }
    noteInheritedFaults(cluster, List.of(replacement));
    return ExitCode.OK;
  }
}
