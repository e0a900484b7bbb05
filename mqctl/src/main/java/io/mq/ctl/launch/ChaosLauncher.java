package io.mq.ctl.launch;

import io.mq.ctl.chaos.ChaosRun;
import io.mq.ctl.chaos.RunSpec;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.load.WorkloadPlan;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.chaos.system.SystemUnderTest;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.tests.TestHost;
import io.mq.ctl.chaos.verdict.TestVerdict;
import io.mq.ctl.chaos.workload.Generator;
import io.mq.ctl.chaos.workload.QueueWorkload;
import io.mq.ctl.chaos.workload.Workload;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.config.ClusterFile;
import io.mq.ctl.config.Description;
import io.mq.ctl.config.Fields;
import io.mq.ctl.report.Report;
import io.mq.ctl.script.Words;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.ctl.systems.Systems;
import io.mq.ctl.systems.maelstrom.Latency;
import io.mq.ctl.systems.maelstrom.MaelstromSystem;
import io.mq.shared.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Starts chaos runs on the selected cluster, or on a temporary one if {@link RunSpec} says so. */
public final class ChaosLauncher {

  private static final long START_MILLIS = 60_000;

  /** Numbers the temporary clusters of this process. */
  private static final AtomicInteger CLUSTERS = new AtomicInteger();

  private static final long STOP_MILLIS = 5_000;

  private final Clusters clusters;
  private final Supplier<Cluster> selected;
  private final Optional<ClusterFile> file;
  private final RunSpec spec;
  private final ChaosRun.Settings settings;
  private final Consumer<String> log;

  /**
   * Prepares runs that report their progress to {@code log}.
   *
   * @param selected returns the cluster of runs that start none
   * @param file the content of {@link RunSpec#file}
   */
  public ChaosLauncher(
      Clusters clusters,
      Supplier<Cluster> selected,
      RunSpec spec,
      Optional<ClusterFile> file,
      ChaosRun.Settings settings,
      Consumer<String> log) {
    this.clusters = clusters;
    this.selected = selected;
    this.file = file;
    this.log = log;
    this.spec = spec;
    this.settings = settings;
  }

  /** Returns a launcher of the same runs that reports its progress elsewhere. */
  public ChaosLauncher withLog(Consumer<String> other) {
    return new ChaosLauncher(clusters, selected, spec, file, settings, other);
  }

  /** Creates the schedule of a run. */
  public interface Planner {
    Schedule plan(Traits system) throws ConfigException;
  }

  /**
   * Runs a schedule. If one of the user's tests fails after a fault, runs the tests again on a new
   * cluster without faults, so that the verdict can say whether the faults were needed.
   *
   * @throws InterruptedException if interrupted before the run recorded anything
   */
  public ChaosRun.Result run(long seed, Planner planner)
      throws IOException, ConfigException, InterruptedException {
    ChaosRun.Result result = runOnce(seed, planner);
    Optional<TestVerdict> failure =
        TestVerdict.of(result.verdict().history(), result.verdict().facts());
    Optional<Long> millis = failure.flatMap(TestVerdict::controlMillis);
    if (millis.isEmpty() || !spec.startsCluster() || result.wasInterrupted()) {
      return result;
    }
    log.accept(
        "A test has failed; running the tests again for %d s without faults."
            .formatted(Math.ceilDiv(millis.get(), 1_000)));
    Schedule calm =
        new Schedule(result.verdict().facts().schedule().seed(), millis.get(), List.of());
    ChaosRun.Settings inFolder =
        new ChaosRun.Settings("control", settings.workload(), 1, result.folder().path());
    try {
      ChaosRun.Result control =
          new ChaosLauncher(clusters, selected, spec, file, inFolder, log).runOnce(seed, _ -> calm);
      if (control.wasInterrupted()) {
        throw new InterruptedException();
      }
      ChaosRun.Result judged =
          result.replace(failure.get().verdict(control.verdict(), control.folder().path()));
      Report.write(judged.folder());
      return judged;
    } catch (ClusterException e) {
      log.accept("The run without faults failed: " + e.getMessage());
      return result;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The violation is still worth reporting.
      return result;
    }
  }

