package io.mq.ctl.search;

import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.search.PointProgress.State;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The second stage of a search: learns the points, and tries each fault that fits at each. Its jobs
 * hold this object's lock except while a trial runs.
 *
 * <p>With the user's tests, a run has one attempt, and runs share a cluster. The checker of a
 * built-in workload needs seconds of final reads, and sees only the keys of its own run. So there a
 * run is a round of attempts on a new cluster, and a round that fails is halved.
 */
final class PointSearch {

  private static final long MAX_CALM_MILLIS = 30_000;
  private static final long COMEBACK_MILLIS = 10_000;
  private static final long NEW_CLUSTER_MILLIS = 10_000;
  private static final int FIRST_ROUND = 6;
  private static final int MAX_ROUND = 24;

  private interface Task {
    void run(Lane lane) throws IOException, InterruptedException;
  }

  /** Where the progress goes after each run. */
  interface Saver {
    void save(PointProgress progress) throws IOException;
  }

  private final Trials trials;
  private final Grid grid;
  private final Search.Settings settings;
  private final Search.Log log;
  private final Pace pace;
  private final long comebackMillis;
  private final Schedule equipment;
  private final PlainOutages plain;
  private final Planner planner;
  private final PointCatalog catalog;
  private final PointQueue queue;
  private final Findings findings;
  private long calmMillis;
  private boolean toleratesDiskErrors;
  private String obstacle;
  private int roundSize = FIRST_ROUND;
  private int running;
  private boolean hasBegun;

  /** Set while a job does something on which the choice of all further work depends. */
  private boolean isLearning;

  PointSearch(
      Trials trials,
      Grid grid,
      Search.Settings settings,
      Search.Log log,
      Progress table,
      PointProgress saved) {
    this.trials = trials;
    this.grid = grid;
    this.settings = settings;
    this.log = log;
    pace = table.pace().orElseThrow();
    long slowest =
        table.cells().stream()
            .filter(cell -> cell.is(Outcome.Kind.BACK))
            .mapToLong(cell -> cell.outcome().millis())
            .max()
            .orElse(COMEBACK_MILLIS);
    comebackMillis = COMEBACK_MILLIS + 2 * slowest + 3 * pace.usualMillis();
    // A cell without a run is unclear only if no cluster would start under supervisors.
    boolean startsSupervised =
        table.cells().stream()
            .noneMatch(cell -> cell.is(Outcome.Kind.DOUBT) && cell.outcome().folder().isEmpty());
    equipment = startsSupervised ? grid.equipment() : Trials.calm(0);
    plain = new PlainOutages(saved.plain(), pace);
    planner = new Planner(grid, settings, pace, plain);
    catalog = new PointCatalog(saved.catalog(), grid, pace);
    queue = new PointQueue(saved, planner, catalog);
    findings = new Findings(saved, settings.confirmations());
    calmMillis = saved.calmMillis();
    toleratesDiskErrors = saved.toleratesDiskErrors();
    obstacle = saved.obstacle();
  }

  synchronized PointProgress progress() {
    return new PointProgress(
        calmMillis,
        catalog.saved(),
        plain.saved(),
        queue.outages(),
        queue.results(),
        queue.halves(),
        findings.all(),
        queue.spentMillis(),
        findings.controlledMillis(),
        toleratesDiskErrors,
        obstacle,
        running == 0 && !hasWork());
  }

  private boolean hasWork() {
    return obstacle.isEmpty()
        && (calmMillis > 0 || findings.peek(false).isPresent() || !queue.peek(1).isEmpty());
  }

  synchronized Coverage coverage() {
    return new Coverage(grid, progress(), planner, queue);
  }

  /**
   * Works until nothing is left, or the time has ended.
   *
   * @param mustAdvance whether to complete one run however late it is
   */
  void work(long endNanos, boolean mustAdvance, Saver saver)
      throws IOException, InterruptedException {
    hasBegun = !mustAdvance;

    boolean isShared = trials.hasTests() && !trials.isTemplate() && grid.traits().keepsData();
    Callable<Void> job =
        () -> {
          try (Lane lane = new Lane(trials, equipment, isShared, log.details())) {
            for (Optional<Task> task = next(endNanos); task.isPresent(); task = next(endNanos)) {
              perform(task.get(), lane, saver);
            }
          }
          return null;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(settings.jobs())) {
      CompletionService<Void> jobs = new ExecutorCompletionService<>(threads);
      IntStream.range(0, settings.jobs()).forEach(_ -> jobs.submit(job));
      try {
        for (int i = 0; i < settings.jobs(); i++) {
          jobs.take().get();
        }
      } finally {
        threads.shutdownNow();
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case InterruptedException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        default -> throw new IllegalStateException(e.getCause());
      }
    }
  }

  private void perform(Task task, Lane lane, Saver saver) throws IOException, InterruptedException {
    try {
      task.run(lane);
    } finally {
      synchronized (this) {
        running--;
        notifyAll();
      }
    }
    synchronized (this) {
      saver.save(progress());
    }
  }

