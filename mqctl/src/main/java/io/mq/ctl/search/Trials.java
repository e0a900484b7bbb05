package io.mq.ctl.search;

import io.mq.ctl.chaos.RunResult;
import io.mq.ctl.chaos.nemesis.StarvationMeter;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.trial.Trial;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.launch.ChaosLauncher;
import io.mq.ctl.launch.Choices;
import io.mq.ctl.launch.Testbed;
import io.mq.ctl.search.loop.Layout;
import io.mq.ctl.search.loop.Pace;
import io.mq.ctl.search.loop.Result;
import io.mq.ctl.search.loop.Service;
import io.mq.ctl.search.loop.Task;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Runs the scripts of a search on real clusters. Thread-safe. */
final class Trials {

  private static final long REMIND_SECONDS = 20;

  /** For so long a test that has failed is run again, to see whether that lasts. */
  private static final long AGAIN_MILLIS = 2_000;

  /** The value of {@code --fragile} that believes all cases. */
  private static final String NONE = "none";

  private final ChaosLauncher launcher;
  private final Choices choices;
  private final Grid grid;
  private final Path folder;
  private final Search.Log log;
  private final Optional<Long> backWithinMillis;

  Trials(ChaosLauncher launcher, Choices choices, Grid grid, Path folder, Search.Log log) {
    this.launcher = launcher;
    this.choices = choices;
    this.backWithinMillis = choices.backWithinMillis;
    this.grid = grid;
    this.folder = folder;
    this.log = log;
  }

  Testbed open(boolean isSupervised) throws IOException {
    Task.Script none = Task.Script.calm(0, 0, false);
    Trial trial = trial(grid.equipment(isSupervised), "search", none, Optional.empty());
    return launcher.open(trial, log.details());
  }

  /**
   * Runs a script.
   *
   * @param name for its folder
   * @param pace from which follows when a test hangs
   */
  Result run(Testbed testbed, Task.Script script, String name, Optional<Pace> pace)
      throws IOException, InterruptedException {
    if (!testbed.wasUsed() && script.limitMillis() > 0 && !script.moves().isEmpty()) {
      // A limit also holds for the first pass on a new cluster, which may need all of the user's.
      Reading first = firstPass(testbed, pace);
      if (!first.isWell()) {
        return Result.unclear(first.outcome().reason());
      }
    }
    boolean wasUsed = testbed.wasUsed();
    Reading reading;
    try {
      reading = read(testbed, script, name, pace);
    } catch (ClusterException e) {
      if (!wasUsed
          || e.kind() != ClusterException.Kind.UNREACHABLE
          || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return Result.unclear(e.getMessage());
    }
    // The commands of a template cannot run again, and each of their failures is a violation.
    boolean keepFailing =
        reading.outcome().shows(Symptom.Kind.TEST_FAILS::equals)
            && (grid.layout().load() == Layout.Load.TEMPLATE
                || !read(testbed, Task.Script.calm(0, AGAIN_MILLIS, false), "again", pace)
                    .isWell());
    return reading.result(
        keepFailing,
        nodes(testbed::isCompleted),
        script.moves().isEmpty() && reading.isWell()
            ? nodes(testbed::hasUnusedVolumes)
            : List.of());
  }

  /** Lets the tests pass once on a new cluster, so that no later failure is one of its start. */
  void warmUp(Testbed testbed, Optional<Pace> pace) throws IOException, InterruptedException {
    if (grid.layout().load() == Layout.Load.TESTS) {
      var _ = firstPass(testbed, pace);
    }
  }

  private Reading firstPass(Testbed testbed, Optional<Pace> pace)
      throws IOException, InterruptedException {
    return read(testbed, Task.Script.calm(0, 0, false), "first", pace);
  }

  private List<String> nodes(Predicate<NodeId> test) {
    return grid.layout().targets().stream()
        .filter(each -> each.isContainer() && test.test(NodeId.parse(each.node()).orElseThrow()))
        .map(Service::node)
        .toList();
  }

  private Reading read(Testbed testbed, Task.Script script, String name, Optional<Pace> pace)
      throws IOException, InterruptedException {
    Grid.Plan plan = grid.plan(script.moves(), script.comebackMillis(), script.lingerMillis());
    Trial trial = trial(plan.schedule(), name.replaceAll("[^\\w.-]", "_"), script, pace);
    Thread reminder = Thread.ofVirtual().name("search").start(() -> remind(name));
    RunResult result;
    long lostMillis;
    try (StarvationMeter meter = StarvationMeter.start()) {
      result =
          script.countsPoints()
              ? testbed.runCountingPoints(trial, log.details())
              : testbed.run(trial, log.details());
      lostMillis = meter.lostMillis();
    } finally {
      reminder.interrupt();
    }
    if (result.wasInterrupted() || Thread.interrupted()) {
      throw new InterruptedException();
    }
    return new Reading(result, grid.layout(), script.moves(), plan.moves(), pace, lostMillis);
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

  private synchronized Trial trial(
      Schedule schedule, String name, Task.Script script, Optional<Pace> pace) {
    choices.schedule = Optional.of(schedule);
    choices.fragile = script.fragile().map(Trials::pattern);
    choices.backWithinMillis =
        backWithinMillis.map(limit -> script.limitMillis() > 0 ? script.limitMillis() : limit);
    choices.testTimeoutMillis =
        pace.filter(_ -> grid.layout().load() == Layout.Load.TESTS)
            .map(known -> known.hangMillis(backWithinMillis.orElseThrow()));
    return choices.trial(folder, name);
  }

  /** Returns the value of {@code --fragile} for some cases. */
  private static String pattern(List<String> cases) {
    return cases.isEmpty() ? NONE : String.join("|", cases.stream().map(Pattern::quote).toList());
  }
}
