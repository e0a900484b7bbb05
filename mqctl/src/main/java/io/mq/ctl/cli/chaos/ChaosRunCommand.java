package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.ChaosRun;
import io.mq.ctl.chaos.JunitTest;
import io.mq.ctl.chaos.RunSpec;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.load.WorkloadPlan;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.schedule.ScheduleFile;
import io.mq.ctl.chaos.schedule.ScheduleGenerator;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.tests.TestPlan;
import io.mq.ctl.chaos.verdict.RunVerdict;
import io.mq.ctl.chaos.workload.Availability;
import io.mq.ctl.chaos.workload.QueueWorkload;
import io.mq.ctl.chaos.workload.TestsWorkload;
import io.mq.ctl.chaos.workload.Workloads;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.config.ClusterFile;
import io.mq.ctl.config.OtherProgram;
import io.mq.ctl.config.OtherSystem;
import io.mq.ctl.launch.ChaosLauncher;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.systems.Systems;
import io.mq.shared.config.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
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
      "docs/testing/your-tests.md."
    },
    footer = {
      "  mqctl chaos run -n 5 --faults kill,pause,partition --duration 60s --seed 1..3",
      "  mqctl chaos run -n 5 --schedule runs/latest/schedule.yaml",
      "  mqctl chaos run -f cluster.yaml -- pytest tests/"
    })
final class ChaosRunCommand extends BaseCommand {

  private static final long MIN_INTERVAL_MILLIS = 100;
  private static final long DEFAULT_DURATION_MILLIS = 60_000;

