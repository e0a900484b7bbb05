package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.drive.run.ChaosRun;
import io.mq.ctl.chaos.drive.run.KeptData;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.run.RunSpec;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.drive.tests.Retest;
import io.mq.ctl.chaos.drive.tests.TestHost;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Site;
import io.mq.ctl.chaos.drive.trial.Site.Use;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.watch.UsualErrors;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.judge.FaultTrail;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.report.Report;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.fault.NodePoints;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A running system on which trials run, one after the other. Closing it removes a temporary one.
 */
public final class Testbed implements AutoCloseable {

  private final SystemUnderTest system;
  private final Optional<Cluster> cluster;
  private final Optional<ClusterTests> tests;
  private final List<String> texts;
  private final Runnable remove;
  private final UsualErrors usualErrors = new UsualErrors();

  /** The trials of a search run the same programs, which may be large. */
  private final Map<Optional<TestPlan>, List<String>> variablesByTests = new HashMap<>();

  private boolean wasUsed;
  private boolean isUnharmed = true;

  /**
   * Takes over a system.
   *
   * @param cluster is absent for nodes that are no cluster
   * @param texts in which its nodes and clients may use environment variables
   * @param remove is called after the system has been closed
   */
  Testbed(SystemUnderTest system, Optional<Cluster> cluster, List<String> texts, Runnable remove) {
    this.system = system;
    this.cluster = cluster;
    this.tests = cluster.map(ClusterTests::new);
    this.texts = texts;
    this.remove = remove;
  }

  /**
   * Runs a trial, and leaves its verdict and report in its folder.
   *
   * @param log receives progress messages from several threads
   */
  public RunResult run(Trial trial, Consumer<String> log) throws IOException {
    return run(trial, Use.plain(usualErrors), log);
  }

  public RunResult run(Trial trial, Use use, Consumer<String> log) throws IOException {
    if (use.countsPoints()) {
      system.points().ifPresent(NodePoints::count);
    }
    Schedule schedule = draw(trial, system.traits());
    Optional<TestHost> testHost = tests.map(TestHost.class::cast);
    testHost.ifPresent(
        host -> trial.driver().tests().ifPresent(plan -> host.requireFolder(plan.directory())));
    boolean isShared = wasUsed || !trial.system().isTemporary();
    Site site = new Site(system, testHost, isShared, isUnharmed, use);
    isUnharmed &= schedule.faults().isEmpty();
    wasUsed = true;
    RunFolder folder = ChaosRun.record(trial, schedule, site, log);
    List<String> variables =
        variablesByTests.computeIfAbsent(trial.driver().tests(), _ -> usedVariables(trial, texts));
    List<String> needed =
        new ArrayList<>(UsedVariables.needed(texts, composeFiles(trial), variables));
    if (trial.system() instanceof Subject.FromFile from) {
      from.file().program().ifPresent(it -> needed.removeAll(it.env().keySet()));
    }
    RunSpec spec = RunSpec.of(trial, variables, needed);
    Map<String, Object> arguments = spec.asMap(folder.schedule().toString());
    RunResult result = RunResult.judge(folder);
    if (use.keepsData()) {
      KeptData.Kept kept =
          new KeptData(folder).keep(FaultTrail.of(result.verdict()).stream().findFirst());
      kept.folder()
          .flatMap(spec::commandOn)
          .ifPresent(command -> arguments.put("data_command", command));
      kept.problem().ifPresent(problem -> arguments.put("data_problem", problem));
    }
    RunResult saved = conclude(result, arguments);
    try {
      if (use.mayReset()
          && new DeadConnectionCheck(trial, site, folder, saved.verdict()).run(log)) {
        return conclude(RunResult.judge(folder), arguments);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The violation is still worth reporting.
    }
    return saved;
  }

  static List<String> usedVariables(Trial trial, List<String> textsOfNodes) {
    List<String> all = new ArrayList<>(textsOfNodes);
    trial.driver().tests().ifPresent(tests -> all.addAll(tests.texts()));
    composeFiles(trial).forEach(file -> all.add(file.toAbsolutePath().toString()));
    return UsedVariables.find(all, System.getenv().keySet());
  }

  /** Compose has filled in the variables that these files mention. */
  private static List<Path> composeFiles(Trial trial) {
    return trial.system() instanceof Subject.FromFile from
            && !from.file().description().get(Fields.CONTAINERS).isEmpty()
        ? from.source().files()
        : List.of();
  }

  /** Returns a way to run the tests of a trial here, without recording a run. */
  public Retest retest(Trial trial) {
    return new Retest(
        trial.driver().tests().orElseThrow(),
        trial.driver().workload().optionsByName(),
        tests.orElseThrow(),
        1);
  }

  /** Returns true if a trial has run here. */
  public boolean wasUsed() {
    return wasUsed;
  }

  /** Returns true if a node is a container that has done its job and ended. */
  public boolean isCompleted(NodeId node) {
    return cluster.filter(it -> Containers.isCompleted(it.folder(), it.state(), node)).isPresent();
  }

  /** Returns true if a node is a container that has not written a byte to its volumes so far. */
  public boolean hasUnusedVolumes(NodeId node) {
    return cluster
        .filter(it -> Containers.hasUnusedVolumes(it.folder(), it.state(), node))
        .isPresent();
  }

  /** Writes the verdict and the report into the folder of a run. */
  static RunResult conclude(RunResult result, Map<String, Object> arguments) throws IOException {
    RunResult saved = result.save(arguments);
    Report.write(saved.folder());
    return saved;
  }

  /**
   * Returns the schedule of a trial.
   *
   * @throws ClusterException if the system or the driver does not support it
   */
  static Schedule draw(Trial trial, Traits system) {
    Schedule schedule = trial.schedule().draw(system);
    new SupportedFaults(system).require(schedule.faults());
    trial.driver().require(schedule);
    return schedule;
  }

  @Override
  public void close() {
    try {
      tests.ifPresent(ClusterTests::close);
      system.close();
    } finally {
      remove.run();
    }
  }
}
