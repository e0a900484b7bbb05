package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FileOptions;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.search.drive.PointList;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.Status;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mqctl chaos points}. */
@Command(
    name = "points",
    description = {
      "List the points that a workload reaches",
      "",
      "A point is a call on a node's data, a request or reply that it sends, or a line",
      "of its log. A fault of a schedule can strike before: one of them. The load runs",
      "on a temporary cluster, and then each node is killed once."
    },
    footer = {
      "  mqctl chaos points -f cluster.yaml -- pytest",
      "  mqctl chaos points -f cluster.yaml --duration 30s -o tsv"
    })
final class ChaosPointsCommand extends BaseCommand {

  private static final long DURATION_MILLIS = 5_000;

  @Mixin FileOptions files = new FileOptions();

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Duration of the load before the first kill (default: 5s)")
  TimeSpan duration;

  @Mixin DriverOptions driver;

  @Option(
      names = "--runs",
      paramLabel = "DIR",
      description = "Parent of the folder of the run (default: runs)")
  Path runs = Path.of("runs");

  @Override
  protected ExitCode run() throws Exception {
    if (files.source().isEmpty() || isClusterNamed()) {
      throw ClusterException.usage(
          "points are listed on a temporary cluster; give -f FILE, and no --cluster.");
    }
    long millis = DriverOptions.millis("--duration", duration).orElse(DURATION_MILLIS);
    Choices choices =
        new Choices(ChaosCommand.subject(this, files.source()).orElseThrow(), this::cluster);
    driver.choose(choices, spec.commandLine().getParseResult(), false);
    DriverOptions.tolerateOutages(choices);
    PointList list;
    try (ShutdownGuard _ = new ShutdownGuard()) {
      ChaosLauncher launcher = new ChaosLauncher(context().clusters(), this::cluster);
      list = PointList.of(launcher, choices, millis, runs, isVerbose() ? this::note : _ -> {});
    }
    if (list.run().wasInterrupted()) {
      throw new InterruptedException();
    }
    Table table = new Table("node", "count", "first", "faults", "point");
    for (PointList.Row row : list.rows()) {
      table.add(
          row.node(),
          row.count(),
          row.isOfRecovery() ? "after a kill" : "at work",
          String.join(",", Outage.at(row.point()).stream().map(Outage::word).toList()),
          row.point().name());
    }
    printer().rows(table);
    if (!list.isComplete()) {
      note("Only the first " + Points.MAX_OF_KIND + " points of each kind are listed.");
    }
    RunVerdict verdict = list.run().verdict();
    if (verdict.status() != Status.OK) {
      warn(
          "the list may be incomplete, because the run was %s: %s"
              .formatted(verdict.status(), new VerdictText(verdict).reason()));
    }
    return ExitCode.valueOf(verdict.status().name());
  }
}
