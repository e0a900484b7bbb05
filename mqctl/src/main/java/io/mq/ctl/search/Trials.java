package io.mq.ctl.search;

import io.mq.ctl.chaos.RunResult;
import io.mq.ctl.chaos.nemesis.StarvationMeter;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.tests.TestPlan;
import io.mq.ctl.chaos.trial.Trial;
import io.mq.ctl.launch.ChaosLauncher;
import io.mq.ctl.launch.Choices;
import io.mq.ctl.launch.Testbed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Makes and runs the trials of a search. Thread-safe. */
final class Trials {

  private static final long REMIND_SECONDS = 20;

  /**
   * How a trial is watched and judged.
   *
   * @param fragile the value of {@code --fragile}, unless the user has chosen one
   * @param limitMillis a shorter limit for coming back than the user's
   */
  record Manner(boolean countsPoints, Optional<String> fragile, Optional<Long> limitMillis) {
    static final Manner PLAIN = new Manner(false, Optional.empty(), Optional.empty());
  }

  private final ChaosLauncher launcher;
  private final Choices choices;
  private final Grid grid;
  private final Path folder;
  private final Search.Log log;
  private final Object starting = new Object();
  private final Optional<Long> backWithinMillis;
  private volatile Optional<Pace> pace = Optional.empty();

  Trials(ChaosLauncher launcher, Choices choices, Grid grid, Path folder, Search.Log log) {
    this.launcher = launcher;
    this.choices = choices;
    this.backWithinMillis = choices.backWithinMillis;
    this.grid = grid;
    this.folder = folder;
    this.log = log;
  }

  /** Returns the limit for coming back; a template has none. */
  Optional<Long> backWithinMillis() {
    return backWithinMillis;
  }

  /** Takes the times of the tests, from which follows when one of them hangs. */
  void keep(Optional<Pace> learnt) {
    pace = learnt;
  }

  boolean hasTests() {
    return choices.tests.isPresent();
  }

  boolean isTemplate() {
    return choices.tests.flatMap(TestPlan::template).isPresent();
  }

  String load() {
    return hasTests() ? "the tests" : "the workload";
  }

  static Schedule calm(long millis) {
    return new Schedule(OptionalLong.of(1), millis, List.of());
  }

  /** Starts a cluster that is equipped for some faults. Clusters share images, so one at a time. */
  Testbed open(Schedule faults, Consumer<String> steps) throws IOException {
    synchronized (starting) {
      return launcher.open(trial(faults, "search", Manner.PLAIN), steps);
    }
  }

  Reading run(Testbed testbed, Schedule schedule, String name, Manner manner)
      throws IOException, InterruptedException {
    Trial trial = trial(schedule, name.replaceAll("[^\\w.-]", "_"), manner);
    Thread reminder = Thread.ofVirtual().name("search").start(() -> remind(name));
    RunResult result;
    long lostMillis;
    try (StarvationMeter meter = StarvationMeter.start()) {
      result =
          manner.countsPoints()
              ? testbed.runCountingPoints(trial, log.details())
              : testbed.run(trial, log.details());
      lostMillis = meter.lostMillis();
    } finally {
      reminder.interrupt();
    }
    if (result.wasInterrupted() || Thread.interrupted()) {
      throw new InterruptedException();
    }
    return new Reading(result, grid.services(), lostMillis);
  }

  /** Shows that the search is alive while it waits for a system that does not come back. */
  private void remind(String trial) {
    try {
      for (long seconds = REMIND_SECONDS; ; seconds += REMIND_SECONDS) {
        TimeUnit.SECONDS.sleep(REMIND_SECONDS);
        log.steps().accept("  still in the trial " + trial + ", after " + seconds + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized Trial trial(Schedule schedule, String name, Manner manner) {
    choices.schedule = Optional.of(schedule);
    choices.fragile = manner.fragile();
    choices.backWithinMillis = manner.limitMillis().or(() -> backWithinMillis);
    choices.testTimeoutMillis =
        pace.filter(_ -> hasTests() && !isTemplate())
            .map(known -> known.hangMillis(backWithinMillis.orElseThrow()));
    return choices.trial(folder, name);
  }
}
