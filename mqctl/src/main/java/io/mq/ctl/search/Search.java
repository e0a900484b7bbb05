package io.mq.ctl.search;

import io.mq.ctl.chaos.RunResult;
import io.mq.ctl.chaos.nemesis.StarvationMeter;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.tests.TestPlan;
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
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Carries out the steps of a search until none is left, or the time has ended. */
public final class Search {

  /** Long enough for a built-in workload to show that it is served. */
  private static final long LEARN_MILLIS = 1_000;

  private static final long REMIND_SECONDS = 20;

  /**
   * What the user has asked for.
   *
   * @param timeMillis after which no further trial begins
   * @param outageMillis how long each outage lasts; 0 to fit it to the tests
   * @param confirmations on how many new clusters each finding is tried
   * @param isFresh whether to ignore an unfinished search
   */
  public record Settings(
      Selection selection,
      long timeMillis,
      long outageMillis,
      int confirmations,
      boolean isFresh,
      Path runs) {}

  /** Where a search says what it is doing. */
  public record Log(Consumer<String> steps, Consumer<String> details) {}

  private final ChaosLauncher launcher;
  private final Choices choices;
  private final Settings settings;
  private final Log log;
  private final Grid grid;
  private final SearchFolder folder;
  private Progress progress;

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
    this.launcher = launcher;
    this.choices = choices;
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
  public static SearchResult run(
      ChaosLauncher launcher, Choices choices, Settings settings, Log log) throws IOException {
    long endNanos = System.nanoTime() + settings.timeMillis() * 1_000_000;
    Trial trial = choices.trial(settings.runs(), "search");
    Grid grid = new Grid(Service.of(trial.system()), ChaosLauncher.traitsForAimedFaults(trial));
    Progress start = Progress.start(settings.confirmations(), grid.cells(settings.selection()));
    Inputs inputs = Inputs.of(trial, settings);
    try (SearchFolder folder = SearchFolder.open(settings, inputs, start, log.steps())) {
      Search search = new Search(launcher, choices, settings, log, grid, folder);
      Optional<String> stop = search.work(endNanos);
      SearchResult result =
          new SearchResult(
              folder.path(),
              grid.services().subList(0, grid.traits().nodes()),
              search.progress,
              choices.backWithinMillis.map(Durations::format),
              stop);
      folder.write(result);
      return result;
    }
  }

  /** Returns why work is left, if any is. */
  private Optional<String> work(long endNanos) throws IOException {
    boolean hasAdvanced = false;
    try {
      for (Optional<Step> step = progress.next(); step.isPresent(); step = progress.next()) {
        // However short the time is, each call gets further than the one before.
        if (hasAdvanced && System.nanoTime() - endNanos >= 0) {
          return Optional.of("The time has ended");
        }
        take(step.get());
        folder.save(progress);
        hasAdvanced = true;
      }
      return Optional.empty();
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
    provide(progress.cells().getFirst());
    log.steps().accept("Running " + load() + " without faults.");
    Reading reading = run(calm(choices.tests.isPresent() ? 0 : LEARN_MILLIS), "learn");
    progress =
        reading
            .obstacle(!isTemplate())
            .map(progress::endedBy)
            .orElseGet(
                () -> progress.with(Pace.of(reading.usualMillis(), settings.outageMillis())));
  }

  private void attempt(Cell cell) throws IOException, InterruptedException {
    try {
      provide(cell);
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
    provide(cell);
    Optional<Cell> before = previous;
    Reading reading = run(cell);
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
   * A service may write nothing until it is used, so a new cluster has to serve the tests first.
   */
  private boolean hasNoData(Cell cell) throws IOException, InterruptedException {
    Predicate<Testbed> isEmpty = it -> it.hasUnusedVolumes(grid.service(cell).node());
    if (testbed.filter(it -> !it.wasUsed()).filter(isEmpty).isPresent()) {
      var _ = run(calm(LEARN_MILLIS), "fill");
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
    provide(cell);
    return read(run(cell), cell);
  }

  private void compare(Cell cell, Control control) throws IOException, InterruptedException {
    discard();
    provide(cell);
    log.steps()
        .accept(
            "Running %s for %d s without faults, for comparison."
                .formatted(load(), Math.ceilDiv(control.millis(), 1_000)));
    progress =
        run(calm(control.millis()), "control")
            .obstacle(!isTemplate())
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

  /** Makes sure that a cluster runs which is equipped as {@code chaos run} would for this cell. */
  private void provide(Cell cell) throws IOException {
    boolean needsSupervisor = cell.outage() == Outage.POWER_LOSS;
    if (needsSupervisor != isSupervised) {
      discard();
    }
    if (testbed.isEmpty()) {
      // The cluster may serve the power losses of other services, too.
      List<Cell> cells =
          progress.cells().stream().filter(each -> each.outage() == cell.outage()).toList();
      Trial trial = trial(grid.together(cells), "search");
      testbed = Optional.of(launcher.open(trial, log.steps()));
      isSupervised = needsSupervisor;
    }
  }

  private void discard() {
    Optional<Testbed> old = testbed;
    testbed = Optional.empty();
    previous = Optional.empty();
    old.ifPresent(Testbed::close);
  }

  private Reading run(Cell cell) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    String name = (cell.service() + "-" + cell.outage().word()).replaceAll("[^\\w.-]", "_");
    Reading reading = run(grid.schedule(cell, pace()), name);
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
    Thread reminder = Thread.ofVirtual().name("search").start(() -> remind(name));
    RunResult result;
    long lostMillis;
    try (StarvationMeter meter = StarvationMeter.start()) {
      result = testbed.orElseThrow().run(trial(schedule, name), log.details());
      lostMillis = meter.lostMillis();
    } finally {
      reminder.interrupt();
    }
    if (result.wasInterrupted() || Thread.interrupted()) {
      throw new InterruptedException();
    }
    Reading reading = new Reading(result, grid.services(), lostMillis);
    // The first and last commands of a template expect a cluster of their own.
    if (!reading.isWell() || isTemplate()) {
      discard();
    }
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

  private Outcome read(Reading reading, Cell cell) throws IOException {
    return reading.of(cell, grid.service(cell), pace());
  }

  private Trial trial(Schedule schedule, String name) {
    choices.schedule = Optional.of(schedule);
    choices.testTimeoutMillis =
        progress
            .pace()
            .filter(_ -> choices.tests.isPresent() && !isTemplate())
            .map(pace -> pace.hangMillis(choices.backWithinMillis.orElseThrow()));
    return choices.trial(folder.path(), name);
  }

  private static Schedule calm(long millis) {
    return new Schedule(OptionalLong.of(1), millis, List.of());
  }

  private Pace pace() {
    return progress.pace().orElseThrow();
  }

  private boolean isTemplate() {
    return choices.tests.flatMap(TestPlan::template).isPresent();
  }

  private String load() {
    return choices.tests.isPresent() ? "the tests" : "the workload";
  }
}
