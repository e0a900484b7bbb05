package io.mq.ctl.launch;

import io.mq.ctl.chaos.ChaosRun;
import io.mq.ctl.chaos.RunResult;
import io.mq.ctl.chaos.RunSpec;
import io.mq.ctl.chaos.evidence.Witness;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.system.SystemUnderTest;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.tests.TestHost;
import io.mq.ctl.chaos.trial.Site;
import io.mq.ctl.chaos.trial.Trial;
import io.mq.ctl.report.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A running system on which trials run, one after the other. Closing it removes a temporary one.
 */
public final class Testbed implements AutoCloseable {

  private final SystemUnderTest system;
  private final Optional<TestHost> testHost;
  private final List<String> texts;
  private final Runnable remove;
  private boolean wasUsed;

  /**
   * Takes over a system.
   *
   * @param texts in which its nodes and clients may use environment variables
   * @param remove is called after the system has been closed
   */
  Testbed(
      SystemUnderTest system, Optional<TestHost> testHost, List<String> texts, Runnable remove) {
    this.system = system;
    this.testHost = testHost;
    this.texts = texts;
    this.remove = remove;
  }

  /**
   * Runs a trial, and leaves its verdict and report in its folder.
   *
   * @param log receives progress messages from several threads
   */
  public RunResult run(Trial trial, Consumer<String> log) throws IOException {
    Schedule schedule = draw(trial, system.traits());
    testHost.ifPresent(
        host -> trial.driver().tests().ifPresent(tests -> host.requireFolder(tests.directory())));
    Site site = new Site(system, testHost, wasUsed || !trial.system().isTemporary());
    wasUsed = true;
    RunFolder folder = ChaosRun.record(trial, schedule, site, Witness.ALL, log);
    List<String> all = new ArrayList<>(texts);
    trial.driver().tests().ifPresent(tests -> all.addAll(tests.texts()));
    RunSpec spec = RunSpec.of(trial, UsedVariables.find(all, System.getenv()));
    return conclude(folder, spec.asMap(folder.schedule().toString()));
  }

  /** Judges a folder, and writes the verdict and the report into it. */
  static RunResult conclude(RunFolder folder, Map<String, Object> arguments) throws IOException {
    RunResult result = RunResult.judge(folder);
    result.save(arguments);
    Report.write(folder);
    return result;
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
      system.close();
    } finally {
      remove.run();
    }
  }
}