  /**
   * Runs a schedule once.
   *
   * @throws InterruptedException if interrupted before the run recorded anything
   */
  public ChaosRun.Result runOnce(long seed, Planner planner)
      throws IOException, ConfigException, InterruptedException {
    if (spec.maelstrom().isPresent()) {
      return runMaelstrom(spec.maelstrom().get(), seed, planner);
    }
    Optional<ClusterFile> temporary =
        file.map(ClusterFile::temporary).or(() -> spec.nodes().map(ClusterFile::ofSize));
    if (temporary.isEmpty()) {
      Cluster cluster = selected.get();
      requireClient(cluster.state().description());
      // All systems can be opened for queues, and other clients need nothing more from them.
      Workload workload =
          spec.clients().isPresent() ? QueueWorkload.QUEUE : settings.workload().workload();
      try (SystemUnderTest system = Systems.open(cluster, workload)) {
        return run(system, plan(planner, system.traits()), cluster);
      }
    }
    // Reports mistakes in the schedule before any node is started.
    requireClient(temporary.get().description());
    Schedule schedule =
        plan(
            planner,
            Systems.traits(
                temporary.get().nodes().size(),
                equipped(temporary.get(), _ -> true).program(),
                settings.workload().workload()));
    String name =
        clusters.unusedName(
            "chaos-" + ProcessHandle.current().pid() + "-" + CLUSTERS.incrementAndGet());
    try {
      int nodes = temporary.get().nodes().size();
      log.accept("Starting a temporary cluster of " + nodes + (nodes == 1 ? " node." : " nodes."));
      Cluster cluster =
          clusters.up(
              name,
              temporary.map(each -> equipped(each, schedule::needs)),
              Optional.empty(),
              temporary.get().description().find(Fields.START_TIMEOUT).orElse(START_MILLIS),
              Progress.NONE);
      try (SystemUnderTest system = Systems.open(cluster, settings.workload().workload())) {
        return run(system, schedule, cluster);
      }
    } catch (ClusterException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException(e.getMessage());
      }
      throw e;
    } finally {
      Threads.finish(
          () -> {
            if (open(name).folder().read().isPresent()) {
              open(name).down(true, STOP_MILLIS, Progress.NONE);
            }
          });
    }
  }

  /** Turns on those jobs of the supervisor that are needed. Each makes the nodes slower. */
  private static ClusterFile equipped(ClusterFile file, Predicate<Need> isNeeded) {
    ClusterFile withDisks = isNeeded.test(Need.DISKS) ? file.supervised() : file;
    return isNeeded.test(Need.CLOCKS) ? withDisks.withOwnClocks() : withDisks;
  }

  private ChaosRun.Result runMaelstrom(String text, long seed, Planner planner)
      throws IOException, ConfigException {
    int size = spec.nodes().orElse(Clusters.DEFAULT_SIZE);
    Schedule schedule = plan(planner, MaelstromSystem.traits(size));
    List<String> program = commandOf(text);
    try (SystemUnderTest system =
        MaelstromSystem.start(
            program,
            size,
            settings.workload().workload(),
            schedule.seed().orElse(seed),
            Latency.of(settings.workload().optionsByName()),
            schedule::needs)) {
      return run(system, schedule, program, Optional.empty());
    }
  }

  /**
   * Splits a command into words as a shell does. If its first words together name a file, they are
   * the program, so that a path with spaces needs no second pair of quotes.
   */
  private static List<String> commandOf(String text) {
    String line = text.strip();
    List<String> words = new ArrayList<>();
    int end = line.length();
    while (end > 0 && !Files.isRegularFile(Path.of(line.substring(0, end)))) {
      end = Math.max(0, line.lastIndexOf(' ', end - 1));
    }
    if (end > 0) {
      words.add(line.substring(0, end));
    }
    Words.Scan rest = Words.scan(line.substring(end));
    rest.words().forEach(word -> words.add(word.text()));
    if (words.isEmpty() || rest.openQuote().isPresent()) {
      throw ClusterException.usage(
          "--maelstrom needs a command, with all its quotes closed; got \"" + text + "\".");
    }
    return words;
  }

  private void requireClient(Description cluster) {
    if (spec.tests().isEmpty()
        && spec.clients().isEmpty()
        && cluster.find(Fields.READY).isPresent()
        && cluster.find(Fields.CLIENT).isEmpty()) {
      throw ClusterException.usage(
          "the cluster file has no client for a built-in workload; "
              + (spec.junit().isPresent()
                  ? "give the workload one with client() or clients()."
                  : "run your own tests with -- COMMAND or --tests DIR."));
    }
  }

  private Schedule plan(Planner planner, Traits system) throws ConfigException {
    Schedule schedule = planner.plan(system);
    new SupportedFaults(system).require(schedule.faults());
    for (PlannedFault fault : schedule.faults()) {
      if (spec.tests().isPresent() && fault.kind().has(Impact.CLIENTS)) {
        throw ClusterException.usage(
            "the fault " + fault.name() + " acts on built-in clients, and not on your own tests.");
      }
    }
    return schedule;
  }

  private Cluster open(String name) {
    return clusters.open(clusters.home().folder(name));
  }

  /** Returns the texts in which the nodes and clients of a cluster may use variables. */
  private List<String> texts(Cluster cluster) {
    return cluster
        .state()
        .program()
        .map(other -> other.program().texts())
        .orElse(spec.startsCluster() ? List.of("MQNODE MQ_HEAP MQ_JAVA_OPTS") : List.of());
  }

  private ChaosRun.Result run(SystemUnderTest system, Schedule schedule, Cluster cluster)
      throws IOException {
    List<String> texts = new ArrayList<>(texts(cluster));
    spec.tests().ifPresent(tests -> texts.addAll(tests.texts()));
    return run(system, schedule, texts, Optional.of(new ClusterTests(cluster)));
  }

  private ChaosRun.Result run(
      SystemUnderTest system, Schedule schedule, List<String> texts, Optional<TestHost> host)
      throws IOException {
    // A cluster that keeps running may still have topics of earlier runs.
    String prefix = spec.startsCluster() ? "" : Long.toString(System.currentTimeMillis(), 36) + "-";
    WorkloadPlan plan = settings.workload();
    Generator generator =
        plan.workload()
            .generator(
                new Workload.Setup(
                    prefix, plan.topics(), system.nodes().size(), spec.maelstrom().isEmpty()));
    ChaosRun.Result result =
        new ChaosRun(system, generator, settings, log)
            .withTestsOn(host)
            .run(schedule, spec.with(UsedVariables.find(texts, System.getenv())));
    Report.write(result.folder());
    return result;
  }
}
