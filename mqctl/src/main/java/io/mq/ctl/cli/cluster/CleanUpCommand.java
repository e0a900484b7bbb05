package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.TemporaryClusters;
import io.mq.ctl.cluster.state.ClusterFolder;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl clean-up}, which the guard of a temporary folder runs when mqctl has died. */
@Command(
    name = "clean-up",
    hidden = true,
    description = {
      "Remove a temporary cluster when its mqctl has ended",
      "",
      "Runs by itself. Leaves a folder alone unless it is temporary or empty."
    },
    footer = "  mqctl clean-up clusters/chaos-4711-1")
public final class CleanUpCommand extends BaseCommand {

  @Parameters(paramLabel = "FOLDER", description = "The cluster's folder")
  Path folder;

  @Override
  protected ExitCode run() {
    new TemporaryClusters(context().clusters())
        .removeAfterOwner(new ClusterFolder(folder.toAbsolutePath()));
    return ExitCode.OK;
  }
}
