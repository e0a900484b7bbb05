package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Meets;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Loop;
import io.mq.ctl.search.loop.Loops;
import io.mq.ctl.search.loop.Observations;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.order.Lanes;
import io.mq.ctl.search.words.Narrator;
import io.mq.ctl.search.words.ResultParts;
import io.mq.ctl.search.words.SearchLog;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.search.words.TrialKeys;
import io.mq.ctl.search.words.TrialNames;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Does for the loop what {@link Search} does, with the clusters of a model on two processors. */
public final class SimulatedSearch {

  private static final long LOOK_MILLIS = 2_000;
  private static final double PROCESSORS = 2;

  public record Running(Job job, Optional<Result> result, long millis, long endMillis) {

    long startMillis() {
      return endMillis - millis;
    }
  }

  /** The jobs that have ended, in that order. */
  public final List<Running> jobs = new ArrayList<>();

  private final Model model;
  private final Layout layout;
  private final Options options;
  private final Random random;
  private Lanes.Capacity capacity = new Lanes.Capacity(12, false);
  private BiFunction<Task.Script, Result, Result> distortion = (_, result) -> result;
  private Optional<Narrator> narrator = Optional.empty();
  private Optional<Observations.FailedStart> failedStart = Optional.empty();
  private TrialKeys acceptance;
  private final List<Entry> entries = new ArrayList<>();
  private Consumer<SimulatedSearch> watcher = _ -> {};
  private Loop loop;
  private long now;
  private int mostAtOnce;

  public SimulatedSearch(Model model, long seed, Options options) {
    this.model = model;
    this.layout = model.layout();
    this.options = options;
    acceptance = new TrialKeys(AcceptedFindings.none("search"), layout);
    // The first numbers of generators with close seeds are close, too.
    random = new Random(new SplittableRandom(seed).nextLong());
    from(Conclusions.START);
  }

  /** Returns the default options, apart from those given. */
  public static Options options(String only, String skip) {
    Function<String, List<String>> words =
        text -> text.isEmpty() ? List.of() : List.of(text.split(","));
    return new Options(
        new Selection(words.apply(only), words.apply(skip)),
        0,
        Outage.LONG_MILLIS,
        3,
        SimulatedCluster.BACK_WITHIN_MILLIS,
        SimulatedCluster.PATIENT_MILLIS,
        false);
  }

  SimulatedSearch withJobs(int count) {
    capacity = new Lanes.Capacity(count, true);
    return this;
  }

  /** Changes each result before the loop gets it. */
  SimulatedSearch distorting(UnaryOperator<Result> change) {
    return rewriting((_, result) -> change.apply(result));
  }

  /** Does the same, knowing what was run. */
  SimulatedSearch rewriting(BiFunction<Task.Script, Result, Result> change) {
    distortion = change;
    return this;
  }

  /** Lets a narrator say what it would say outside a terminal. */
  SimulatedSearch narrating(Consumer<String> lines) {
    narrator =
        Optional.of(
            new Narrator(
                new SearchLog(lines, lines, _ -> {}, _ -> {}), Path.of("runs"), () -> now));
    return this;
  }

  /** Shows it to a watcher after each job. */
  SimulatedSearch watching(Consumer<SimulatedSearch> each) {
    watcher = each;
    return this;
  }

  /** Continues with the conclusions of another search, whose entries it does not have. */
  public SimulatedSearch from(Conclusions saved) {
    entries.clear();
    if (saved.tallies().isEmpty() && saved.outdated().isPresent()) {
      entries.add(new Entry.Inherited(saved.outdated().get(), saved.catalog().points()));
    }
    return begin(saved);
  }

  SimulatedSearch from(Entry.Inherited inherited) {
    return from(Conclusions.of(inherited));
  }

  private SimulatedSearch begin(Conclusions saved) {
    entries.add(new Entry.Call(layout, options, acceptance.file().entries()));
    loop = new Loop(layout, options, capacity, saved);
    loop.accept(acceptance::accepts);
    return this;
  }

  /** Returns all that it would have saved. */
  public List<Entry> entries() {
    entries.addAll(loop.drain());
    return List.copyOf(entries);
  }

  /** Begins a call. {@link ReplayIT} shows that reading its entries would give the same. */
  private SimulatedSearch beginAgain() {
    entries.addAll(loop.drain());
    return begin(conclusions());
  }

  /** Uses these entries from now on, as a new call would. */
  SimulatedSearch accepting(AcceptedFindings file) {
    acceptance = new TrialKeys(file, layout);
    return beginAgain();
  }

  /** Makes one call of the command. */
  public SimulatedSearch call(long timeMillis) {
    return call(timeMillis, () -> false);
  }

  /** Makes one call, and leaves it as soon as there is a violation. */
  public SimulatedSearch callUntilViolation(long timeMillis) {
    return call(timeMillis, () -> progress().findings().stream().anyMatch(Suspicion::isProven));
  }

