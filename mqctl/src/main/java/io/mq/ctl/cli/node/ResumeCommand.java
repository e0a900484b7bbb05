package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl resume}. */
@Command(
    name = "resume",
    description = "Resume paused nodes (SIGCONT)",
    footer = {"  mqctl resume n2", "  mqctl resume all"})
public final class ResumeCommand extends NodesCommand {
  @Override
  protected ExitCode run(Cluster cluster, List<NodeId> selected) {
    return report("Resumed", selected, cluster.resume(selected));
  }
}
