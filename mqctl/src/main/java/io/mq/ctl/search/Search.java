package io.mq.ctl.search;

import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.trial.Trial;
import io.mq.ctl.config.Durations;
import io.mq.ctl.launch.ChaosLauncher;
import io.mq.ctl.launch.Choices;
import io.mq.ctl.launch.Testbed;
import io.mq.ctl.search.Outcome.Kind;
import io.mq.ctl.search.Progress.Control;
import io.mq.ctl.search.Progress.Step;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Carries out the steps of a search until none is left, or the time has ended. */
public final class Search {

  /** Long enough for a built-in workload to show that it is served. */
  private static final long LEARN_MILLIS = 1_000;

  private static final long MIN_LIMIT_MILLIS = 5_000;

  private static final String TIME_ENDED = "The time has ended";

  /**
   * What the user has asked for.
   *
   * @param timeMillis after which no further trial begins
   * @param outageMillis how long each outage lasts; 0 to fit it to the tests
   * @param confirmations on how many new clusters each finding is tried
   * @param jobs how many clusters try points at a time
   * @param isFresh whether to ignore an unfinished search
   */
  public record Settings(
      Selection selection,
      long timeMillis,
      long outageMillis,
      int confirmations,
      int jobs,
      boolean isFresh,
      Path runs) {

    private Settings among(List<Service> services) {
      return new Settings(
          selection.among(services), timeMillis, outageMillis, confirmations, jobs, isFresh, runs);
    }
  }

  /** Where a search says what it is doing. */
  public record Log(Consumer<String> steps, Consumer<String> details) {}

  private final Trials trials;
  private final Settings settings;
  private final Log log;
  private final Grid grid;
  private final SearchFolder folder;
  private Progress progress;
  private Optional<PointSearch> points = Optional.empty();

  /** The cluster that the trials share, while it is well. */
  private Optional<Testbed> testbed = Optional.empty();

  private boolean isSupervised;

  /** The last cell that was tried on that cluster. */
  private Optional<Cell> previous = Optional.empty();

  private Search(
      ChaosLauncher launcher,
      Choices choices,
      Settings settings,
      Log log,
      Grid grid,
      SearchFolder folder) {
    this.trials = new Trials(launcher, choices, grid, folder.path(), log);
    this.settings = settings;
    this.log = log;
    this.grid = grid;
    this.folder = folder;
    this.progress = folder.progress();
  }

  /**
   * Begins a search, or continues the unfinished one of the same command and files.
   *
   * @param choices of a temporary system, without faults
   * @throws ClusterException if the settings are wrong, or the first cluster does not start
   */
  public static SearchResult run(ChaosLauncher launcher, Choices choices, Settings chosen, Log log)
      throws IOException {
    long endNanos = System.nanoTime() + chosen.timeMillis() * 1_000_000;
    Trial trial = choices.trial(chosen.runs(), "search");
    Grid grid = new Grid(Service.of(trial.system()), ChaosLauncher.traitsForAimedFaults(trial));
    Settings settings = chosen.among(grid.targets());
    Progress start = Progress.start(settings.confirmations(), grid.cells(settings.selection()));
    Inputs inputs = Inputs.of(trial, settings);
    try (SearchFolder folder =
        SearchFolder.open(settings, inputs, start, hasPoints(grid, settings), log.steps())) {
      Search search = new Search(launcher, choices, settings, log, grid, folder);
      Optional<String> stop = search.work(endNanos);
      SearchResult result =
          new SearchResult(
              folder.path(),
              grid.targets(),
              search.progress,
              search.points.map(PointSearch::coverage),
              search.aboutPoints(),
              search.trials.backWithinMillis().map(Durations::format),
              stop);
      folder.write(result);
      return result;
    }
  }

  private static boolean hasPoints(Grid grid, Settings settings) {
    return settings.selection().hasPoints() && grid.hasPoints();
  }

  /** Returns why there is no coverage of points, unless the user has left them out. */
  private String aboutPoints() {
    if (!settings.selection().hasPoints() || points.isPresent()) {
      return "";
    }
    return grid.hasPoints()
        ? "No point was tried yet."
        : "Points need sandbox: true in a cluster file, and were not tried.";
  }

