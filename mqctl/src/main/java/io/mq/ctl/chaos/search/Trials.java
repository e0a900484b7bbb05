package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.RunResult;
import io.mq.ctl.chaos.evidence.UsualErrors;
import io.mq.ctl.chaos.launch.ChaosLauncher;
import io.mq.ctl.chaos.launch.Choices;
import io.mq.ctl.chaos.launch.Testbed;
import io.mq.ctl.chaos.nemesis.StarvationMeter;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.search.model.Layout;
import io.mq.ctl.chaos.search.model.Options;
import io.mq.ctl.chaos.search.model.Pace;
import io.mq.ctl.chaos.search.model.Result;
import io.mq.ctl.chaos.search.model.Service;
import io.mq.ctl.chaos.search.model.Task;
import io.mq.ctl.chaos.trial.Trial;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Runs the scripts of a search on real clusters. Thread-safe. */
final class Trials {

  private static final long REMIND_SECONDS = 20;

  /** How long the tests may take before their usual time is known. */
  private static final long FIRST_RUN_MILLIS = 900_000;

  /** For so long a test that has failed is run again, to see whether that lasts. */
  private static final long AGAIN_MILLIS = 2_000;

  /** The value of {@code --fragile} that believes all cases. */
  private static final String NONE = "none";

  /** So many runs of one call keep a data folder. */
  private static final int MAX_KEPT_DATA = 12;

  private final AtomicInteger keptData = new AtomicInteger();
  private final UsualErrors usualErrors = new UsualErrors();
  private final ChaosLauncher launcher;
  private final Choices choices;
  private final Grid grid;
  private final boolean beginsEmpty;
  private final Options options;
  private final Path folder;
  private final Search.Log log;
  private final Optional<Long> backWithinMillis;

  Trials(
      ChaosLauncher launcher,
      Choices choices,
      Grid grid,
      Options options,
      Path folder,
      Search.Log log) {
    this.options = options;
    this.launcher = launcher;
    this.choices = choices;
    this.backWithinMillis = choices.backWithinMillis;
    this.grid = grid;
    this.beginsEmpty = choices.trial(folder, "search").driver().workload().workload().beginsEmpty();
    this.folder = folder;
    this.log = log;
  }

  Testbed open(boolean isSupervised) throws IOException {
    Task.Script none = Task.Script.withoutFaults(0, 0, false);
    Trial trial =
        trial(grid.equipment(isSupervised), "search", none, new Habits(Optional.empty(), false));
    Testbed testbed = launcher.open(trial, log.details());
    testbed.share(usualErrors);
    testbed.allowForStart(options.backWithinMillis());
    return testbed;
  }

  /**
   * Runs the script of a task.
   *
   * @param name for its folder
   * @return empty if the run shows nothing, because its client has met the data of an earlier one
   */
  Optional<Result> run(Testbed testbed, Task task, String name, Habits habits)
      throws IOException, InterruptedException {
    Task.Script script = task.run().orElseThrow();
    if (script.moves().isEmpty()) {
      // Most such runs are there to show that the tests pass again and again. For a short pair, the
      // pass at its end is enough.
      testbed.keepLastPass(task instanceof Task.Pair && script.lingerMillis() == 0);
    }
    boolean wasUsed = testbed.wasUsed();
    Reading reading;
    try {
      reading = read(testbed, script, name, habits);
    } catch (ClusterException e) {
      if (!wasUsed
          || e.kind() != ClusterException.Kind.UNREACHABLE
          || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return Optional.of(Result.unclear(e.getMessage()));
    }
    if (wasUsed && beginsEmpty && reading.hasFoundData()) {
      return Optional.empty();
    }
    // The commands of a template cannot run again, and each of their failures is a violation.
    boolean keepFailing =
        reading.outcome().shows(Symptom.Kind.TEST_FAILS::equals)
            && (grid.layout().load() == Layout.Load.TEMPLATE
                || !read(
                        testbed, Task.Script.withoutFaults(0, AGAIN_MILLIS, false), "again", habits)
                    .isWell());
    return Optional.of(
        reading.result(
            keepFailing,
            nodes(testbed::isCompleted),
            script.moves().isEmpty() && reading.isWell()
                ? nodes(testbed::hasUnusedVolumes)
                : List.of()));
  }

  /**
   * Lets the tests pass once on a new cluster, so that no later failure is one of its start. For a
   * slow suite that costs too much, and such a failure only keeps the search to one cluster.
   */
  void warmUp(Testbed testbed, Habits habits) throws IOException, InterruptedException {
    if (grid.layout().load() == Layout.Load.TESTS
        && !habits.passesOnce()
        && habits.pace().filter(Pace::outlastsOutage).isEmpty()) {
      testbed.keepLastPass(true); // That leaves only the pass at the end of the run.
      var _ = read(testbed, Task.Script.withoutFaults(0, 0, false), "first", habits);
    }
  }

  private List<String> nodes(Predicate<NodeId> test) {
    return grid.layout().targets().stream()
        .filter(each -> each.isContainer() && test.test(NodeId.parse(each.node()).orElseThrow()))
        .map(Service::node)
        .toList();
  }

  private Reading read(Testbed testbed, Task.Script script, String name, Habits habits)
      throws IOException, InterruptedException {
    Grid.Plan plan = grid.plan(script.moves(), script.comebackMillis(), script.lingerMillis());
    Trial trial = trial(plan.schedule(), name.replaceAll("[^\\w.-]", "_"), script, habits);
    Thread reminder = Thread.ofVirtual().name("search").start(() -> remind(name));
    RunResult result;
    long lostMillis;

    testbed.keepData(script.keepsData() && keptData.get() < MAX_KEPT_DATA);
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
    if (result.verdict().story().isPresent() && script.keepsData()) {
      keptData.incrementAndGet();
    }
    Reading reading =
        new Reading(result, grid.layout(), script, plan.moves(), habits.pace(), lostMillis);
    testbed.keepLastPass(
        grid.layout().load() == Layout.Load.TESTS
            && reading.isWell()
            && Pace.sharesPasses(reading.usualMillis()));
    return reading;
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
      Schedule schedule, String name, Task.Script script, Habits habits) {
    choices.schedule = Optional.of(schedule);
    choices.fragile = script.fragile().map(Trials::pattern);
    long fullMillis = options.limitMillis(script.moves());
    long limitMillis = script.limitMillis() > 0 ? script.limitMillis() : fullMillis;
    choices.backWithinMillis = backWithinMillis.map(_ -> limitMillis);
    choices.testTimeoutMillis =
        Optional.of(
                habits
                    .pace()
                    .map(pace -> pace.hangMillis(script.moves(), fullMillis))
                    .orElse(FIRST_RUN_MILLIS))
            .filter(_ -> grid.layout().load() == Layout.Load.TESTS);
    // Tests that run once cannot ask whether the system is back, so they give it all its time.
    choices.onceAfterMillis =
        Optional.of(habits.pace().isPresent() ? limitMillis : AGAIN_MILLIS)
            .filter(_ -> habits.passesOnce());
    return choices.trial(folder, name);
  }

  /** Returns the value of {@code --fragile} for some cases. */
  private static String pattern(List<String> cases) {
    return cases.isEmpty() ? NONE : String.join("|", cases.stream().map(Pattern::quote).toList());
  }
}
