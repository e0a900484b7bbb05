package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.CommandGroup;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.shared.config.ConfigException;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code mqctl chaos}, a group of commands. */
@Command(
    name = "chaos",
    description = {
      "Inject faults under load and check for violations",
      "",
      "Does my application come back after an outage?   chaos search (begin here)",
      "Does my server survive crashes and partitions?   chaos search, then chaos run",
      "Does my program save its files safely?           chaos crash",
      "Is this recorded history right?                  chaos check"
    },
    footer = {
      "  mqctl chaos search -f compose.yaml -- pytest",
      "  mqctl chaos run -n 5 --faults kill,pause,partition --seed 1..3",
      "  mqctl chaos check history.jsonl"
    })
public final class ChaosCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    return group(
        new ChaosCommand(),
        new ChaosSearchCommand(),
        new ChaosRunCommand(),
        new ChaosPointsCommand(),
        new ChaosGradeCommand(),
        new ChaosCrashCommand(),
        new ChaosRebuildCommand(),
        new ChaosCheckCommand(),
        new ChaosReportCommand(),
        new ChaosShrinkCommand(),
        new ChaosExportCommand());
  }

  /** Reads a cluster file as the system of trials. */
  static Optional<Subject.FromFile> subject(BaseCommand command, Optional<ClusterSource> file)
      throws ConfigException {
    return file.isEmpty()
        ? Optional.empty()
        : Optional.of(new Subject.FromFile(file.get(), command.readCluster(file.get())));
  }

  /** Returns a launcher for trials like this one, if the user consents to their faults. */
  static ChaosLauncher launcher(BaseCommand command, Trial trial) {
    if (!trial.system().isTemporary()) {
      command.confirmFaults(command.clusterOfRun());
    }
    return new ChaosLauncher(command.context().clusters(), command::clusterOfRun);
  }
}
