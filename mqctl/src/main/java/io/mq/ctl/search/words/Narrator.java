package io.mq.ctl.search.words;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.support.Excerpt;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Says what a search is doing: a line when a run ends, and at most one a minute in between. */
public final class Narrator {
  private static final long QUIET_MILLIS = 60_000;

  private record Running(String name, long sinceMillis) {}

  private final SearchLog log;
  private final Path folder;
  private final LongSupplier clockMillis;

  /** By their lanes. */
  private final Map<Integer, Running> running = new TreeMap<>();

  /** One violation of each cause. */
  private final List<Suspicion> announced = new ArrayList<>();

  private String left = "";

  /** The keys of the attempts that were open at the last count; empty until there is a plan. */
  private Optional<Set<AttemptId>> counted = Optional.empty();

  private long saidMillis;

  /** Takes the folder of the search. */
  public Narrator(SearchLog log, Path folder, LongSupplier clockMillis) {
    this.log = log;
    this.folder = folder;
    this.clockMillis = clockMillis;
    saidMillis = clockMillis.getAsLong();
  }

  public void starts(Layout layout) {
    says("Starting a temporary cluster of " + Words.count(layout.services().size(), "node") + ".");
  }

  public void says(String line) {
    saidMillis = clockMillis.getAsLong();
    log.steps().accept(line);
  }

  /** Shows the whole error that ends a search, of which the result quotes only a line. */
  public void cannotStart(String error) {
    error.lines().forEach(log.news());
  }

  public void begins(Job job, Progress progress) {
    running.put(
        job.lane(),
        new Running(TrialNames.of(job.task(), progress.layout()), clockMillis.getAsLong()));
    log.status().accept(status());
  }

  /** Takes the end of a job, whatever has come of it. */
  public void ends(Job job) {
    running.remove(job.lane());
  }

  /** Shows that the search is alive. The caller does so every few seconds. */
  public void waits() {
    log.status().accept(status());
    if (clockMillis.getAsLong() - saidMillis >= QUIET_MILLIS) {
      says(status());
    }
  }

  private String status() {
    List<String> names =
        running.values().stream()
            .sorted(Comparator.comparingLong(Running::sinceMillis))
            .map(it ->
                it.name() + " (" + (clockMillis.getAsLong() - it.sinceMillis()) / 1_000 + " s)")
            .toList();
    return "Running " + Excerpt.some(names, 1) + left + ".";
  }

  /** Points to each bug as soon as it is confirmed. Only the result tells its story. */
  public void announce(Progress progress) {
    if (progress.pace().isPresent()) {
      left = " [" + left(progress) + "]";
      counted = counted.or(() -> Optional.of(openKeys(progress)));
    }
    for (Suspicion finding : progress.findings()) {
      if (finding.isProven()
          && announced.stream()
              .noneMatch(it -> it.id() == finding.id() || it.hasCauseOf(finding))) {
        announced.add(finding);
        log.news()
            .accept(
                "Confirmed VIOLATION: %s, in the trial %s%s"
                    .formatted(
                        OutcomeText.label(finding.outcome()),
                        finding.subject().name(),
                        OutcomeText.clause(finding.outcome())
                            .map(it -> ": " + it + ".")
                            .orElse(".")));
        log.news()
            .accept(
                "  report: "
                    + new RunFolder(folder.resolve(finding.outcome().run().folder())).report());
        if (announced.size() == 1) {
          log.news()
              .accept(
                  "  Ctrl-C ends the search with its result so far; --fail-fast does that here.");
        }
      }
    }
  }

