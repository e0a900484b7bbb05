package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl resume}. */
@Command(
    name = "resume",
    description = "Resume paused nodes (SIGCONT)",
    footer = {"  mqctl resume n2", "  mqctl resume all"})
public final class ResumeCommand extends NodesCommand implements ActsOn {
  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    List<NodeId> paused = inState(cluster, selected, RunState.PAUSED);
    List<NodeId> alive = cluster.resume(selected);
    List<NodeId> resumed = paused.stream().filter(alive::contains).toList();
    List<NodeId> others = resumed.isEmpty() ? selected : namedById(without(selected, resumed));
    List<NodeId> down = without(others, alive);
    if (!resumed.isEmpty()) {
      note("Resumed " + names(resumed) + ".");
    }
    if (others.size() > down.size()) {
      boolean isAll = others.size() > 1 && others.equals(cluster.state().nodeIds());
      note(isAll ? "No node is paused." : are(without(others, down), "not paused."));
    }
    if (!down.isEmpty()) {
      warn(are(down, "down, not paused; run mqctl start " + arguments(down) + "."));
    }
    return alive.isEmpty() && !selected.isEmpty() ? ExitCode.FAILED : ExitCode.OK;
  }

  @Override
  public boolean actsOn(RunState state) {
    return state == RunState.PAUSED;
  }
}
