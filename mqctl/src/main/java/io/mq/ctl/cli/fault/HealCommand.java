package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OutageTimer;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.MemberStatus;
import io.mq.shared.id.NodeId;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl heal}. */
@Command(
    name = "heal",
    description = {
      "Clear all faults",
      "",
      "Nodes that are paused or down stay so, unless --all is given."
    },
    footer = {"  mqctl heal", "  mqctl heal --all"})
public final class HealCommand extends ClearingCommand {

  private static final long START_MILLIS = 60_000;

  @Option(
      names = "--all",
      description = "Also resume the paused nodes and start those that are down")
  boolean all;

  @Option(
      names = "--at",
      hidden = true,
      paramLabel = "MILLIS",
      description = "Run the timer of --for")
  Long timer;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    if (timer != null) {
      new OutageTimer(cluster, timer).run(START_MILLIS);
      return ExitCode.OK;
    }
    endHeldFaults(cluster);
    List<NodeId> nodes = cluster.currentState().nodeIds();
    List<NodeId> paused = all ? inState(cluster, nodes, RunState.PAUSED) : List.of();
    List<NodeId> down = all ? inState(cluster, nodes, RunState.DOWN) : List.of();
    if (!paused.isEmpty()) {
      note("Resumed " + names(cluster.resume(paused)) + ".");
    }
    // The faults end first, because they may keep a node from getting ready.
    ExitCode cleared = clear(cluster, nodes, down.isEmpty());
    if (!down.isEmpty()) {
      // A wiped node ends the command, and can rejoin only once the others run.
      Comparator<NodeId> wipedLast =
          Comparator.comparing(node -> !MemberStatus.of(cluster.folder(), node).mayRun());
      cluster.start(down.stream().sorted(wipedLast).toList(), START_MILLIS, briefProgress());
      note("Started " + names(down) + ".");
    }
    return down.equals(nodes) ? ExitCode.OK : cleared;
  }
}