  /** Returns why work is left, if any is. */
  private Optional<String> work(long endNanos) throws IOException {
    boolean hasAdvanced = false;
    try {
      for (Optional<Step> step = progress.next(); step.isPresent(); step = progress.next()) {
        // However short the time is, each call gets further than the one before.
        if (hasAdvanced && System.nanoTime() - endNanos >= 0 && !decides(step.get())) {
          return Optional.of(TIME_ENDED);
        }
        take(step.get());
        folder.save(progress, Optional.empty());
        hasAdvanced = true;
      }
      discard();
      return progress.obstacle().isEmpty() && hasPoints(grid, settings)
          ? searchPoints(endNanos, !hasAdvanced)
          : Optional.empty();
    } catch (InterruptedException e) {
      return Optional.of(SearchResult.INTERRUPTED);
    } catch (ClusterException e) {
      if (Thread.interrupted()) {
        return Optional.of(SearchResult.INTERRUPTED);
      }
      if (progress.pace().isEmpty()) {
        throw e;
      }
      return Optional.of(
          "A cluster failed (" + e.getMessage().lines().findFirst().orElse("") + ")");
    } finally {
      discard();
    }
  }

  /** The comparison that makes the first finding a violation is worth a little more time. */
  private boolean decides(Step step) {
    return step instanceof Step.Compare && progress.cells().stream().noneMatch(progress::isProven);
  }

  private Optional<String> searchPoints(long endNanos, boolean mustAdvance)
      throws IOException, InterruptedException {
    trials.keep(progress.pace());
    PointProgress saved = folder.points().orElseGet(() -> PointProgress.start(progress));
    PointSearch search = new PointSearch(trials, grid, settings, log, progress, saved);
    points = Optional.of(search);
    search.work(endNanos, mustAdvance, known -> folder.save(progress, Optional.of(known)));
    boolean isDone = search.progress().isFinished() || search.coverage().isComplete();
    return Optional.of(TIME_ENDED).filter(_ -> !isDone);
  }

  private void take(Step step) throws IOException, InterruptedException {
    switch (step) {
      case Step.Learn _ -> learn();
      case Step.Try(Cell cell) -> attempt(cell);
      case Step.Confirm(Cell cell) -> confirm(cell);
      case Step.Compare(Cell cell, Control control) -> compare(cell, control);
    }
  }

  private void learn() throws IOException, InterruptedException {
    // The first cell needs nothing else from a cluster than this trial, unless it is a power loss.
    provide(progress.cells().stream().map(Cell::outage).findFirst().orElse(Outage.KILL));
    log.steps().accept("Running " + trials.load() + " without faults.");
    Reading reading = run(Trials.calm(trials.hasTests() ? 0 : LEARN_MILLIS), "learn");
    progress =
        reading
            .obstacle(!trials.isTemplate())
            .map(progress::endedBy)
            .orElseGet(() -> progress.with(paceFor(reading.usualMillis())));
  }

  /** If points are to follow, the table gets a third of the time. */
  private Pace paceFor(long usualMillis) {
    Pace pace = Pace.of(usualMillis, settings.outageMillis());
    return settings.outageMillis() == 0 && hasPoints(grid, settings) && !progress.cells().isEmpty()
        ? pace.within(settings.timeMillis() / 3 / progress.cells().size())
        : pace;
  }

