package io.mq.ctl.cli.base;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** A command that only has subcommands, such as {@code mqctl cluster}. */
public abstract class CommandGroup extends BaseCommand {

  @Override
  protected ExitCode run() {
    throw new ParameterException(
        spec.commandLine(),
        "missing command: expected one of " + String.join(", ", spec.subcommands().keySet()) + ".");
  }

  /** Returns a group with its subcommands. */
  protected static CommandLine group(Object group, Object... subcommands) {
    CommandLine line = new CommandLine(group);
    for (Object subcommand : subcommands) {
      line.addSubcommand(subcommand);
    }
    return line;
  }
}
