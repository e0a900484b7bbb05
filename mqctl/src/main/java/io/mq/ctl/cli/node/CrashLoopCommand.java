package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OlderNodes;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl crash-loop}. */
@Command(
    name = "crash-loop",
    description = "Kill and restart nodes several times in a row",
    footer = "  mqctl crash-loop leader --times 5 --every 2s")
public final class CrashLoopCommand extends NodesCommand {

  private static final long START_MILLIS = 60_000;

  @Option(names = "--times", paramLabel = "N", description = "Number of crashes (default: 3)")
  int times = 3;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "Time between a start and the next crash (default: 1s)")
  TimeSpan every = TimeSpan.parse("1s");

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    requireRange("--times", times, 1, Integer.MAX_VALUE);
    OlderNodes.requireNoneBesides(cluster, selected);
    HeldFault.endOn(cluster.folder(), selected);
    for (int round = 0; round < times; round++) {
      if (round > 0) {
        Threads.sleep(every.millis());
      }
      cluster.kill(selected);
      cluster.start(selected, START_MILLIS, briefProgress());
    }
    note("Crashed " + names(selected) + " " + count(times, "time") + ".");
    return ExitCode.OK;
  }
}
