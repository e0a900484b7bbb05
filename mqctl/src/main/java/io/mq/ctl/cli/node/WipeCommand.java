package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.change.ProgramMembership;
import io.mq.ctl.cluster.fault.HeldFault;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl wipe}. */
@Command(
    name = "wipe",
    description = {
      "Kill nodes and delete their data, like a dead disk",
      "",
      "Wiped nodes refuse to start because they no longer know their votes. Replace",
      "them with mqctl node rejoin. A wipe does not end by itself, so it has no --for."
    },
    footer = "  mqctl wipe n3")
public final class WipeCommand extends NodesCommand implements Destructive {
  @Override
  public void requirePossible(Cluster cluster) {
    cluster.host().require(Ability.DELETE_DATA, "wipe nodes");
  }

  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    confirm("Delete all data of " + names(selected) + "?");
    HeldFault.endOn(cluster.folder(), selected);
    ProgramMembership.of(cluster)
        .ifPresentOrElse(
            members -> members.wipe(selected), () -> cluster.wipe(selected, progress()));
    note("Wiped " + names(selected) + ".");
    return ExitCode.OK;
  }
}
