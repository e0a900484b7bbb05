package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.shared.id.NodeId;
import java.util.List;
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
    try (Faults faults = new Faults(cluster)) {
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
}
