package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.fault.Partition;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl partition}. */
@Command(
    name = "partition",
    description = {
      "Split the cluster into groups that cannot communicate",
      "",
      "A single group is cut off from the rest. The minority includes the leader."
    },
    footer = {
      "  mqctl partition leader",
      "  mqctl partition \"n1 n2 | n3 n4 n5\"",
      "  mqctl partition \"minority | majority\"",
      "  mqctl partition \"leader | rest\" --for 30s"
    })
public final class PartitionCommand extends InjectingCommand {

  @Parameters(
      arity = "1..*",
      paramLabel = "GROUPS",
      description = "Nodes or selectors, groups separated by |; rest means all other nodes")
  List<String> groups;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    List<NodeId> all = cluster.currentState().nodeIds();
    String text = String.join(" ", groups);
    NodeSelector selectors = connected(cluster);
    var _ = selectors.reserve(Partition.selectors(text));
    Partition partition =
        Partition.parse(
            text.contains("|") ? text : text + " | " + Partition.REST, all, selectors::resolve);
    return inject(cluster, partition.plan(duration().millis()), "Cut " + partition.describe());
  }
}
