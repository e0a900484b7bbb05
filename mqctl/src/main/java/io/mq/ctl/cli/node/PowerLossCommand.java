package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OutageTimer.Ending;
import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.fault.ProgramDisks;
import io.mq.ctl.cluster.fault.Tells;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.NodeKind;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mqctl power-loss}. */
@Command(
    name = "power-loss",
    description = {
      "Kill nodes and discard the data they had not fsynced",
      "",
      "After kill, by contrast, the operating system still writes that data."
    },
    footer = {"  mqctl power-loss n2", "  mqctl power-loss all"})
public final class PowerLossCommand extends NodesCommand implements ActsOn, Destructive {

  @Mixin OutageTime outage;

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description = "Discard only a random part, for other programs than mqnode")
  Long seed;

  /** mqnode acknowledges only what it has synced. */
  @Override
  public boolean destroys(Cluster cluster) {
    return !cluster.state().runsMqnode();
  }

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    return switch (cluster.state().kind()) {
      case NodeKind.Mqnode _ -> ofMqnode(cluster, selected);
      case NodeKind.Other _ -> ofOtherProgram(cluster, selected);
    };
  }

  private ExitCode ofMqnode(Cluster cluster, List<NodeId> selected) {
    if (seed != null) {
      throw ClusterException.usage("mqnode always discards all unsynced data; omit --seed.");
    }
    confirmFaults(cluster);
    List<NodeId> hit =
        outage.limit(cluster, selected, Ending.START, () -> cluster.losePower(selected));
    return report("Cut the power of", selected, hit, outage.words());
  }

  private ExitCode ofOtherProgram(Cluster cluster, List<NodeId> selected) {
    OptionalLong part = seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
    Map<NodeId, PowerLoss> losses = new TreeMap<>();
    List<NodeId> hit =
        outage.limit(
            cluster,
            selected,
            Ending.START,
            () -> {
              losses.putAll(new ProgramDisks(cluster).losePower(selected, part, Tells.CLIENTS));
              return List.copyOf(losses.keySet());
            });
    ExitCode result = report("Cut the power of", selected, hit, outage.words());
    losses.forEach((node, loss) -> note(loss.describe(node.toString())));
    return result;
  }

  @Override
  public boolean actsOn(RunState state) {
    return state != RunState.DOWN;
  }
}
