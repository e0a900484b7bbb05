package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.fault.Faults;
import java.util.List;

/** Base class of commands that clear faults. */
abstract class ClearingCommand extends BaseCommand {

  final ExitCode clear(List<String> nodes) {
    Cluster cluster = cluster();
    try (Faults faults = new Faults(cluster.state())) {
      Faults.Outcome result = faults.heal(select(cluster, nodes));
      result.failed().forEach((node, why) -> warn("cannot reach " + node + ": " + why + "."));
      if (result.succeeded().isEmpty()) {
        return ExitCode.UNREACHABLE;
      }
      note("Cleared " + count(result.count(), "fault") + ".");
      return ExitCode.OK;
    }
  }
}
