package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Option;

/** Base class of commands that inject a fault. */
abstract class InjectingCommand extends BaseCommand {

  static final String FOR =
      "End the fault after this time (default: 10m, maximum: 168h, or 60m if the cluster is not"
          + " local)";

  @Option(names = "--for", paramLabel = "TIME", description = FOR)
  TimeSpan time;

  /** The other name of {@code --for}. The help leaves it out, because a lease is of a message. */
  @Option(names = "--lease", hidden = true, paramLabel = "TIME", description = "The same as --for")
  TimeSpan lease;

  final TimeSpan duration() {
    TimeSpan given = time == null ? lease : time;
    return given == null ? usualTime() : given.ofFault();
  }

  /** Returns how long the fault lasts without {@code --for}. */
  TimeSpan usualTime() {
    return TimeSpan.parse("10m");
  }

  /** A node injects its faults itself, so it must run. */
  final NodeSelector injectors(Cluster cluster) {
    return selectors(cluster).forCommand(state -> state == RunState.RUNNING);
  }

  /** Returns a selector that picks no node that is isolated already. */
  final NodeSelector connected(Cluster cluster) {
    List<NodeId> all = cluster.currentState().nodeIds();
    return injectors(cluster).only(node -> Faults.reachesAny(cluster, node, all));
  }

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
                + duration()
                + ", or until mqctl heal.");
        return ExitCode.FAILED;
      }
      note(done + " for " + duration() + ", or until mqctl heal.");
      return ExitCode.OK;
    }
  }
}
