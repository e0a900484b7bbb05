package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.launch.Testbed;
import io.mq.ctl.chaos.drive.load.WorkloadPlan.Option;
import io.mq.ctl.chaos.drive.nemesis.StarvationMeter;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.tests.LateWork;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Site.Use;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.watch.UsualErrors;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.judge.FaultTrail;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.Workload.Feature;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Runs the scripts of a search on real clusters. Thread-safe. */
public final class Trials {

  /** How long the tests may take before their usual time is known. */
  private static final long FIRST_RUN_MILLIS = 900_000;

  /** For so long a test that has failed is run again, to see whether that lasts. */
  private static final long AGAIN_MILLIS = 2_000;

  /** The value of {@code --fragile} that believes all cases. */
  private static final String NONE = "none";

  /** So many runs of one call keep a data folder. */
  private static final int MAX_KEPT_DATA = 12;

  /**
   * What a trial must know about the load.
   *
   * @param pace empty until the load has passed without faults
   * @param passesOnce whether the tests can run only once on a cluster
   */
  public record Habits(Optional<Pace> pace, boolean passesOnce) {}

  private final AtomicInteger keptData = new AtomicInteger();

  /** The results of {@link #checkTests}. There is at most one for each trial. */
  private final Map<List<Object>, Boolean> blocks = new ConcurrentHashMap<>();

  private final UsualErrors usualErrors = new UsualErrors();
  private final LateWork lateWork = new LateWork();
  private final ChaosLauncher launcher;
  private final Choices choices;
  private final Grid grid;
  private final boolean beginsEmpty;
  private final Options options;
  private final Path folder;
  private final Consumer<String> details;
  private final Reading.Quoter quoter;

  public Trials(
      ChaosLauncher launcher,
      Choices choices,
      Grid grid,
      Options options,
      Path folder,
      Consumer<String> details,
      Reading.Quoter quoter) {
    this.quoter = quoter;
    this.options = options;
    this.launcher = launcher;
    this.choices = choices;
    this.grid = grid;
    this.beginsEmpty =
        choices.trial(folder, "search").driver().workload().workload().has(Feature.BEGINS_EMPTY);
    this.folder = folder;
    this.details = details;
  }

  Testbed open(boolean isSupervised) throws IOException {
    Task.Script none = Task.Script.withoutFaults(0, 0, false);
    Trial trial =
        trial(grid.equipment(isSupervised), "search", none, new Habits(Optional.empty(), false));
    return launcher.open(trial, details);
  }

