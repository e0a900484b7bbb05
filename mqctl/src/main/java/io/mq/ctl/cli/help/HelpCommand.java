package io.mq.ctl.cli.help;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.UnknownCommand;
import io.mq.ctl.cluster.script.Keywords;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code mqctl help}. */
@Command(
    name = "help",
    description = "Show help for a command",
    footer = {
      "  mqctl help",
      "  mqctl help cluster up",
      "  mqctl help --all chaos run",
      "  mqctl help faults"
    })
public final class HelpCommand extends BaseCommand {

  @Parameters(
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "Command, or faults to list those")
  List<String> words = List.of();

  @Option(names = "--all", description = "Also show the rarely needed commands and options")
  boolean all;

  @Override
  protected ExitCode run() {
    if (words.equals(List.of("faults"))) {
      printFaults();
      return ExitCode.OK;
    }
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
    if (all) {
      out().print(HelpPage.whole(command, command.getColorScheme()));
    } else {
      command.usage(out());
    }
    return ExitCode.OK;
  }

  private void printFaults() {
    SupportedFaults supported = new SupportedFaults(clusterTraits());
    for (boolean works : List.of(true, false)) {
      out().println(works ? "Faults that work on this cluster:" : "Faults for other clusters:");
      FaultCatalog.all().stream()
          .filter(kind -> supported.supports(kind) == works)
          .forEach(kind -> out().printf("  %-17s%s%n", kind.name(), kind.summary()));
      out().println();
    }
    out().println("To inject them under load: mqctl chaos run --faults kill,delay");
    out().println("To inject them by hand: see mqctl help --all, and mqctl help fault add");
  }
}
