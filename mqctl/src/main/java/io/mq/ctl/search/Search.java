package io.mq.ctl.search;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.search.drive.Grid;
import io.mq.ctl.search.drive.Machine;
import io.mq.ctl.search.drive.Nodes;
import io.mq.ctl.search.drive.Reading;
import io.mq.ctl.search.drive.Trials;
import io.mq.ctl.search.drive.Worker;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Loop;
import io.mq.ctl.search.loop.Observations;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.search.order.Lanes;
import io.mq.ctl.search.store.Fingerprint;
import io.mq.ctl.search.store.Inputs;
import io.mq.ctl.search.store.SearchFolder;
import io.mq.ctl.search.words.Narrator;
import io.mq.ctl.search.words.SearchLog;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.search.words.SearchResult.Stop;
import io.mq.ctl.search.words.TrialKeys;
import io.mq.ctl.search.words.TrialNames;
import io.mq.ctl.search.words.TrialText;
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
      Shard shard,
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

  private Search(Loop loop, Trials trials, int lanes, SearchFolder folder, SearchLog log) {
    this.loop = loop;
    this.folder = folder;
    narrator = new Narrator(log, folder.path(), () -> System.nanoTime() / 1_000_000);
    reports = new ArrayBlockingQueue<>(lanes);
    workers =
        Stream.generate(() -> new Worker(trials, reports::add, log.news())).limit(lanes).toList();
  }

  /**
   * Begins a search, or continues the unfinished one of the same command and files.
   *
   * @param choices of a temporary system, without faults
   * @throws ClusterException if the settings are wrong
   */
  public static SearchResult run(
      ChaosLauncher launcher,
      Choices choices,
      Settings settings,
      AcceptedFindings accepted,
      SearchLog log)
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
                settings.isDeep())
            .in(settings.shard());
    grid.misfits(options.selection()).forEach(log.news());
    int most = Nodes.of(trial.system()).areIsolated() ? Machine.mostClusters() : 1;
    Lanes.Capacity capacity =
        new Lanes.Capacity(settings.jobs().orElse(most), settings.jobs().isPresent());
    Fingerprint inputs = Inputs.of(trial, options, settings.runs(), accepted.file());
    if (!settings.shard().isWhole() && !inputs.isPortable()) {
      throw ClusterException.usage(
          "shards must compare their files, but mqctl cannot read them all, or they exceed 1 GiB or"
              + " 100,000 files; run the search in a smaller folder, or without --shard.");
    }
    // This default is no part of the inputs, so that a search from before it can be continued.
    choices.isLight = true;
    try (SearchFolder folder =
        SearchFolder.open(
            settings.runs(),
            settings.isFresh(),
            new SearchFolder.Call(
                inputs,
                new Entry.Call(grid.layout(), options, accepted.entries()),
                acceptance.digest(),
                TrialKeys::accepting),
            log.news())) {
      Loop loop = new Loop(grid.layout(), options, capacity, folder.conclusions());
      loop.accept(acceptance::accepts);
      Reading.Quoter quoter =
          (run, script, values) -> new TrialText(run, grid.layout(), script, values).quote();
      Trials trials =
          new Trials(launcher, choices, grid, options, folder.path(), log.details(), quoter);
      Search search = new Search(loop, trials, capacity.most(), folder, log);
      Stop stop;
      try (search) {
        stop = search.work(endNanos, settings.failsFast());
      }
      search.takeStopped();
      folder.append(loop.drain());
      SearchResult result =
          new SearchResult(folder.path(), loop.progress(), acceptance, stop, List.of());
      conclude(folder, loop.progress(), acceptance, result);
      return result;
    }
  }

  /** Writes the result of a call, and closes a search that has nothing left to do. */
  static void conclude(SearchFolder folder, Progress progress, TrialKeys keys, SearchResult result)
      throws IOException {
    if (progress.isClosed()) {
      folder.end(new SearchFolder.End(keys.digest(), result.hasOpenFindings()));
    }
    result.write();
  }

  private Stop work(long endNanos, boolean failsFast) throws IOException {
    try {
      narrator.starts(loop.progress().layout());
      while (true) {
        if (failsFast && loop.progress().findings().stream().anyMatch(Suspicion::isProven)) {
          return Stop.FAILED_FAST;
        }
        narrator.announce(loop.progress());
        loop.next(millisUntil(endNanos)).forEach(this::begin);
        releaseUnused();
        if (running == 0) {
          return Stop.IN_ORDER;
        }
        if (loop.isOverdue(millisUntil(endNanos))) {
          return Stop.OVERDUE;
        }
        Optional<Worker.Report> report = awaitReportOrRoom(endNanos);
        if (report.isPresent() && !take(report.get())) {
          return Stop.CLUSTER_FAILED;
        }
      }
    } catch (InterruptedException e) {
      return Stop.INTERRUPTED;
    }
  }

  /**
   * Returns the end of a job; empty if the machine has room for another before one ends, or if the
   * search is overdue.
   */
  private Optional<Worker.Report> awaitReportOrRoom(long endNanos) throws InterruptedException {
    while (machine.millisSinceLook() < LOOK_MILLIS || !loop.sense(machine.look(up.size()))) {
      narrator.waits();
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
    narrator.begins(job, progress);
    workers
        .get(job.lane())
        .begin(
            job,
            TrialNames.ofFolder(job.task()),
            new Trials.Habits(progress.pace(), progress.passesOnce()));
  }

  /** Returns false if the search cannot continue. */
  private boolean take(Worker.Report report) throws IOException, InterruptedException {
    running--;
    Job job = report.job();
    narrator.ends(job);
    switch (report.end()) {
      case Worker.End.Started _ -> loop.started(job, report.millis());
      case Worker.End.Spoilt _ -> {
        loop.spoilt(job, report.millis());
        narrator.says("The client ignores its keys, so each run gets a new cluster from now on.");
      }
      case Worker.End.Ran(Result result) ->
          narrator.ran(job, result, loop.observe(job, result, report.millis()), loop.progress());
      case Worker.End.Failed(ClusterException problem) -> {
        Observations.FailedStart start = folder.keep(problem, job.isSupervised());
        if (!loop.notStarted(job, start, report.millis())) {
          if (problem.kind() == ClusterException.Kind.USAGE && loop.progress().pace().isEmpty()) {
            throw problem;
          }
          narrator.cannotStart(problem.getMessage());
          return false;
        }
        narrator.says("A cluster failed, so the next one gets a simpler setup: " + start.problem());
      }
      case Worker.End.Stopped _ -> throw new IllegalStateException("no worker was stopped");
      case Worker.End.Failed(IOException problem) -> throw problem;
      case Worker.End.Failed(InterruptedException problem) -> throw problem;
      case Worker.End.Failed(RuntimeException problem) -> throw problem;
      case Worker.End.Failed(Throwable problem) -> throw new IllegalStateException(problem);
    }
    releaseUnused();
    folder.append(loop.drain());
    return true;
  }

  /** Keeps what the stopped jobs have seen. They have all ended after {@link #close}. */
  private void takeStopped() throws IOException {
    for (Worker.Report report = reports.poll(); report != null; report = reports.poll()) {
      switch (report.end()) {
        // It has ended by itself just before the stop, so it counts like any other.
        case Worker.End.Ran(Result result) -> {
          var _ = loop.observe(report.job(), result, report.millis());
        }
        case Worker.End.Stopped(Reading run) ->
            loop.stopped(
                report.job(),
                TrialNames.of(report.job().task(), loop.progress().layout()),
                run.result(false, List.of(), List.of()));
        case Worker.End.Started _, Worker.End.Spoilt _, Worker.End.Failed _ -> {}
      }
    }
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
