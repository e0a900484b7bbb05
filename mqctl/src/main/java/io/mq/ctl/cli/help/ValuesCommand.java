package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl values}, which the completion scripts that release 0.1 printed still call. */
@Command(
    name = "values",
    hidden = true,
    description = "Print names for completion (deprecated: use complete)",
    footer = "  mqctl values topics")
public final class ValuesCommand extends BaseCommand {

  private static final int DEADLINE_MILLIS = 700;

  /** What to print. */
  enum Kind {
    NODES,
    TOPICS,
    CLUSTERS,
    CLUSTERS_TO_USE
  }

  @Parameters(paramLabel = "KIND", description = "nodes, topics, clusters or clusters_to_use")
  Kind kind;

  @Override
  protected ExitCode run() {
    List<String> values = new ArrayList<>();
    try {
      switch (kind) {
        case NODES -> {
          cluster().state().nodeIds().forEach(node -> values.add(node.toString()));
          values.addAll(NodeSelector.WORDS);
        }
        case TOPICS -> {
          MqSession session = context().session(cluster());
          session.setDeadlineMillis(DEADLINE_MILLIS);
          if (session.topicNames() instanceof Outcome.Done<List<String>>(List<String> names)) {
            values.addAll(names);
          }
        }
        case CLUSTERS, CLUSTERS_TO_USE -> {
          context().clusters().home().folders().forEach(folder -> values.add(folder.name()));
          values.addAll(kind == Kind.CLUSTERS ? List.of() : List.of("-"));
        }
      }
    } catch (ClusterException e) {
      // The user is in the middle of a line, where an error message would be in the way.
    }
    printer().texts("values", values);
    return ExitCode.OK;
  }
}