  private void attempt(Cell cell) throws IOException, InterruptedException {
    try {
      provide(cell.outage());
    } catch (ClusterException e) {
      if (cell.outage() != Outage.POWER_LOSS || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      giveUpPowerLosses(e);
      return;
    }
    if (testbed.orElseThrow().isCompleted(grid.service(cell).node())) {
      String reason = cell.service() + " is a job that has ended.";
      progress.cells().stream()
          .filter(each -> each.service().equals(cell.service()) && each.is(Kind.UNTRIED))
          .forEach(each -> record(each.with(Outcome.without(Kind.IDLE, "done", reason))));
      return;
    }
    if (cell.outage() == Outage.POWER_LOSS && hasNoData(cell)) {
      String reason = cell.service() + " has written nothing to its volumes.";
      record(cell.with(Outcome.without(Kind.IDLE, "no data", reason)));
      return;
    }
    provide(cell.outage());
    if (firstLimitMillis().isPresent() && !testbed.orElseThrow().wasUsed()) {
      // The limit also holds for the first pass on a new cluster, which may need all of its time.
      var _ = run(Trials.calm(0), "first");
      provide(cell.outage());
    }
    Optional<Cell> before = previous;
    Optional<Long> limitMillis = firstLimitMillis().filter(_ -> testbed.orElseThrow().wasUsed());
    Reading reading = run(cell, limitMillis);
    if (limitMillis.isPresent() && reading.mayNeedLonger()) {
      before = Optional.empty();
      discard();
      provide(cell.outage());
      reading = run(cell, Optional.empty());
    }
    Outcome outcome = read(reading, cell);
    if (before.isPresent() && !reading.isWell() && !reading.hasFaults() && !outcome.isFinding()) {
      // It broke between two trials. This cell stays untried, and gets the next cluster.
      if (!showsLate(before.get(), reading.brokenMillis())) {
        record(progress.current(before.get()).with(outcome.doubted(brokeLater(before.get()))));
      }
      return;
    }
    Cell known = progress.current(cell).with(outcome);
    record(before.map(known::after).orElse(known));
  }

  /**
   * Returns a shorter limit for the first trial of a cell, if the tests have so far ridden out all
   * outages. When such tests keep failing on their answers, the outage has most likely hit a narrow
   * window by luck. That is not worth the whole limit, which the trials on new clusters then get.
   */
  private Optional<Long> firstLimitMillis() {
    List<Cell> back = progress.cells().stream().filter(cell -> cell.is(Kind.BACK)).toList();
    long millis = firstLimitOfPace();
    boolean isSteady =
        !back.isEmpty()
            && back.stream()
                .allMatch(
                    cell ->
                        cell.outcome().failedCases().values().stream().allMatch(runs -> runs == 1));
    return trials
        .backWithinMillis()
        .filter(limit -> trials.hasTests() && isSteady && limit > 2 * millis)
        .map(_ -> millis);
  }

  private long firstLimitOfPace() {
    return Math.max(MIN_LIMIT_MILLIS, 3 * pace().forMillis());
  }

  /**
   * A service may write nothing until it is used, so a new cluster has to serve the tests first.
   */
  private boolean hasNoData(Cell cell) throws IOException, InterruptedException {
    Predicate<Testbed> isEmpty = it -> it.hasUnusedVolumes(grid.service(cell).node());
    if (testbed.filter(it -> !it.wasUsed()).filter(isEmpty).isPresent()) {
      var _ = run(Trials.calm(LEARN_MILLIS), "fill");
    }
    return testbed.filter(isEmpty).isPresent();
  }

  private static String brokeLater(Cell cell) {
    return cell.outage().after(cell.service())
        + ", the system came back, but broke before the next fault. A new cluster did not.";
  }

  /** The program may not run under the supervisor, which must not cost the other cells. */
  private void giveUpPowerLosses(ClusterException problem) {
    String reason = "No cluster started for power losses: " + problem.getMessage();
    progress.cells().stream()
        .filter(cell -> cell.outage() == Outage.POWER_LOSS && cell.is(Kind.UNTRIED))
        .forEach(cell -> record(cell.with(Outcome.UNTRIED.doubted(reason))));
  }

  private void confirm(Cell cell) throws IOException, InterruptedException {
    Outcome again = onNewCluster(cell);
    // A system that needs longer than the first trial has waited is only slow.
    boolean isSlow =
        cell.tries() == 0
            && cell.outcome().text().equals("NOT BACK")
            && again.kind() == Kind.BACK
            && again.millis() > firstLimitOfPace() / 2
            && cell.outcome().reason().endsWith(" " + Durations.format(firstLimitOfPace()) + ".");
    if (isSlow) {
      record(progress.current(cell).cleared(again));
      return;
    }
    Cell known = progress.current(cell).triedAgain(again);
    progress = progress.with(known);
    log.steps()
        .accept(
            "%s on a new cluster (%d of %d): %s"
                .formatted(cell.name(), known.tries(), progress.confirmations(), again.text()));
    Optional<Cell> suspect = progress.named(cell.earlier());
    if (known.tries() == 1
        && known.repeats() == 0
        && known.is(Kind.BROKEN)
        && suspect.isPresent()
        && showsLate(suspect.get(), cell.outcome().millis())) {
      progress = progress.with(known.cleared(again));
    }
  }

  /**
   * Tries an outage from which the system seemed to come back again, and watches for longer. What
   * broke during the next trial may be its late consequence.
   *
   * @return true if that has become a finding
   */
  private boolean showsLate(Cell suspect, long millis) throws IOException, InterruptedException {
    Cell cell = progress.current(suspect);
    if (cell.outcome().isFinding()) {
      return false;
    }
    log.steps().accept("Trying " + cell.name() + " again, in case its effect comes late.");
    long lingerMillis = Math.ceilDiv(millis + 2 * pace().endMillis(), 1_000) * 1_000;
    Outcome outcome = onNewCluster(cell.lingering(lingerMillis));
    if (outcome.isFinding()) {
      record(progress.current(cell).lingering(lingerMillis).with(outcome));
    }
    return outcome.isFinding();
  }

  private Outcome onNewCluster(Cell cell) throws IOException, InterruptedException {
    discard();
    provide(cell.outage());
    return read(run(cell, Optional.empty()), cell);
  }

  private void compare(Cell cell, Control control) throws IOException, InterruptedException {
    discard();
    provide(cell.outage());
    log.steps()
        .accept(
            "Running %s for %d s without faults, for comparison."
                .formatted(trials.load(), Math.ceilDiv(control.millis(), 1_000)));
    progress =
        run(Trials.calm(control.millis()), "control")
            .obstacle(!trials.isTemplate())
            .map(progress::endedBy)
            .orElseGet(() -> progress.with(control));
  }

  private void record(Cell cell) {
    progress = progress.with(cell);
    long done = progress.cells().stream().filter(each -> !each.is(Kind.UNTRIED)).count();
    log.steps()
        .accept(
            "[%d/%d] %s: %s"
                .formatted(done, progress.cells().size(), cell.name(), cell.outcome().text()));
  }

  /** Makes sure that a cluster runs which is equipped as {@code chaos run} would for an outage. */
  private void provide(Outage outage) throws IOException {
    boolean needsSupervisor = outage == Outage.POWER_LOSS;
    if (needsSupervisor != isSupervised) {
      discard();
    }
    if (testbed.isEmpty()) {
      // The cluster may serve the power losses of other services, too.
      List<Cell> cells = progress.cells().stream().filter(each -> each.outage() == outage).toList();
      testbed = Optional.of(trials.open(grid.together(cells), log.steps()));
      isSupervised = needsSupervisor;
    }
  }

  private void discard() {
    Optional<Testbed> old = testbed;
    testbed = Optional.empty();
    previous = Optional.empty();
    old.ifPresent(Testbed::close);
  }

  private Reading run(Cell cell, Optional<Long> limitMillis)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    String name = cell.service() + "-" + cell.outage().word();
    Reading reading = run(grid.schedule(cell, pace()), name, limitMillis);
    progress =
        progress.with(
            progress.current(cell).spending((System.nanoTime() - startNanos) / 1_000_000));
    // A node that has lost its data may not have caught up, and the next kill would take the rest.
    if (cell.outage().stopsNode() && !grid.traits().keepsData()) {
      discard();
    }
    previous = testbed.map(_ -> cell);
    return reading;
  }

  private Reading run(Schedule schedule, String name) throws IOException, InterruptedException {
    return run(schedule, name, Optional.empty());
  }

  private Reading run(Schedule schedule, String name, Optional<Long> limitMillis)
      throws IOException, InterruptedException {
    trials.keep(progress.pace());
    Trials.Manner manner = new Trials.Manner(false, Optional.empty(), limitMillis);
    Reading reading = trials.run(testbed.orElseThrow(), schedule, name, manner);
    // The first and last commands of a template expect a cluster of their own.
    if (!reading.isWell() || trials.isTemplate()) {
      discard();
    }
    return reading;
  }

  private Outcome read(Reading reading, Cell cell) throws IOException {
    return reading.of(cell, grid.service(cell), pace());
  }

  private Pace pace() {
    return progress.pace().orElseThrow();
  }
}