  /**
   * Runs the script of a task.
   *
   * @param name for its folder
   * @param seen gets the run as soon as it is judged, also if an interrupt has ended it
   * @return empty if the run shows nothing, because its client has met the data of an earlier one
   */
  Optional<Result> run(
      Testbed testbed, Task task, String name, Habits habits, Consumer<Reading> seen)
      throws IOException, InterruptedException {
    Task.Script script = task.script();
    boolean wasUsed = testbed.wasUsed();
    // A cluster is used again only after a pass, which a slow suite need not repeat. But most runs
    // without faults are there to show that the tests pass again and again.
    boolean skipsFirstPass =
        script.moves().isEmpty()
            ? task instanceof Task.Pair && script.lingerMillis() == 0
            : wasUsed && habits.pace().filter(Pace::isSlowSuite).isPresent();
    Reading reading;
    try {
      reading = read(testbed, script, skipsFirstPass, name, habits, seen);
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
                        testbed,
                        Task.Script.withoutFaults(0, AGAIN_MILLIS, false),
                        false,
                        "again",
                        habits,
                        _ -> {})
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
  void warmUp(Testbed testbed, Task.Script script, Habits habits)
      throws IOException, InterruptedException {
    if (grid.layout().load() == Layout.Load.TESTS
        && !habits.passesOnce()
        && habits.pace().filter(Pace::outlastsOutage).isEmpty()) {
      var _ = read(testbed, script, true, "first", habits, _ -> {});
    }
  }

  /** Gives a lane a new cluster in the place of its old one. */
  interface Renewal {
    Testbed open() throws IOException, InterruptedException;
  }

  /**
   * Returns a result without its accusation if the tests do the same to themselves on a sound
   * cluster.
   */
  Result checkTests(Result result, Task task, Habits habits, Renewal cluster)
      throws IOException, InterruptedException {
    Task.Script script = task.script();
    Course.FailedRuns failed = result.tests().failedRuns();
    if (script.moves().isEmpty()
        || failed.places().isEmpty()
        || !result
            .outcome()
            .shows(Set.of(Symptom.Kind.KEEPS_FAILING, Symptom.Kind.TEST_FAILS)::contains)) {
      return result;
    }
    int times = result.mayBeChance() ? 1 : 2;
    List<Object> key = List.of(failed, times);
    // The cluster of a first trial with a shortened limit is still needed, and a repeat follows.
    if (!blocks.containsKey(key) && (script.limitMillis() == 0 || task instanceof Task.Repeat)) {
      details.accept(
          "Interrupting the tests on a healthy cluster, to see whether that alone makes them"
              + " keep failing.");
      blocks.put(
          key,
          cluster
              .open()
              .retest(trial(grid.equipment(false), "search", script, habits))
              .blocksItself(failed, times, habits.pace().orElseThrow().usualMillis()));
    }
    return blocks.getOrDefault(key, false)
        ? result.with(result.outcome().remarking(Why.BLOCKED.about("")))
        : result;
  }

  private List<String> nodes(Predicate<NodeId> test) {
    return grid.layout().targets().stream()
        .filter(each -> each.isContainer() && test.test(NodeId.parse(each.node()).orElseThrow()))
        .map(Service::node)
        .toList();
  }

  private Reading read(
      Testbed testbed,
      Task.Script script,
      boolean skipsFirstPass,
      String name,
      Habits habits,
      Consumer<Reading> seen)
      throws IOException, InterruptedException {
    Schedule schedule = grid.plan(script.moves(), script.comebackMillis(), script.lingerMillis());
    Trial trial = trial(schedule, name.replaceAll("[^\\w.-]", "_"), script, habits);

    RunResult result;
    long lostMillis;
    boolean keepsData = script.keepsData() && keptData.get() < MAX_KEPT_DATA;
    Use use =
        new Use(
            script.countsPoints(),
            skipsFirstPass,
            options.backWithinMillis(),
            keepsData,
            usualErrors,
            Optional.of(lateWork),
            script.limitMillis() == 0);
    try (StarvationMeter meter = StarvationMeter.start()) {
      result = testbed.run(trial, use, details);
      lostMillis = meter.lostMillis();
    }
    boolean isStopped = Thread.interrupted() || result.wasInterrupted();
    if (!FaultTrail.of(result.verdict()).isEmpty() && script.keepsData()) {
      keptData.incrementAndGet();
    }
    Reading reading = new Reading(result, grid.layout(), script, habits.pace(), lostMillis, quoter);
    seen.accept(reading);
    if (isStopped) {
      throw new InterruptedException();
    }
    return reading;
  }

  private Trial trial(Schedule schedule, String name, Task.Script script, Habits habits) {
    long fullMillis = options.limitMillis(script.moves());
    long limitMillis = options.limitMillis(script);
    List<Option> defaults = new ArrayList<>();
    if (grid.layout().load() == Layout.Load.TESTS) {
      Optional<Long> hangMillis =
          habits.pace().map(it -> it.hangMillis(script.moves(), fullMillis));
      defaults.add(Option.time(TestPlan.TIMEOUT, hangMillis.orElse(FIRST_RUN_MILLIS)));
    }
    if (habits.passesOnce()) {
      // Tests that run once cannot ask whether the system is back, so they give it all its time.
      long millis = habits.pace().isPresent() ? limitMillis : AGAIN_MILLIS;
      defaults.add(Option.time(TestsWorkload.ONCE_AFTER, millis));
    }
    script.fragile().ifPresent(it -> defaults.add(new Option(TestsWorkload.FRAGILE, pattern(it))));
    Optional<Long> limit = choices.backWithinMillis.map(_ -> limitMillis);
    return choices.trial(folder, name, limit, defaults).with(schedule);
  }

  /** Returns the value of {@code --fragile} for some cases. */
  public static String pattern(List<String> cases) {
    return cases.isEmpty() ? NONE : String.join("|", cases.stream().map(Pattern::quote).toList());
  }
}
