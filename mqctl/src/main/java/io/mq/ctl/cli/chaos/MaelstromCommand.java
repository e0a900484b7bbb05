package io.mq.ctl.cli.chaos;

import io.mq.ctl.cli.base.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code mqctl maelstrom}, a group of commands. */
@Command(
    name = "maelstrom",
    description = "Run the command lines of Maelstrom",
    footer = "  mqctl maelstrom test -w echo --bin ./echo --node-count 1 --time-limit 10")
public final class MaelstromCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    return group(new MaelstromCommand(), new MaelstromTestCommand());
  }
}
