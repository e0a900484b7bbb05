package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.PacketCount;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl fault list}. */
@Command(
    name = "list",
    description = {
      "List active faults, as reported by the nodes",
      "",
      "A partition or a blocked link is one row. -v and -o list the part of each node.",
      "mqctl fault clear NODE --id ID clears one fault."
    },
    footer = {"  mqctl fault list", "  mqctl fault list --links -o json"})
final class FaultListCommand extends BaseCommand {

  @Option(names = "--links", description = "List the packets on each link of a sandbox instead")
  boolean byLink;

  @Override
  protected ExitCode run() {
    String duration = isTable() ? "for_ms" : "lease_ms";
    Table table =
        byLink
            ? new Table(
                "node", "id", "effect", "from", "to", "seen", "affected", "overflowed", "missed")
            : new Table("node", "id", "effect", "fault", duration, "remaining_ms", "evidence");
    BiConsumer<NodeId, FaultView> add =
        byLink
            ? (node, view) -> addLinks(table, node, view)
            : (node, view) -> add(table, node, view);
    ClusterState state = cluster().currentState();
    Faults.Outcome result = Faults.list(state);
    result.succeeded().forEach((node, views) -> views.forEach(view -> add.accept(node, view)));
    if (isTable() && !byLink && !isVerbose()) {
      printer().rows(summary(result, state));
    } else {
      printer().rows(byLink ? table : table.optional(duration, "effect"));
    }
    result.failed().forEach((node, why) -> warn("cannot reach " + node + ": " + why + "."));
    return result.succeeded().isEmpty() ? ExitCode.UNREACHABLE : ExitCode.OK;
  }

  private static Table summary(Faults.Outcome listed, ClusterState state) {
    Table table = new Table("fault", "ends_in", "affected");
    List<FaultSummary> faults = FaultSummary.of(listed.succeeded(), state.nodeIds());
    for (FaultSummary fault : faults) {
      table.add(
          fault.text(),
          Durations.readable(fault.remainingMillis()),
          fault.evidence().map(FaultEvidence::describe).orElse(null));
    }
    return faults.stream().allMatch(fault -> fault.id().isEmpty())
        ? table
        : table.with("id", faults.stream().map(fault -> fault.id().orElse(null)).toList());
  }

  private void add(Table table, NodeId node, FaultView fault) {
    table.add(
        node.toString(),
        fault.id(),
        fault.spec().effect().type().toString(),
        isTable() ? FaultSummary.withUnits(fault.spec().describe()) : fault.spec().describe(),
        fault.spec().leaseMillis(),
        fault.remainingMillis(),
        fault.evidence().map(FaultEvidence::describe).orElse(null));
  }

  private static void addLinks(Table table, NodeId node, FaultView fault) {
    FaultEvidence evidence = fault.evidence().orElse(FaultEvidence.NONE);
    for (PacketCount link : evidence.links()) {
      table.add(
          node.toString(),
          fault.id(),
          fault.spec().effect().type().toString(),
          link.from(),
          link.to(),
          link.seen(),
          link.affected(),
          link.overflowed(),
          evidence.missed());
    }
  }
}
