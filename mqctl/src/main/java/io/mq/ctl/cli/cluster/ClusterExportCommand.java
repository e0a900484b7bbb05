package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.AppliedTopics;
import io.mq.ctl.cluster.state.ClusterExport;
import io.mq.ctl.cluster.state.ClusterState;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl cluster export}. */
@Command(
    name = "export",
    description = {
      "Print a file that recreates the cluster",
      "",
      "yaml is a cluster file with nodes, ports and settings. rrmq lists only the",
      "nodes' addresses, in the format of the RRMQ course, for other clients. Neither",
      "contains secrets."
    },
    footer = {
      "  mqctl cluster export > demo.yaml",
      "  mqctl cluster export --format rrmq > addresses.json"
    })
final class ClusterExportCommand extends BaseCommand {

  /** File formats. */
  enum Format {
    YAML,
    RRMQ
  }

  @Option(names = "--format", paramLabel = "FORMAT", description = "yaml or rrmq (default: yaml)")
  Format format = Format.YAML;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    ClusterState state = cluster.currentState();
    String text =
        switch (format) {
          case YAML -> {
            Host.of(state).require(Ability.LOCAL_FILES, "export the settings");
            yield ClusterExport.yaml(
                state, new AppliedTopics(cluster.folder()).read().orElse(Map.of()));
          }
          case RRMQ -> ClusterExport.rrmq(state);
        };
    out().print(text);
    return ExitCode.OK;
  }
}
