package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.UnknownCommand;
import io.mq.ctl.cluster.script.Keywords;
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
    // The keywords of scripts have no pages of their own.
    boolean isKeyword = words.size() == 1 && Keywords.ALL.contains(words.getFirst());
    for (String word : isKeyword ? List.of("run") : words) {
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand == null) {
        throw new ParameterException(
            command, UnknownCommand.describe(command.getCommandSpec(), List.of(word)));
      }
      command = subcommand;
    }
    command.usage(out());
    return ExitCode.OK;
  }
}
