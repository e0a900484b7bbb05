package io.mq.ctl.search;

import io.mq.ctl.chaos.launch.ChaosLauncher;
import io.mq.ctl.chaos.launch.Choices;
import io.mq.ctl.chaos.trial.Trial;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Loop;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.order.Lanes;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.AcceptedFindings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Carries out the jobs of a search until none is left, or the time has ended. */
public final class Search implements AutoCloseable {

  private static final long LOOK_MILLIS = 2_000;

  /**
   * What the user has asked for.
   *
   * @param timeMillis after which no further trial begins
   * @param outageMillis how long each outage lasts; 0 to fit it to the tests
   * @param longMillis how long the long outages last
   * @param patientMillis the limit for coming back from an outage that clients are slow to notice
   * @param confirmations on how many new clusters each finding is tried
   * @param jobs how many clusters work at a time; empty for as many as the machine has room for
   * @param isFresh whether to ignore an unfinished search
   * @param isDeep whether the files of dependencies are tried too
   * @param failsFast whether the first violation ends the call
   */
  public record Settings(
      Selection selection,
      long timeMillis,
      long outageMillis,
      long longMillis,
      long patientMillis,
      int confirmations,
      Optional<Integer> jobs,
      boolean isFresh,
      boolean isDeep,
      boolean failsFast,
      Path runs) {}

  /**
   * Where a search says what it is doing.
   *
   * @param news what must stay on a terminal
   * @param status what is left, after each job
   */
  public record Log(
      Consumer<String> news,
      Consumer<String> steps,
      Consumer<String> status,
      Consumer<String> details) {}

  private final Loop loop;
  private final SearchFolder folder;
  private final Narrator narrator;
  private final Machine machine = new Machine();
  private final List<Worker> workers;

  /** Each worker has one job at a time, so this is never full. */
  private final BlockingQueue<Worker.Report> reports;

  /** The lanes that have a cluster, or are starting one. */
  private final Set<Integer> up = new HashSet<>();

  private int running;

  private Search(Loop loop, Trials trials, int lanes, SearchFolder folder, Log log) {
    this.loop = loop;
    this.folder = folder;
    narrator = new Narrator(log, folder.path());
    reports = new ArrayBlockingQueue<>(lanes);
    workers =
        Stream.generate(() -> new Worker(trials, reports::add, log.steps())).limit(lanes).toList();
  }

  /**
   * Begins a search, or continues the unfinished one of the same command and files.
   *
   * @param choices of a temporary system, without faults
   * @throws ClusterException if the settings are wrong, or the first cluster does not start
   */
  public static SearchResult run(
      ChaosLauncher launcher,
      Choices choices,
      Settings settings,
      AcceptedFindings accepted,
      Log log)
      throws IOException {
    long endNanos = System.nanoTime() + settings.timeMillis() * 1_000_000;
    Trial trial = choices.trial(settings.runs(), "search");
    Grid grid = Grid.of(trial);
    TrialKeys acceptance = new TrialKeys(accepted, grid.layout());
    Optional<Long> backWithinMillis = choices.backWithinMillis;
    Options options =
        new Options(
            grid.check(settings.selection()),
            settings.outageMillis(),
            settings.longMillis(),
            settings.confirmations(),
            backWithinMillis.orElse(0L),
            backWithinMillis.map(_ -> settings.patientMillis()).orElse(0L),
            settings.isDeep());
    grid.misfits(options.selection()).forEach(log.news());
    int most = Nodes.of(trial.system()).areIsolated() ? Machine.mostClusters() : 1;
    Lanes.Capacity capacity =
        new Lanes.Capacity(settings.jobs().orElse(most), settings.jobs().isPresent());
    Fingerprint inputs = Inputs.of(trial, options, settings.runs(), accepted.file());
    // This default is no part of the inputs, so that a search from before it can be continued.
    choices.isLight = true;
    try (SearchFolder folder =
        SearchFolder.open(
            settings,
            new SearchFolder.Call(
                inputs, grid.layout(), options, acceptance.digest(), acceptance::accepts),
            log.news())) {
      Loop loop = new Loop(grid.layout(), options, capacity, folder.saved());
      loop.accept(acceptance::accepts);
      Trials trials = new Trials(launcher, choices, grid, options, folder.path(), log);
      int nodes = grid.layout().services().size();
      log.steps()
          .accept("Starting a temporary cluster of " + nodes + (nodes == 1 ? " node." : " nodes."));
      Optional<String> stop;
      try (Search search = new Search(loop, trials, capacity.most(), folder, log)) {
        stop = search.work(endNanos, settings.failsFast());
      }
      SearchResult result =
          new SearchResult(
              folder.path(),
              loop.progress(),
              options,
              acceptance,
              backWithinMillis.map(Durations::format),
              stop);
      folder.save(loop.saved(), result.end());
      folder.write(result);
      return result;
    }
  }

