package io.mq.ctl.search.words;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.search.judge.Journal;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.judge.Oddities;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.support.Excerpt;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
            .map(
                it ->
                    it.name() + " (" + (clockMillis.getAsLong() - it.sinceMillis()) / 1_000 + " s)")
            .toList();
    return ("Running " + Excerpt.some(names, 1) + ". " + left).strip();
  }

  /** Points to each bug as soon as it is confirmed. Only the result tells its story. */
  public void announce(Progress progress) {
    left = Left.of(progress).sentence().orElse("");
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
                        finding.subject().place(),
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
    Round round = new Round(tried, result);
    Outcome outcome = result.outcome();
    String load = progress.layout().hasTests() ? "The tests" : "The workload";
    String time =
        " for " + Math.max(1, result.tookMillis() / 1_000) + " s: " + OutcomeText.label(outcome);
    says(
        switch (job.task()) {
          case Task.Start _ -> throw new IllegalArgumentException("a start has no result");
          case Task.Baseline _ -> load + " without faults" + time;
          case Task.Pair _ -> load + " without faults, beside a second cluster," + time;
          case Task.Control _ -> load + " without faults, for comparison," + time;
          case Task.Watch _ ->
              "The cluster that was waited for "
                  + (result.isWell() ? "is back." : "is still not back.");
          case Task.Repeat task -> repeat(task, round, progress);
          case Task.Try _ -> tried.size() == 1 ? trial(round, progress) : round(round, progress);
        });
    if (job.task() instanceof Task.Baseline && progress.tallies().isEmpty()) {
      Notes.blindSpots(progress).forEach(log.news());
    }
  }

  private static String repeat(Task.Repeat task, Round round, Progress progress) {
    List<Journal.Entry> runs = progress.journal().of(task.finding());
    Journal.Entry run = runs.getLast();
    boolean isAgain =
        runs.stream().limit(runs.size() - 1L).anyMatch(it -> it.failure().equals(run.failure()));
    String what =
        Set.copyOf(round.attempts()).size() == 1
            ? TrialNames.of(round, progress.layout())
            : round.attempts().size() + " trials";
    String text = run.failure() + (isAgain ? " again" : "");
    return what
        + (run.purpose() == Journal.Purpose.SHORTENING ? " with fewer faults" : "")
        + " on a new cluster: "
        + (run.failure().isEmpty() ? "not repeated" : text)
        + (run.failure().isEmpty() || run.isEvidence()
            ? ""
            : ", which does not confirm the finding");
  }

  private static String trial(Round round, Progress progress) {
    Attempt attempt = round.attempts().getFirst();
    Outcome outcome = round.result().outcome();
    String name = TrialNames.of(round, progress.layout());
    if (attempt.isCell()) {

      boolean isUnasked =
          progress.unasked().stream().anyMatch(it -> it.attempt().equals(attempt.key()));
      boolean isUnseen =
          outcome.kind() == Outcome.Kind.BACK
              && attempt.nodes().stream().allMatch(progress.topology()::isUnseen);
      return (isUnasked ? "[for comparison] " : "[" + Left.of(progress).ofOutages() + " left] ")
          + name
          + ": "
          + (isUnseen ? "no test" : suspected(outcome, progress))
          + question(outcome, progress);
    }
    if (attempt.isStorm()) {
      Optional<Cued.Stormed> storm = outcome.notes().storms().stream().findFirst();
      String passed =
          storm.filter(it -> it.reached() > 0).isPresent() ? "ok" : "no try reached its situation";
      return storm.map(Cued.Stormed::describe).orElse(name)
          + ": "
          + (outcome.kind() == Outcome.Kind.BACK ? passed : suspected(outcome, progress));
    }
    String question = question(outcome, progress);
    String text =
        question.isEmpty() ? text(attempt, outcome, progress) : OutcomeText.label(outcome);
    return pointCount(progress) + name + ": " + text + question;
  }

  /** The system may come back from a trial in which a test has got a wrong answer. */
  private static String question(Outcome outcome, Progress progress) {
    boolean isOpen =
        outcome.kind() == Outcome.Kind.BACK
            && Stream.concat(
                    progress.doubts().stream().map(Oddities.Doubt::outcome),
                    progress.findings().stream().map(Suspicion::outcome))
                .anyMatch(
                    it ->
                        it.run().folder().equals(outcome.run().folder()) && outcome.failures() > 0);
    return isOpen ? ", but a test may have got a wrong answer" : "";
  }

  private static String round(Round round, Progress progress) {
    Outcome outcome = round.result().outcome();
    String start = pointCount(progress) + "A round of " + round.attempts().size() + " trials: ";
    if (outcome.symptom().isPresent()) {
      return start + suspected(outcome, progress);
    }
    Map<String, Long> counts =
        round.attempts().stream()
            .collect(
                Collectors.groupingBy(
                    it -> text(it, outcome, progress), LinkedHashMap::new, Collectors.counting()));
    return start
        + counts.entrySet().stream()
            .map(it -> it.getValue() + " " + it.getKey())
            .collect(Collectors.joining("; "));
  }

  private static String pointCount(Progress progress) {
    return "[%s, %s left] "
        .formatted(
            Words.count(progress.catalog().points().size(), "point"),
            Words.count(Left.of(progress).atPoints(), "trial"));
  }

  private static String text(Attempt attempt, Outcome outcome, Progress progress) {
    Optional<Ledger.Tally> tally = progress.tally(attempt.key());
    if (tally.isEmpty()) {
      return "put off"; // A chain of faults did not get to it, so it is simply tried later.
    }
    boolean isBack = outcome.kind() == Outcome.Kind.BACK;
    return switch (tally.get().state()) {
      case PASSED -> isBack ? "ok" : suspected(outcome, progress);
      case MISSED -> "not tried, because the point was not reached";
      case FAILED -> suspected(outcome, progress);
      case UNCLEAR, STARVED ->
          outcome.symptom().isPresent() ? suspected(outcome, progress) : "unclear";
    };
  }

  /** A failure has a question mark until it repeats, but one wrong answer is proof. */
  private static String suspected(Outcome outcome, Progress progress) {
    if (progress.allFindings().stream()
        .anyMatch(it -> progress.isAccepted(it) && it.outcome().equals(outcome))) {
      return OutcomeText.label(outcome) + " (accepted)";
    }
    return OutcomeText.label(outcome)
        + (outcome.shows(kind -> kind != Symptom.Kind.WRONG_RESULT) ? "? (to be confirmed)" : "");
  }
}
