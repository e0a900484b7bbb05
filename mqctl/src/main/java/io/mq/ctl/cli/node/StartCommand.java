package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl start}. */
@Command(
    name = "start",
    description = "Start nodes and wait until they respond",
    footer = {"  mqctl start n2", "  mqctl start all"})
public final class StartCommand extends NodesCommand implements ActsOn {

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 60s)")
  TimeSpan timeout = TimeSpan.parse("60s");

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    List<NodeId> down = inState(cluster, selected, RunState.DOWN);
    List<NodeId> paused = inState(cluster, selected, RunState.PAUSED);
    HeldFault.endOn(cluster.folder(), selected);
    cluster.start(selected, timeout.millis(), briefProgress());
    List<NodeId> running = without(without(selected, down), paused);
    if (!down.isEmpty()) {
      note("Started " + names(down) + ".");
      running = namedById(running);
    }
    if (!running.isEmpty()) {
      note(are(running, "already running."));
    }
    if (!paused.isEmpty()) {
      note(are(paused, "paused, not down; run mqctl resume " + arguments(paused) + "."));
    }
    return ExitCode.OK;
  }

  @Override
  public boolean actsOn(RunState state) {
    return state == RunState.DOWN;
  }
}
