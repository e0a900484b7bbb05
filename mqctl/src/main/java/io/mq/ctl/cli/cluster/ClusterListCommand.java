package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import java.util.Collection;
import picocli.CommandLine.Command;

/** {@code mqctl cluster list}. */
@Command(
    name = "list",
    description = "List all clusters, running or not",
    footer = {"  mqctl cluster list", "  mqctl cluster list -o json"})
final class ClusterListCommand extends BaseCommand {

  @Override
  protected ExitCode run() {
    forgetMissingCluster();
    StateHome home = context().clusters().home();
    String inUse = home.inUse().map(ClusterFolder::name).orElse("");
    Table table =
        new Table("cluster", "in_use", "nodes", "running", "folder", "host", "shared_url");
    for (ClusterFolder folder : home.folders()) {
      Host.load(folder)
          .ifPresent(state ->
              table.add(
                  folder.name(),
                  inUse.equals(folder.name()),
                  state.nodes().size(),
                  running(state),
                  folder.path().toString(),
                  Host.of(state).name(),
                  state.sharedUrl().orElse(null)));
    }
    printer().rows(table.optional("folder").fieldsFrom("shared_url"));
    return ExitCode.OK;
  }

  /** Returns null if the host cannot tell. */
  private static Long running(ClusterState state) {
    Collection<RunState> states = Host.of(state).states(state.nodes()).values();
    return states.contains(RunState.UNKNOWN)
        ? null
        : states.stream().filter(each -> each != RunState.DOWN).count();
  }
}
