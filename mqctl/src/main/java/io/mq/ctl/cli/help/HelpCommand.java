package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code mqctl help}. */
@Command(
    name = "help",
    description = "Show help for a command",
    footer = {"  mqctl help", "  mqctl help cluster up"})
public final class HelpCommand extends BaseCommand {

  @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "Command")
  List<String> words = List.of();

  @Override
  protected ExitCode run() {
    CommandLine command = spec.root().commandLine();
    for (String word : words) {
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand == null) {
        throw new ParameterException(
            command, ErrorHandler.unknownCommand(command.getCommandSpec(), word));
      }
      command = subcommand;
    }
    command.usage(out());
    return ExitCode.OK;
  }
}
