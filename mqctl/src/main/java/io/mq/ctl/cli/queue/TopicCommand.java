package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code mqctl topic}, a group of commands. */
@Command(
    name = "topic",
    description = "Manage topics",
    footer = {"  mqctl topic create orders", "  mqctl topic list"})
public final class TopicCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    return group(
        new TopicCommand(),
        new TopicCreateCommand(),
        new TopicListCommand(),
        new TopicShowCommand(),
        new TopicSetCommand(),
        new TopicPurgeCommand(),
        new TopicRedriveCommand(),
        new TopicDeleteCommand());
  }
}
