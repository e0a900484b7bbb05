package io.mq.ctl.cli.base;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** A command that only has subcommands, such as {@code mqctl cluster}. */
public abstract class CommandGroup extends BaseCommand {

  @Override
  protected ExitCode run() {
    List<String> names =
        spec.subcommands().values().stream()
            .filter(it -> !it.getCommandSpec().usageMessage().hidden())
            .map(CommandLine::getCommandName)
            .distinct()
            .toList();
    throw new ParameterException(
        spec.commandLine(), "missing command: expected one of " + String.join(", ", names) + ".");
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