  private synchronized Optional<Task> next(long endNanos) throws InterruptedException {
    while (obstacle.isEmpty()
        && (!hasBegun || System.nanoTime() - endNanos < 0 || isCloseToVerdict())) {
      Optional<Task> task =
          isLearning ? Optional.empty() : choose((endNanos - System.nanoTime()) / 1_000_000);
      if (task.isPresent()) {
        hasBegun = true;
        running++;
        return task;
      }
      if (running == 0) {
        break;
      }
      wait();
    }
    return Optional.empty();
  }

  /** The first finding gets its first repeat and its control even if the time has ended. */
  private boolean isCloseToVerdict() {
    return findings.all().stream().noneMatch(it -> it.isProven(findings.controlledMillis()))
        && findings
            .peek(!queue.halves().isEmpty())
            .filter(job -> job.finding().tries() == 0 || job.kind() == Findings.Job.Kind.CONTROL)
            .isPresent();
  }

  private Optional<Task> choose(long leftMillis) {
    if (calmMillis > 0) {
      isLearning = true;
      return Optional.of(this::learn);
    }
    Optional<Findings.Job> job = findings.peek(!queue.halves().isEmpty());
    if (job.isPresent()) {
      findings.begin(job.get());
      return Optional.of(lane -> examine(lane, job.get()));
    }
    int size = trials.hasTests() ? 1 : Math.clamp(leftMillis / queue.attemptMillis(), 1, roundSize);
    List<Ambush> ambushes = queue.peek(size);
    List<Attempt> round = Ambush.attempts(ambushes);
    if (round.isEmpty()) {
      return Optional.empty();
    }
    List<Cell> cells = trials.hasTests() && !trials.isTemplate() ? cells(round) : List.of();
    Optional<Cell> unsettled = cells.stream().filter(plain::isUnsettled).findFirst();
    if (unsettled.isPresent()) {
      isLearning = true;
      return Optional.of(lane -> settle(lane, unsettled.get()));
    }
    boolean isTolerant = cells.isEmpty() || (toleratesDiskErrors && hasDiskError(round));
    Optional<String> fragile = isTolerant ? Optional.empty() : plain.fragile(cells);
    queue.begin(round);
    return Optional.of(lane -> attempt(lane, ambushes, fragile));
  }

  private static boolean hasDiskError(List<Attempt> round) {
    return Attempt.moves(round).stream().anyMatch(move -> Move.DISK_ERRORS.contains(move.kind()));
  }

  /** Returns the cells whose outages tell whether the tests can be believed in a round. */
  private List<Cell> cells(List<Attempt> round) {
    Set<Cell> cells = new LinkedHashSet<>();
    for (Attempt attempt : round) {
      for (Move move : attempt.moves()) {
        Outage outage = Move.plainOutage(move.kind());
        attempt.nodes().stream()
            .map(grid::service)
            .filter(service -> grid.fits(service, outage))
            .forEach(service -> cells.add(Cell.untried(service.name(), outage)));
      }
    }
    return List.copyOf(cells);
  }

  private void learn(Lane lane) throws IOException, InterruptedException {
    long millis = progress().calmMillis();
    log.steps().accept("Learning the points of " + trials.load() + ".");
    Reading run = lane.run(Trials.calm(millis), "points", Optional.empty());
    lane.leave(run, List.of());
    Optional<Outcome> problem = run.obstacle(!trials.isTemplate());
    synchronized (this) {
      isLearning = false;
      obstacle = problem.map(Outcome::reason).orElse("");
      calmMillis = catalog.addCalm(run, millis) && millis < MAX_CALM_MILLIS ? 2 * millis : 0;
      if (calmMillis == 0) {
        queue.addOutages(planner.learning(catalog.all()));
        queue.addOutages(planner.sequences(List.of(), catalog.all()));
      }
    }
  }

  private void settle(Lane lane, Cell cell) throws IOException, InterruptedException {
    log.steps().accept("Trying " + cell.name() + ", to see whether the tests ride it out.");
    Reading run = lane.run(grid.schedule(cell, pace), cell.name(), Optional.empty());
    lane.leave(run, List.of());
    Outcome outcome = run.of(cell, grid.service(cell), pace);
    synchronized (this) {
      isLearning = false;
      plain.add(cell, outcome);
    }
  }

