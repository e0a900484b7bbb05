package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.adapters.maelstrom.MaelstromSystem;
import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.load.Connector;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FormerMeaning;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.checker.workload.Workload.Feature;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FileOptions;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.config.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mqctl chaos run}. */
@Command(
    name = "run",
    description = {
      "Inject faults into a cluster under load and check it",
      "",
      "Finds lost, duplicated, reordered and invented messages, wrong empty answers,",
      "and replicas that differ. Each run ends with all faults cleared, a recovery, a",
      "drain and a check, and leaves a folder with a report. A seed repeats the",
      "schedule of faults, not the exact run. Exit code 4 for a violation, 5 if",
      "undecided. With -- COMMAND or --tests, your own tests are the load; see",
      "docs/testing/tests.md."
    },
    footer = {
      "  mqctl chaos run -n 5 --faults kill,pause,partition --duration 60s --seed 1..3",
      "  mqctl chaos run -n 5 --schedule runs/latest/schedule.yaml",
      "  mqctl chaos run -f cluster.yaml -- pytest tests/"
    })
final class ChaosRunCommand extends JudgingCommand implements Destructive {

  private static final long MIN_INTERVAL_MILLIS = 100;

  @Option(
      names = "--faults",
      paramLabel = "KIND",
      split = ",",
      description =
          "Kinds of faults, or none (default: kill,pause,partition,one-way); see mqctl help faults",
      completionCandidates = Kinds.class)
  List<String> faults;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      description = "Time between faults (default: 5s)")
  TimeSpan interval;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "Longest duration of a fault (default: the interval)")
  TimeSpan longest;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Duration of the load (default: that of the schedule, else 60s)")
  TimeSpan duration;

  @Mixin SeedOptions seeds;

  @Option(
      names = "--schedule",
      paramLabel = "FILE",
      description = "Run this schedule instead of a random one")
  Path schedule;

  @Option(
      names = {"-n", "--nodes"},
      paramLabel = "N",
      description = "Start a temporary cluster of N nodes for each run")
  Integer nodes;

  @Mixin FileOptions files = new FileOptions();

  @Option(
      names = "--maelstrom",
      paramLabel = "PROGRAM",
      description = "Test nodes written for Maelstrom: the command that starts one")
  String maelstrom;

  @Mixin DriverOptions driver;

  @Option(
      names = "--minimum",
      paramLabel = "N",
      description =
          "Acknowledged operations required for the verdict OK (default: 100; of your tests: 1)")
  Integer minimum;

  @Option(
      names = "--runs",
      paramLabel = "DIR",
      description = "Parent of the folders of the runs (default: runs)")
  Path runs = Path.of("runs");

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Part of the folder's name (default: chaos)")
  String name = "chaos";

  @Mixin JunitOption junit;

  /** The values of --faults, for completion. */
  static final class Kinds extends ArrayList<String> {
    Kinds() {
      super(
          FaultCatalog.all().stream()
              .map(FaultKind::name)
              .filter(name -> !FormerMeaning.isAlwaysRefused(name))
              .toList());
    }
  }

  /** Faults may cost another program its data. On mqnode, a run uses topics of its own. */
  @Override
  public boolean destroys(Cluster cluster) {
    return !cluster.state().runsMqnode();
  }

  @Override
  protected ExitCode run() throws Exception {
    return junit.around(
        "chaos run",
        () ->
            runSeeds(
                new Choices(subject(), this::cluster),
                (result, finding) -> print(result, finding, printer()::record)));
  }

  /**
   * Runs the command on the cluster of a JUnit test, and returns the result of each seed.
   *
   * @param clientsOfTest take the place of the system's clients
   */
  List<RunResult> runFor(Optional<Connector> clientsOfTest) throws Exception {
    if (nodes != null || files.source().isPresent() || maelstrom != null || isClusterNamed()) {
      throw ClusterException.usage(
          "a workload runs on the cluster of its test; omit -n, -f, --maelstrom and --cluster.");
    }
    Choices choices = new Choices(new Subject.OfJunit(), this::cluster);
    choices.clientsOfTest = clientsOfTest;
    List<RunResult> results = new ArrayList<>();
    var _ = junit.around("chaos run", () -> runSeeds(choices, (result, _) -> results.add(result)));
    return results;
  }

  private Subject subject() throws ConfigException {
    return Subject.of(
        Optional.ofNullable(nodes),
        ChaosCommand.subject(this, files.source()),
        Optional.ofNullable(maelstrom));
  }

  private ExitCode runSeeds(Choices choices, BiConsumer<RunResult, Finding> results)
      throws Exception {
    choose(choices);
    seeds.check(choices.system);
    return new SeedRuns(this, seeds, junit, choices.trial(runs, name), results).runAll();
  }

  /** Checks the options that were given, and adds them to the choices. */
  private void choose(Choices choices) throws ConfigException {
    driver.choose(choices, spec.commandLine().getParseResult(), maelstrom != null);
    checkOptions(choices.workload());
    choices.minimum = Optional.ofNullable(minimum);
    choices.faults =
        Optional.ofNullable(faults).map(kinds -> kinds.equals(List.of("none")) ? List.of() : kinds);
    for (String kind : choices.faults.orElse(List.of())) {
      Optional<FormerMeaning> former = FormerMeaning.of(kind, () -> traits(choices));
      if (former.isPresent()) {
        throw ClusterException.usage("--faults: " + former.get().advice() + ".");
      }
    }
    choices.intervalMillis = Optional.ofNullable(interval).map(TimeSpan::millis);
    choices.longestMillis = Optional.ofNullable(longest).map(TimeSpan::millis);
    choices.durationMillis = Optional.ofNullable(duration).map(TimeSpan::millis);
    if (schedule != null) {
      choices.schedule =
          Optional.of(
              RunFolder.isSchedule(schedule)
                  ? ScheduleFile.readSaved(schedule, this::warn)
                  : ScheduleFile.read(
                      schedule, () -> new SupportedFaults(traits(choices)), this::warn));
    }
  }

  private Traits traits(Choices choices) {
    return switch (choices.system) {
      case Subject.Selected _, Subject.OfJunit _ -> clusterTraits();
      case Subject.Maelstrom _ -> MaelstromSystem.traits(3);
      case Subject.Mqnodes _, Subject.FromFile _ ->
          ChaosLauncher.traitsForAimedFaults(choices.trial(runs, name));
    };
  }

  private void checkOptions(Workload chosen) {
    for (String option : List.of("--faults", "--interval", "--for")) {
      if (schedule != null && spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw ClusterException.usage("--schedule and " + option + " exclude each other.");
      }
    }
    if (interval != null && interval.millis() < MIN_INTERVAL_MILLIS) {
      throw ClusterException.usage("--interval must be 100ms or more; got " + interval + ".");
    }
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
      throw ClusterException.usage(
          "--name may contain letters, digits, dots, dashes and underscores; got \""
              + name
              + "\".");
    }
    if (maelstrom != null && (files.source().isPresent() || chosen.has(Feature.QUEUES))) {
      throw ClusterException.usage(
          "--maelstrom needs a --workload other than queue and sqs, and no -f.");
    }
    requireSize(nodes, files.first());
  }
}
