package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OutageTimer.Ending;
import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code mqctl pause}. */
@Command(
    name = "pause",
    description = "Suspend nodes (SIGSTOP), as if they hung",
    footer = {"  mqctl pause n2", "  mqctl pause followers --for 5s"})
public final class PauseCommand extends NodesCommand implements ActsOn {

  private static final long STOP_MILLIS = 10_000;

  @Mixin OutageTime outage;

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    List<NodeId> before = inState(cluster, selected, RunState.PAUSED);
    List<NodeId> paused =
        outage.limit(cluster, selected, Ending.RESUME, () -> pause(cluster, selected));
    if (before.isEmpty() || outage.time != null) {
      return report("Paused", selected, paused, outage.words());
    }
    if (before.size() < selected.size()) {
      var _ = report("Paused", without(selected, before), without(paused, before));
    }
    note(are(before, "already paused."));
    return ExitCode.OK;
  }

  /** A process stops only once it gets a core. Until then, the next command would see it run. */
  private List<NodeId> pause(Cluster cluster, List<NodeId> selected) {
    List<NodeId> paused = cluster.pause(selected);
    Threads.await(5, STOP_MILLIS, () -> inState(cluster, paused, RunState.RUNNING).isEmpty());
    return paused;
  }

  @Override
  public boolean actsOn(RunState state) {
    return state == RunState.RUNNING;
  }
}
