package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.fault.Faults;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import picocli.CommandLine.Command;

/** {@code mqctl fault list}. */
@Command(
    name = "list",
    description = "List active faults, as reported by the nodes",
    footer = {"  mqctl fault list", "  mqctl fault list -o json"})
final class FaultListCommand extends BaseCommand {
  @Override
  protected ExitCode run() {
    Table table = new Table("node", "id", "effect", "fault", "lease_ms", "remaining_ms");
    try (Faults faults = new Faults(cluster().currentState())) {
      Faults.Outcome result = faults.list();
      result.succeeded().forEach((node, views) -> views.forEach(view -> add(table, node, view)));
      printer().rows(table);
      result.failed().forEach((node, why) -> warn("cannot reach " + node + ": " + why + "."));
      return result.succeeded().isEmpty() ? ExitCode.UNREACHABLE : ExitCode.OK;
    }
  }

  private static void add(Table table, NodeId node, FaultView fault) {
    table.add(
        node.toString(),
        fault.id(),
        fault.spec().effect().type().toString(),
        fault.spec().describe(),
        fault.spec().leaseMillis(),
        fault.remainingMillis());
  }
}
