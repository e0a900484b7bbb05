package io.mq.ctl.cli.node;

import io.mq.ctl.cli.base.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code mqctl node}, a group of commands. */
@Command(name = "node", description = "Replace nodes", footer = "  mqctl node rejoin n3")
public final class NodeCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    return group(new NodeCommand(), new NodeRejoinCommand());
  }
}
