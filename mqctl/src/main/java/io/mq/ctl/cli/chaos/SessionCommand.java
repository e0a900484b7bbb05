package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.load.Connector;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.session.TestSession;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FileOptions;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.config.ClusterFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mqctl session}, which {@code mq-junit} starts for each cluster. */
@Command(
    name = "session",
    hidden = true,
    description = {
      "Serve a test that uses mq-junit",
      "",
      "Answers requests on stdin, and removes its temporary cluster when they end."
    },
    footer = "  mqctl session -f cluster.yaml")
public final class SessionCommand extends BaseCommand {

  @Option(
      names = {"-n", "--nodes"},
      paramLabel = "N",
      description = "Number of mqnodes (default: 3)")
  Integer nodes;

  @Mixin FileOptions files = new FileOptions();

  @Option(names = "--disk-faults", description = "As disk_faults: true in the file")
  boolean diskFaults;

  @Option(names = "--clock-faults", description = "As clock_faults: true in the file")
  boolean clockFaults;

  @Override
  protected ExitCode run() throws Exception {
    requireSize(nodes, files.first());
    ClusterFile settings =
        files.source().isPresent()
            ? readCluster(files.source().get())
            : ClusterFile.ofSize(Objects.requireNonNullElse(nodes, Clusters.DEFAULT_SIZE));
    settings = diskFaults ? settings.supervised() : settings;
    settings = clockFaults ? settings.withOwnClocks() : settings;
    try (ShutdownGuard _ = new ShutdownGuard()) {
      new TestSession(context().clusters(), settings, this::chaosRun, out(), ErrorHandler::message)
          .serve(context().in());
    }
    return ExitCode.OK;
  }

  private List<RunResult> chaosRun(
      Cluster cluster, List<String> options, Optional<Connector> clients) throws Exception {
    List<String> words = new ArrayList<>(List.of("chaos", "run"));
    words.addAll(options);
    try (Context context = context().copy(cluster)) {
      CommandLine root = commands(context).model(words).commandLine();
      root.setOut(err()); // The test reads the standard output.
      root.setErr(err());
      ChaosRunCommand command =
          root.parseArgs(words.toArray(String[]::new)).asCommandLineList().getLast().getCommand();
      return command.runFor(clients);
    }
  }
}
