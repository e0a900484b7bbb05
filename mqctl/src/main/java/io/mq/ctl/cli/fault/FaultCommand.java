package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code mqctl fault}, a group of commands. */
@Command(
    name = "fault",
    description = "Inject, list and clear faults",
    footer = "  mqctl fault list")
public final class FaultCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    return group(
        new FaultCommand(),
        FaultAddCommand.create(),
        new FaultListCommand(),
        new FaultClearCommand());
  }
}