  private void attempt(Lane lane, List<Ambush> ambushes, Optional<String> fragile)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    List<Attempt> all = Ambush.attempts(ambushes);
    long lingerMillis = planner.lingerMillis(all.getFirst().share());
    List<Move> moves = ambushes.stream().flatMap(each -> each.moves().stream()).toList();
    Schedule schedule = Move.schedule(moves, comebackMillis, lingerMillis);
    String name = ambushes.size() == 1 ? all.getFirst().fault() : "round";
    Round run = Round.of(ambushes, lane.run(schedule, name, fragile));
    List<Attempt> round = run.attempts();
    boolean isPassing = run.reading().hasFailedOnDiskError() && lane.passes(comebackMillis);
    List<Move> earlier = lane.earlier();
    lane.leave(run.reading(), round);
    Optional<PointFinding> found = run.finding(earlier, lingerMillis, fragile);
    synchronized (this) {
      queue.end(all, (System.nanoTime() - startNanos) / 1_000_000);
      catalog.add(round, run.reading()).stream()
          .filter(attempt -> attempt.point().isEmpty() && attempt.share().isLong())
          .forEach(kept -> queue.addOutages(planner.sequences(kept.moves(), catalog.all())));
      if (isPassing) {
        // An error of the disk may fail a request. From now on, only what stays broken counts.
        toleratesDiskErrors = true;
      } else if (found.isPresent()) {
        fail(run, found.get());
      } else {
        roundSize = Math.min(MAX_ROUND, 2 * roundSize);
        for (int i = 0; i < round.size(); i++) {
          State state = run.state(round.get(i));
          if (state == State.MISSED) {
            ambushes.get(i).attempts().stream().skip(1).forEach(it -> queue.record(it, state, ""));
          }
          record(run, round.get(i), state);
        }
      }
    }
  }

  private void fail(Round run, PointFinding found) {
    List<Attempt> begun = run.begun();
    findings.add(found, begun.size() == 1 ? run.place(begun.getFirst()) : "");
    if (begun.isEmpty()) {
      run.attempts().forEach(each -> record(run, each, State.UNCLEAR));
    } else if (begun.size() == 1) {
      record(run, begun.getFirst(), State.FAILED);
    } else {
      // A broken system ends its run at once, so the last attempt is the likeliest cause.
      int cut = found.outcome().kind() == Outcome.Kind.BROKEN ? begun.size() - 1 : begun.size() / 2;
      queue.addHalves(begun.subList(cut, begun.size()), begun.subList(0, cut));
      roundSize = FIRST_ROUND;
      log.steps()
          .accept("A round of " + begun.size() + ": " + found.outcome().text() + "; halving it.");
    }
  }

  private void record(Round run, Attempt attempt, State state) {
    queue.record(attempt, state, state == State.UNCLEAR ? run.doubt(attempt) : "");
    String text =
        switch (state) {
          case PASSED -> "ok";
          case FAILED -> run.reading().symptomText();
          case MISSED -> "the point did not come";
          case UNCLEAR -> "unclear";
        };
    log.steps()
        .accept(
            "[%d points, %d trials left] %s: %s"
                .formatted(
                    catalog.all().size(), queue.open(false).size(), run.place(attempt), text));
  }

  private void examine(Lane lane, Findings.Job job) throws IOException, InterruptedException {
    PointFinding finding = job.finding();
    UnaryOperator<PointFinding> change =
        switch (job.kind()) {
          case REPEAT -> {
            Optional<Outcome> again = repeat(lane, finding, finding.nextTry(), false);
            yield known -> known.triedAgain(again);
          }
          case SHORTEN -> {
            Optional<List<Move>> fewer = Move.without(finding.moves(), finding.candidate());
            Optional<Outcome> again =
                fewer.isPresent() ? repeat(lane, finding, fewer.get(), true) : Optional.empty();
            yield known ->
                again
                    .map(run -> known.shortened(fewer.get(), run))
                    .orElse(known.needingCandidate());
          }
          case CONTROL -> control(lane, finding);
        };
    synchronized (this) {
      findings.end(job, change);
    }
  }

  /** Runs moves on a new cluster, and returns their finding, if need be only with this symptom. */
  private Optional<Outcome> repeat(
      Lane lane, PointFinding finding, List<Move> moves, boolean mustBeAlike)
      throws IOException, InterruptedException {
    lane.close();
    List<Move> patient = moves.stream().map(it -> it.waitingLonger(NEW_CLUSTER_MILLIS)).toList();
    Schedule schedule = Move.schedule(patient, comebackMillis, finding.lingerMillis());
    Reading run = lane.run(schedule, "repeat", finding.fragile());
    boolean isPassing = run.hasFailedOnDiskError() && lane.passes(comebackMillis);
    lane.close();
    Optional<Outcome> found =
        run.afterMoves()
            .filter(_ -> !isPassing && run.hasFaults())
            .filter(_ -> !mustBeAlike || run.signature().equals(finding.symptom()));
    log.steps()
        .accept(
            "%d %s on a new cluster: %s"
                .formatted(
                    moves.size(),
                    moves.size() == 1 ? "fault" : "faults",
                    found.map(Outcome::text).orElse("not repeated")));
    return found;
  }

  private UnaryOperator<PointFinding> control(Lane lane, PointFinding finding)
      throws IOException, InterruptedException {
    lane.close();
    long millis = finding.controlMillis();
    log.steps()
        .accept(
            "Running %s for %d s without faults, for comparison."
                .formatted(trials.load(), Math.ceilDiv(millis, 1_000)));
    Reading run = lane.run(Trials.calm(millis), "control", finding.fragile());
    lane.leave(run, List.of());
    String problem = run.obstacle(!trials.isTemplate()).map(Outcome::reason).orElse("");
    if (problem.isEmpty()) {
      synchronized (this) {
        findings.controlled(millis);
      }
    }
    return known -> known.with(problem, known.also());
  }
}
