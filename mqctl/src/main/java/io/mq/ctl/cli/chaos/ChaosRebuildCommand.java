package io.mq.ctl.cli.chaos;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.crash.store.SavedStates;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jline.utils.Signals;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl chaos rebuild}. */
@Command(
    name = "rebuild",
    description = {
      "Rebuild the state of a finding of chaos crash",
      "",
      "Runs a shell, or a command such as a debugger, that sees a fresh copy of the",
      "state at the path of the tested folder, with $MQ_DATA, $MQ_SAID and $MQ_EXIT",
      "set. The real folder is not changed, but files outside it are. Exit code 1 if",
      "the command fails."
    },
    footer = {
      "  mqctl chaos rebuild runs/latest 1 -- gdb --args ./check data",
      "  mqctl chaos rebuild runs/latest 1 --into broken"
    })
final class ChaosRebuildCommand extends BaseCommand {

  @Parameters(index = "0", paramLabel = "RUN", description = "Folder of the results")
  Path run;

  @Parameters(index = "1", paramLabel = "FINDING", description = "Number of the finding")
  int finding;

  @Parameters(
      index = "2..*",
      paramLabel = "COMMAND",
      description = "Command to run, after -- (default: your shell)")
  List<String> command;

  @Option(
      names = "--into",
      paramLabel = "DIR",
      description = "Write the state into a new folder instead")
  Path into;

  @Option(
      names = "--allow-network",
      description = "Let the command reach servers, with damaged data")
  boolean allowsNetwork;

  @Override
  protected ExitCode run() throws Exception {
    SavedStates states = new SavedStates(run);
    if (into != null) {
      copy(states);
      return ExitCode.OK;
    }
    Map<String, String> environment = context().environment();
    if (command == null) {
      note("In this shell, $MQ_DATA holds the state, and $MQ_SAID the output. Leave it with exit.");
    }
    List<String> words =
        command == null ? List.of(environment.getOrDefault("SHELL", "/bin/sh")) : command;
    // Ctrl-C is meant for the debugger.
    Object handler = Signals.register("INT", () -> {});
    try {
      return states.enter(finding, words, allowsNetwork, environment, this::warn) == 0
          ? ExitCode.OK
          : ExitCode.FAILED;
    } finally {
      Signals.unregister("INT", handler);
    }
  }

  private void copy(SavedStates states) throws Exception {
    if (command != null) {
      throw ClusterException.usage("--into and a command exclude each other.");
    } else if (allowsNetwork) {
      throw ClusterException.usage("--into runs nothing, so leave out --allow-network.");
    }
    states.copy(finding, into, this::warn);
    String said = states.said(finding).toString();
    if (isTable()) {
      note("Wrote the state to %s. What the command had printed is in %s.".formatted(into, said));
    } else {
      printer().record(Json.object("data", into.toString(), "said", said));
    }
  }
}