  /** Returns why it has stopped early, unless that is the time. */
  private Optional<String> work(long endNanos, boolean failsFast) throws IOException {
    try {
      Optional<String> failure = Optional.empty();
      while (failure.isEmpty()) {
        narrator.announce(loop.progress(), failsFast);
        if (failsFast && loop.progress().findings().stream().anyMatch(Suspicion::isProven)) {
          return Optional.of(SearchResult.FAILED_FAST);
        }
        loop.next(millisUntil(endNanos)).forEach(this::begin);
        releaseUnused();
        if (running == 0) {
          break;
        }
        if (loop.isOverdue(millisUntil(endNanos))) {
          return Optional.of("The time has ended, and trials that ran far beyond it were stopped");
        }
        Optional<Worker.Report> report = awaitReportOrRoom(endNanos);
        failure = report.isPresent() ? take(report.get()) : failure;
      }
      return failure;
    } catch (InterruptedException e) {
      return Optional.of(SearchResult.INTERRUPTED);
    }
  }

  /**
   * Returns the end of a job; empty if the machine has room for another before one ends, or if the
   * search is overdue.
   */
  private Optional<Worker.Report> awaitReportOrRoom(long endNanos) throws InterruptedException {
    while (machine.millisSinceLook() < LOOK_MILLIS || !loop.sense(machine.look(up.size()))) {
      Worker.Report report =
          reports.poll(LOOK_MILLIS - machine.millisSinceLook(), TimeUnit.MILLISECONDS);
      if (report != null || loop.isOverdue(millisUntil(endNanos))) {
        return Optional.ofNullable(report);
      }
    }
    return Optional.empty();
  }

  private void begin(Job job) {
    Progress progress = loop.progress();
    running++;
    up.add(job.lane());
    narrator.begins(job, progress.layout());
    workers
        .get(job.lane())
        .begin(
            job,
            Narrator.name(job.task()),
            new Trials.Habits(progress.pace(), progress.passesOnce()));
  }

  /** Returns why the search cannot continue, if so. */
  private Optional<String> take(Worker.Report report) throws IOException, InterruptedException {
    running--;
    Job job = report.job();
    switch (report.end()) {
      case Worker.End.Started _ -> loop.started(job, report.millis());
      case Worker.End.Spoilt _ -> {
        loop.spoilt(job, report.millis());
        narrator
            .out()
            .accept("The client ignores its keys, so each run gets a new cluster from now on.");
      }
      case Worker.End.Ran(Result result) ->
          narrator.ended(job, result, loop.observe(job, result, report.millis()), loop.progress());
      case Worker.End.Failed(ClusterException problem) -> {
        String line =
            problem.getMessage().lines().findFirst().orElse("").replaceFirst(" [A-Z][^.]*:$", "");
        if (!loop.notStarted(job, line, report.millis())) {
          if (loop.progress().pace().isEmpty()) {
            throw problem;
          }
          return Optional.of("A cluster failed (" + line + ")");
        }
        narrator.out().accept("A cluster failed, so the next one gets a simpler setup: " + line);
      }
      case Worker.End.Failed(IOException problem) -> throw problem;
      case Worker.End.Failed(InterruptedException problem) -> throw problem;
      case Worker.End.Failed(RuntimeException problem) -> throw problem;
      case Worker.End.Failed(Throwable problem) -> throw new IllegalStateException(problem);
    }
    releaseUnused();
    folder.save(loop.saved());
    return Optional.empty();
  }

  private void releaseUnused() {
    for (int lane : List.copyOf(up)) {
      if (!loop.isUp(lane)) {
        up.remove(lane);
        workers.get(lane).release();
      }
    }
  }

  private static long millisUntil(long nanos) {
    return (nanos - System.nanoTime()) / 1_000_000;
  }

  /** Ends the jobs that still run, and removes all clusters. */
  @Override
  public void close() {
    machine.close();
    workers.forEach(Worker::stop);
    workers.forEach(Worker::close);
  }
}