  private SimulatedSearch call(long timeMillis, Supplier<Boolean> isEnough) {
    beginAgain();
    long endMillis = now + timeMillis;
    long lookMillis = now + LOOK_MILLIS;
    Map<Integer, SimulatedCluster> clusters = new HashMap<>();
    List<Running> running = new ArrayList<>();
    while (!isEnough.get()) {
      List<Job> next = loop.next(endMillis - now);
      int count = running.size() + next.size();
      double load = load(Stream.concat(running.stream().map(Running::job), next.stream()));
      next.forEach(job -> running.add(begin(job, clusters, count, load)));
      narrator.ifPresent(it -> next.forEach(job -> it.begins(job, progress())));
      mostAtOnce = Math.max(mostAtOnce, count);
      if (running.isEmpty()) {
        assertTrue(
            now >= endMillis || progress().isFinished(), model.name + " has no job, but work left");
        break;
      }
      Running first = Collections.min(running, Comparator.comparingLong(Running::endMillis));
      // The loop is asked again only if a look at the machine may have changed its answer.
      boolean hasRoom = false;
      boolean isStarting = first.job().task() instanceof Task.Start;
      while (lookMillis < first.endMillis() && !hasRoom) {
        now = lookMillis;
        lookMillis += LOOK_MILLIS;
        narrator.ifPresent(Narrator::waits);
        hasRoom = loop.sense(new Lanes.Machine(isStarting ? 1 : Math.min(1, load), load > 3, true));
      }
      if (!hasRoom) {
        now = first.endMillis();
        running.remove(first);
        end(first);
        watcher.accept(this);
        clusters.keySet().removeIf(lane -> !loop.isUp(lane));
      }
    }
    return this;
  }

  private double load(Stream<Job> all) {
    double clusters = all.mapToDouble(it -> keepsTestsWaiting(it) ? 0.25 : 1).sum();
    return (model.otherLoad + clusters * model.processors) / PROCESSORS;
  }

  /** Tests that get no answer for a minute need next to no processor time. */
  private boolean keepsTestsWaiting(Job job) {
    return layout.hasTests()
        && Attempt.moves(job.task().attempts()).stream()
            .filter(it -> it.forMillis() >= Outage.LONG_MILLIS)
            .anyMatch(it -> it.outage().has(Meets.SILENCE) || it.outage().has(Open.FROZEN));
  }

  private Running begin(Job job, Map<Integer, SimulatedCluster> clusters, int count, double load) {
    if (job.isFresh()) {
      clusters.put(job.lane(), new SimulatedCluster(model, random));
    }
    Optional<Result> result =
        Optional.of(job.task())
            .filter(it -> !(it instanceof Task.Start))
            .map(task -> clusters.get(job.lane()).run(task, count > 1, progress().passesOnce()));
    long millis =
        (job.isFresh() ? model.startMillis : 0)
            + result.map(Result::tookMillis).orElseGet(this::warmUpMillis);
    // Half of a run is waiting, which a busy machine does not make longer.
    long slowed = Math.round(millis * (1 + Math.max(1, load)) / 2 * random.nextDouble(0.9, 1.1));
    return new Running(
        job, result.map(it -> distortion.apply(job.task().script(), it)), slowed, now + slowed);
  }

  private long warmUpMillis() {
    return progress().pace().filter(Pace::outlastsOutage).isPresent() ? 0 : model.suiteMillis;
  }

  private void end(Running ended) {
    jobs.add(ended);
    narrator.ifPresent(it -> it.ends(ended.job()));
    if (ended.job().isSupervised() && failedStart.isPresent()) {
      assertTrue(loop.notStarted(ended.job(), failedStart.get(), ended.millis()));
    } else if (ended.result().isPresent()) {
      List<Attempt> tried = loop.observe(ended.job(), ended.result().get(), ended.millis());
      narrator.ifPresent(it -> it.ran(ended.job(), ended.result().get(), tried, progress()));
      narrator.ifPresent(it -> it.announce(progress()));
    } else {
      loop.started(ended.job(), ended.millis());
    }
  }

  /** Begins the next job, and stops it when it has shown what this function makes of its result. */
  SimulatedSearch stoppingNext(UnaryOperator<Result> change) {
    beginAgain();
    Job job = loop.next(Stories.HOURS).getFirst();
    Result result = new SimulatedCluster(model, random).run(job.task(), false, false);
    loop.stopped(job, TrialNames.of(job.task(), layout), change.apply(result));
    return this;
  }

  /** Lets each cluster fail to start if it runs under supervisors. */
  SimulatedSearch failingUnderSupervisors(Observations.FailedStart start) {
    failedStart = Optional.of(start);
    return this;
  }

  boolean isOverdueAfter(long millis) {
    return loop.isOverdue(-millis);
  }

  long millis() {
    return now;
  }

  int mostAtOnce() {
    return mostAtOnce;
  }

  public Conclusions conclusions() {
    return Loops.conclusions(loop);
  }

  public Progress progress() {
    return loop.progress();
  }

  public SearchResult result() {
    return result(Path.of("runs"));
  }

  ResultParts parts() {
    return new ResultParts(result());
  }

  public SearchResult result(Path folder) {
    return new SearchResult(folder, progress(), acceptance, SearchResult.Stop.IN_ORDER, List.of());
  }

  Status status() {
    return result().entries().getFirst().status();
  }

  /** Returns the first line of the result, without the questions that follow an OK. */
  public String verdict() {
    return status() + " " + result().entries().getFirst().reason().split(" Checked: ", 2)[0];
  }

  /** Returns the verdict, and in how many tries its finding has shown. */
  public String verdictAndTries() {
    return verdict()
        + " "
        + result().entries().getFirst().evidence().repeat().getLast().strip().split(" \\(", 2)[0]
        + ".";
  }
}
