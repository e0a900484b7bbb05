package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.CommandGroup;
import io.mq.ctl.cli.observe.StatusCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code mqctl cluster}, a group of commands. */
@Command(
    name = "cluster",
    description = "Manage clusters",
    footer = {"  mqctl cluster up -n 5", "  mqctl cluster scale 7", "  mqctl cluster down"})
public final class ClusterCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    CommandLine status = new CommandLine(new StatusCommand());
    status.getCommandSpec().usageMessage().hidden(true).footer("  mqctl cluster status");
    return group(
        new ClusterCommand(),
        new ClusterUpCommand(),
        new ClusterDownCommand(),
        new ClusterConfigureCommand(),
        new ClusterInitCommand(),
        new ClusterAttachCommand(),
        new ClusterDetachCommand(),
        new ClusterListCommand(),
        new ClusterUseCommand(),
        new ClusterBackupCommand(),
        new ClusterExportCommand(),
        new ClusterRestartCommand(),
        new ClusterRotateCommand(),
        new ClusterAddCommand(),
        new ClusterRemoveCommand(),
        new ClusterScaleCommand(),
        status);
  }
}