  /**
   * Says what has come of a run.
   *
   * @param tried the attempts that it has got to
   * @param progress after the loop has taken the result
   */
  public void ran(Job job, Result result, List<Attempt> tried, Progress progress) {
    Outcome outcome = result.outcome();
    String name = TrialNames.of(new Round(tried, result), progress.layout());
    String load = progress.layout().hasTests() ? "The tests" : "The workload";
    String time =
        " for "
            + Math.max(1, result.tookMillis() / 1_000)
            + " s: "
            + (outcome.kind() == Outcome.Kind.BACK ? "passed" : OutcomeText.label(outcome));
    says(
        switch (job.task()) {
          case Task.Start _ -> throw new IllegalArgumentException("a start has no result");
          case Task.Baseline _ ->
              load + " without faults" + time + (counted.isPresent() ? count(progress) : "");
          case Task.Control _ -> load + " without faults" + time;
          case Task.Pair _ -> load + " without faults, beside a second cluster," + time;
          case Task.Watch _ ->
              "The cluster that was waited for "
                  + (result.isWell() ? "is back." : "is still not back.");
          case Task.Repeat it -> name + " on a new cluster: " + repeat(it, result, progress);
          case Task.Try _ -> name + ": " + trial(tried, outcome, progress) + count(progress);
        });
    if (job.task() instanceof Task.Baseline && progress.tallies().isEmpty()) {
      Notes.blindSpots(progress).forEach(log.news());
    }
  }

  private static String repeat(Task.Repeat task, Result result, Progress progress) {
    if (!result.accuses()) {
      return "not repeated";
    }
    // A finding that is gone has just turned out to be another one.
    boolean isEvidence =
        progress
            .known()
            .findings
            .get(task.finding())
            .map(it -> it.tries().getLast().isEvidence())
            .orElse(true);
    return OutcomeText.label(result.outcome())
        + (isEvidence ? "" : ", which does not confirm the finding");
  }

  /** Returns the label of a run, unless that would claim more than the run has shown. */
  private static String trial(List<Attempt> tried, Outcome outcome, Progress progress) {
    String label = OutcomeText.label(outcome);
    if (progress.allFindings().stream()
        .anyMatch(it -> progress.known().findings.isAccepted(it) && it.outcome().equals(outcome))) {
      return label + " (accepted)";
    }
    if (outcome.symptom().isPresent()) {
      // A failure has a question mark until it repeats, but one wrong answer is proof.
      return label + (outcome.shows(Symptom.Kind.WRONG_RESULT::equals) ? "" : "?");
    }
    if (outcome.kind() != Outcome.Kind.BACK) {
      return label;
    }
    if (progress.findings().stream()
        .anyMatch(it -> it.outcome().run().folder().equals(outcome.run().folder()))) {
      return "the system came back, but a test may have got a wrong answer";
    }
    if (!outcome.notes().storms().isEmpty()) {
      Cued.Stormed storm = outcome.notes().storms().getFirst();
      return storm.reached() == 0
          ? "no try reached its situation"
              + storm.awaited().map(it -> "; one waited in vain for " + it).orElse("")
          : "ok after " + Words.count(storm.elections(), "election");
    }
    String back = Set.copyOf(tried).size() > 1 ? "the system came back each time" : "back";
    if (tried.stream()
        .anyMatch(
            it -> progress.tally(it.key()).filter(run -> run.state().hasStruck()).isEmpty())) {
      return back + ", but a fault did not strike";
    }
    if (tried.size() > 1 || !tried.getFirst().isCell() || !progress.layout().hasTests()) {
      return back;
    }
    boolean isUnseen = tried.getFirst().nodes().stream().allMatch(progress.topology()::isUnseen);
    return isUnseen ? "no test" : label;
  }

  /**
   * Returns the trials that are left, and says how many have been added. A run can reach points
   * that none before it has reached, and each adds trials.
   */
  private String count(Progress progress) {
    Set<AttemptId> open = openKeys(progress);
    long added = open.stream().filter(key -> !counted.orElse(open).contains(key)).count();
    counted = Optional.of(open);
    return " [" + left(progress) + (added == 0 ? "" : ", " + added + " of them new") + "]";
  }

  private static Set<AttemptId> openKeys(Progress progress) {
    return progress.open().stream().map(Attempt::key).collect(Collectors.toSet());
  }

  private static String left(Progress progress) {
    return Words.count(Left.trials(progress), "trial") + " left";
  }
}
