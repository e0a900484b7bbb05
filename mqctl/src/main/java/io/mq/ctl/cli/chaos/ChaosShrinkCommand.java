package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.run.RunSpec;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.drive.schedule.ScheduleShrinker;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.judge.Cause;
import io.mq.ctl.chaos.judge.Causes;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.SharedImages;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.config.ConfigException;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl chaos shrink}. */
@Command(
    name = "shrink",
    description = {
      "Find the smallest schedule that still fails",
      "",
      "Removes faults from the schedule of a failed run for as long as the same kind",
      "of violation appears, and reports how often the smallest schedule fails. Writes",
      "schedule-small.yaml into the folder of the run."
    },
    footer = "  mqctl chaos shrink runs/latest --time 5m")
final class ChaosShrinkCommand extends BaseCommand implements Destructive {

  /** The first test starts a moment after the schedule. */
  private static final long SLACK_MILLIS = 1_000;

  @Parameters(paramLabel = "RUN", description = "Folder of a run with a violation")
  Path run;

  @Option(
      names = "--tries",
      paramLabel = "N",
      description = "Runs without a violation that rule out a smaller schedule (default: 2)")
  int tries = 2;

  @Option(
      names = "--repeat",
      paramLabel = "N",
      description = "Runs of the smallest schedule at the end (default: 5)")
  int repeat = 5;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description = "Time limit of the search (default: 10m)")
  TimeSpan time = TimeSpan.parse("10m");

  /** Faults may cost another program its data. On mqnode, a run uses topics of its own. */
  @Override
  public boolean destroys(Cluster cluster) {
    return !cluster.state().runsMqnode();
  }

  @Override
  protected ExitCode run() throws Exception {
    requireRange("--tries", tries, 1, Integer.MAX_VALUE);
    requireRange("--repeat", repeat, 1, Integer.MAX_VALUE);
    RunFolder folder = RunFolder.open(run.toRealPath());
    RunSpec spec = RunSpec.read(folder);
    Predicate<RunVerdict> isAlike =
        failingAlike(folder)
            .orElseThrow(() ->
                ClusterException.usage(run + " has no violation; there is nothing to shrink."));
    List<String> unset =
        spec.variables().stream().filter(name -> System.getenv(name) == null).toList();
    if (!unset.isEmpty()) {
      warn(
          "warning: the run had values for "
              + String.join(", ", unset)
              + "; set them again, or the violation may not repeat.");
    }
    Schedule failing = ScheduleFile.readSaved(folder.schedule(), _ -> {});
    Trial trial = repeat(spec, failing, Files.createDirectories(folder.path().resolve("shrink")));
    ChaosLauncher launcher = ChaosCommand.launcher(this, trial);
    ScheduleShrinker shrinker =
        new ScheduleShrinker(
            spec.tests().isPresent() ? reached(failing, folder) : failing,
            schedule -> fails(launcher.runOnce(trial.with(schedule), this::note), isAlike),
            tries,
            time.millis(),
            this::note);
    Path small = folder.path().resolve("schedule-small.yaml");
    int failures;
    try (ShutdownGuard _ = new ShutdownGuard();
        SharedImages _ = new SharedImages()) {
      try {
        failures = shrinker.shrink(repeat);
      } catch (InterruptedException e) {
        LocalFiles.writeResult(small, ScheduleFile.write(shrinker.smallest()));
        note("Interrupted; " + small + " has the smallest failing schedule so far.");
        throw e;
      }
    }
    LocalFiles.writeResult(small, ScheduleFile.write(shrinker.smallest()));
    if (shrinker.smallest().faults().isEmpty()) {
      note("No fault is needed: the violation appears without any.");
    }
    Map<String, Object> record = new LinkedHashMap<>();
    record.put("faults_before", failing.faults().size());
    record.put("faults_left", shrinker.smallest().faults().size());
    record.put("failed", failures + " of " + repeat + " runs");
    record.put("schedule", small.toString());
    record.put("again", spec.command(small.toString()));
    printer().record(record);
    return ExitCode.OK;
  }

  /**
   * Returns the part of a schedule that a run of the user's tests has reached. Their first failure
   * ends the schedule, so later faults can be dropped without trying them.
   */
  private static Schedule reached(Schedule schedule, RunFolder folder) throws IOException {
    History history = folder.readHistory();
    long endNanos =
        LongStream.concat(
                history.operations().stream().mapToLong(Operation::endNanos),
                history.faults().stream().mapToLong(FaultEvent::timeNanos))
            .max()
            .orElse(0);
    return history.operations().stream()
        .filter(Phase.DURING::has)
        .map(Operation::callNanos)
        .min(Comparator.naturalOrder())
        .map(startNanos -> schedule.until((endNanos - startNanos) / 1_000_000 + SLACK_MILLIS))
        .orElse(schedule);
  }

  private Trial repeat(RunSpec spec, Schedule schedule, Path runs) throws ConfigException {
    Subject system =
        Subject.of(spec.nodes(), ChaosCommand.subject(this, spec.file()), spec.maelstrom());
    Choices choices = new Choices(system, this::cluster);
    choices.recorded = Optional.of(spec.workload());
    choices.tests = spec.tests();
    choices.schedule = Optional.of(schedule);
    choices.minimum = Optional.of(1);
    return choices.trial(runs, "shrink");
  }

  /** Returns a test of whether another run has the violation of a saved one, if that has any. */
  private static Optional<Predicate<RunVerdict>> failingAlike(RunFolder folder) throws IOException {
    if (Files.exists(folder.evidence())) {
      // The numbers in the name of a test count, since test_pay[2] is another case.
      List<Cause> broken = Causes.broken(RunResult.judge(folder).verdict());
      return broken.isEmpty()
          ? Optional.empty()
          : Optional.of(other -> Cause.overlap(broken, Causes.broken(other)));
    }
    // Releases up to 0.6 saved no evidence, so only the kinds of their violations are known.
    List<String> kinds = folder.readVerdict().texts("kinds");
    return kinds.isEmpty()
        ? Optional.empty()
        : Optional.of(other -> !Collections.disjoint(kinds, other.kinds()));
  }

  private static boolean fails(RunResult result, Predicate<RunVerdict> isAlike)
      throws InterruptedException {
    if (result.wasInterrupted()) {
      throw new InterruptedException();
    }
    return result.verdict().status() == Status.VIOLATION && isAlike.test(result.verdict());
  }
}
