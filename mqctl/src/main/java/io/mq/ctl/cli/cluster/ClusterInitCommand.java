package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.observe.StatusCommand;
import io.mq.ctl.cluster.change.ServerInit;
import io.mq.ctl.cluster.state.ServerFolder;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster init}. */
@Command(
    name = "init",
    description = {
      "Found a new cluster on servers, once",
      "",
      "Waits until all nodes of the folder are up and empty, and lets them elect their",
      "first leader. Without it, a server with an empty disk only waits or joins.",
      "Fails, and changes nothing, if the cluster has been founded before."
    },
    footer = {"  mqctl cluster init prod"})
final class ClusterInitCommand extends BaseCommand {

  @Parameters(index = "0", paramLabel = "DIR", description = "Folder that cluster configure wrote")
  Path folder;

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 2m)")
  TimeSpan timeout = TimeSpan.parse("2m");

  @Override
  protected ExitCode run() {
    ServerFolder servers = ServerFolder.read(folder);
    printer().rows(StatusCommand.table(new ServerInit(servers).run(timeout.millis()), isTable()));
    note("Founded cluster " + servers.cluster().clusterId() + ".");
    return ExitCode.OK;
  }
}