  @Option(
      names = "--faults",
      paramLabel = "KIND",
      split = ",",
      defaultValue = "kill,pause,partition,one-way",
      description =
          "Kinds of faults, or none (default: ${DEFAULT-VALUE}): ${COMPLETION-CANDIDATES}",
      completionCandidates = Kinds.class)
  List<String> faults;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      description = "Time between faults (default: 5s)")
  TimeSpan interval = TimeSpan.parse("5s");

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

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Start a temporary cluster from a cluster file for each run")
  Path file;

  @Option(
      names = "--maelstrom",
      paramLabel = "PROGRAM",
      description = "Test nodes written for Maelstrom: the command that starts one")
  String maelstrom;

  @Option(
      names = {"-c", "--clients"},
      paramLabel = "N",
      description =
          "Number of clients (default: 8, and at least one for each node; of your tests: 1, or 4"
              + " with --tests)")
  int clients = 8;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Total operations per second (default: 400; 0: unlimited)")
  int rate = 400;

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description =
          "What the clients do: ${COMPLETION-CANDIDATES} (default: that of the cluster file, else"
              + " queue)",
      completionCandidates = WorkloadNames.class)
  String workload = QueueWorkload.QUEUE.name();

  @Option(
      names = "--topics",
      paramLabel = "N",
      description = "Number of topics or keys (default: 3; sets: 16)")
  int topics = 3;

  @Option(
      names = "--sessions",
      paramLabel = "WHO",
      description = "Clients that use sessions: all, half or none (default: half)")
  WorkloadPlan.Sessions sessions = WorkloadPlan.Sessions.HALF;

  @Option(
      names = "--minimum",
      paramLabel = "N",
      description =
          "Acknowledged operations required for the verdict OK (default: 100; of your tests: 1)")
  int minimum = 100;

  @Option(
      names = "--availability",
      paramLabel = "SHARE",
      description = "Requests that must succeed: total, or a number from 0 to 1")
  String availability;

  @Option(
      names = "--converge",
      paramLabel = "TIME",
      description =
          "Time for the nodes to converge before the final reads (default: that of the cluster"
              + " file, else 10s)")
  String converge;

  @Mixin WorkloadOptions workloadOptions;

  @Mixin TestOptions testOptions;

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

  private int timeoutMillis = WorkloadPlan.DEFAULT.timeoutMillis();

  /** The values of --faults, for help and completion. */
  static final class Kinds extends ArrayList<String> {
    Kinds() {
      super(FaultCatalog.scheduled().stream().map(FaultKind::name).toList());
    }
  }

  /** The values of --workload, for help and completion. */
  static final class WorkloadNames extends ArrayList<String> {
    WorkloadNames() {
      super(Workloads.names());
    }
  }

  @Override
  protected ExitCode run() throws Exception {
    return junit.around("chaos run", () -> runSeeds(Optional.empty(), this::print));
  }

  /** Runs the command on the cluster of a JUnit test, and returns the result of each seed. */
  List<ChaosRun.Result> runFor(JunitTest test) throws Exception {
    if (nodes != null || file != null || maelstrom != null || isClusterNamed()) {
      throw ClusterException.usage(
          "a workload runs on the cluster of its test; omit -n, -f, --maelstrom and --cluster.");
    }
    List<ChaosRun.Result> results = new ArrayList<>();
    var _ = junit.around("chaos run", () -> runSeeds(Optional.of(test), results::add));
    return results;
  }

  private ExitCode runSeeds(Optional<JunitTest> test, Consumer<ChaosRun.Result> results)
      throws Exception {
    Optional<ClusterFile> parsed = ChaosCommand.read(this, Optional.ofNullable(file));
    Optional<TestPlan> tests = testOptions.plan(spec.commandLine().getParseResult());
    if (tests.isPresent()) {
      useDefaultsOf(tests.get());
    } else if (Workloads.named(workload).name().equals(TestsWorkload.NAME)) {
      throw ClusterException.usage("instead of --workload tests, give -- COMMAND or --tests DIR.");
    } else if (!isGiven("--workload") && maelstrom == null) {
      workload = Systems.defaultWorkload(program(parsed)).name();
    }
    checkOptions();
    List<WorkloadPlan.Option> options = workloadOptions.of(workload, maelstrom != null);
    options.addAll(testOptions.given());
    if (availability != null) {
      options.add(new WorkloadPlan.Option(Availability.OPTION, availability));
    }
    if (!isGiven("--topics")) {
      topics = Workloads.named(workload).defaultKeys();
    }
    if (converge == null && maelstrom == null) {
      converge =
          program(parsed).flatMap(OtherProgram::system).flatMap(OtherSystem::converge).orElse(null);
    }
    if (converge != null) {
      options.add(new WorkloadPlan.Option(ChaosRun.CONVERGE, converge));
    }
    if (!isGiven("--clients") && tests.isEmpty()) {
      clients = Math.max(clients, size(parsed)); // Each client stays with one node.
    }
    WorkloadPlan plan =
        new WorkloadPlan(workload, clients, rate, topics, sessions, timeoutMillis, options);
    RunSpec spec =
        new RunSpec(
                Optional.ofNullable(nodes),
                Optional.ofNullable(file),
                Optional.ofNullable(maelstrom),
                plan)
            .with(tests)
            .askedBy(test);
    seeds.check(spec, parsed);
    ChaosLauncher launcher =
        ChaosCommand.launcher(
            this, spec, parsed, new ChaosRun.Settings(name, plan, minimum, runs), this::note);
    SeedRuns.Launch launch =
        (seed, log) -> launcher.withLog(log).run(seed, system -> schedule(seed, system));
    return new SeedRuns(this, seeds, junit, launch, results).runAll();
  }

  /** Returns the program of the cluster under test, unless that is mqnode. */
  private Optional<OtherProgram> program(Optional<ClusterFile> parsed) {
    if (parsed.isPresent()) {
      return parsed.get().program();
    }
    // A missing cluster is reported later, after mistakes in the options.
    try {
      return nodes != null
          ? Optional.empty()
          : cluster().state().program().map(ProgramState::program);
    } catch (ClusterException e) {
      return Optional.empty();
    }
  }

  /** Returns the number of nodes under test. */
  private int size(Optional<ClusterFile> parsed) {
    if (parsed.isPresent()) {
      return parsed.get().nodes().size();
    }
    if (nodes != null || maelstrom != null) {
      return Objects.requireNonNullElse(nodes, Clusters.DEFAULT_SIZE);
    }
    return cluster().state().nodes().size();
  }

  private boolean isAttached() {
    return nodes == null
        && file == null
        && maelstrom == null
        && cluster().state().attachment().isPresent();
  }

  private void checkOptions() {
    workload = Workloads.named(workload).name();
    for (String option : List.of("--faults", "--interval", "--for")) {
      if (schedule != null && isGiven(option)) {
        throw ClusterException.usage("--schedule and " + option + " exclude each other.");
      }
    }
    requireRange("-c", clients, 1, WorkloadPlan.MAX_CLIENTS);
    requireRange("--rate", rate, 0, Integer.MAX_VALUE);
    requireRange("--topics", topics, 1, Integer.MAX_VALUE);
    if (availability != null && Availability.parse(availability).isEmpty()) {
      throw ClusterException.usage(
          "--availability must be total or a number from 0 to 1; got \"" + availability + "\".");
    }
    if (converge != null && !OtherSystem.isTimeToConverge(converge)) {
      throw ClusterException.usage(
          "--converge must be %s; got \"%s\".".formatted(OtherSystem.TIMES_TO_CONVERGE, converge));
    }
    if (interval.millis() < MIN_INTERVAL_MILLIS) {
      throw ClusterException.usage("--interval must be 100ms or more; got " + interval + ".");
    }
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
      throw ClusterException.usage(
          "--name may contain letters, digits, dots, dashes and underscores; got \""
              + name
              + "\".");
    }
    if (maelstrom != null && (file != null || Workloads.named(workload).isOfQueues())) {
      throw ClusterException.usage(
          "--maelstrom needs a --workload other than queue and sqs, and no -f.");
    }
    if (maelstrom != null) {
      useDefaultsOfMaelstrom();
    }
    if (workload.equals(QueueWorkload.SQS.name())) {
      useDefaultsOfSdk();
    }
    requireSize(nodes, file);
  }

  private void useDefaultsOf(TestPlan tests) {
    workload = TestsWorkload.NAME;
    if (!isGiven("--clients")) {
      clients = tests.defaultClients();
    }
    if (!isGiven("--minimum")) {
      minimum = 1;
    }
    requireRange("-c", clients, 1, TestOptions.MAX_CLIENTS);
  }

  /** Each client is a process of its own, and always repeats its requests. */
  private void useDefaultsOfSdk() {
    sessions = WorkloadPlan.Sessions.ALL;
    timeoutMillis = WorkloadPlan.SDK_TIMEOUT_MILLIS;
    if (!isGiven("--rate")) {
      rate = 100;
    }
  }

  /** As in the challenges that its programs were written for. */
  private void useDefaultsOfMaelstrom() {
    if (!isGiven("--faults")) {
      faults = List.of(Objects.equals(nodes, 1) ? "none" : "partition");
    }
    if (!isGiven("--rate")) {
      rate = 100;
    }
    if (schedule == null && duration == null) {
      duration = TimeSpan.parse("20s");
    }
    // Maelstrom demands every echo. It has only partitions, which do not keep a node from
    // answering.
    if (availability == null
        && workload.equals("echo")
        && schedule == null
        && List.of("none", "partition").containsAll(faults)) {
      availability = "total";
    }
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private Schedule schedule(long seedOfRun, Traits system) throws ConfigException {
    Optional<Long> millis = Optional.ofNullable(duration).map(TimeSpan::millis);
    if (schedule != null) {
      Schedule read = ScheduleFile.read(schedule);
      read = seeds.areChosen() ? read.withSeed(seedOfRun) : read;
      return millis.map(read::withDuration).orElse(read);
    }
    if (maelstrom != null
        && faults.equals(List.of("partition"))
        && !isGiven("--interval")
        && !isGiven("--for")) {
      return ScheduleGenerator.partitionsOfMaelstrom(seedOfRun, system, millis.orElseThrow());
    }
    List<String> kinds = faults.equals(List.of("none")) ? List.of() : faults;
    if (!isGiven("--faults") && isAttached()) {
      List<String> possible =
          new SupportedFaults(system).names().stream().filter(kinds::contains).toList();
      kinds =
          possible.isEmpty() ? List.of("partition") : possible; // Its error says what is missing.
    }
    return ScheduleGenerator.generate(
        seedOfRun,
        kinds,
        system,
        interval.millis(),
        Optional.ofNullable(longest).orElse(interval).millis(),
        millis.orElse(DEFAULT_DURATION_MILLIS));
  }

  private void print(ChaosRun.Result result) {
    RunVerdict verdict = result.verdict();
    String folder = result.folder().path().toString();
    if (!isTable()) {
      Map<String, Object> record = new LinkedHashMap<>();
      record.put("folder", folder);
      record.putAll(result.asMap());
      printer().record(record);
      return;
    }
    out().println(folder + ": " + verdict.status() + " " + style().text(verdict.reason()));
    if (!isQuiet()) {
      SeedRuns.details(result).forEach(line -> out().println("  " + style().text(line)));
    }
    out().flush();
  }
}
