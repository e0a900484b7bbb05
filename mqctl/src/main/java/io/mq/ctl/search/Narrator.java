package io.mq.ctl.search;

import io.mq.ctl.chaos.evidence.Cued;
import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Task;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;

/** Says what a search is doing, in one line for each step. */
final class Narrator {

  /** So many trials end between two estimates of the time that is left. */
  private static final int TRIALS_PER_ESTIMATE = 25;

  private final Search.Log log;
  private final Path folder;
  private final Consumer<String> out;

  /** One violation of each cause. */
  private final List<Suspicion> announced = new ArrayList<>();

  private final long startNanos = System.nanoTime();
  private boolean hasReportedStorms;
  private boolean hasAnswered;
  private int trialsUntilEstimate = TRIALS_PER_ESTIMATE;

  Narrator(Search.Log log, Path folder) {
    this.folder = folder;
    this.log = log;
    this.out = log.steps();
  }

  Consumer<String> out() {
    return out;
  }

  /** Gives the everyday answer as soon as it stands, and from then on says what remains. */
  private void lookAhead(Progress progress) {
    Outlook outlook = new Outlook(progress);
    outlook.remaining().ifPresent(log.status());
    if (!hasReportedStorms
        && !progress.passedStorms().isEmpty()
        && !progress.isFinished()
        && isStormSummaryDue(progress)) {
      hasReportedStorms = true;
      new StormReport(progress).sentence().ifPresent(log.news());
    }
    if (!hasAnswered) {
      Optional<String> answer = outlook.everyday();
      answer.ifPresent(log.news());
      hasAnswered = answer.isPresent();
      trialsUntilEstimate = hasAnswered ? 0 : trialsUntilEstimate;
    }
    if (trialsUntilEstimate <= 0 && outlook.time().isPresent()) {
      outlook
          .remaining()
          .ifPresent(
              line -> {
                out.accept(line);
                trialsUntilEstimate = TRIALS_PER_ESTIMATE;
              });
    }
  }

  private boolean isStormSummaryDue(Progress progress) {
    return Duration.ofNanos(System.nanoTime() - startNanos).toMinutes() > 0
        || progress.open().stream().noneMatch(it -> it.isStorm() && it.follows().isEmpty());
  }

  /** Points to each bug as soon as it is confirmed. Only the result tells its story. */
  void announce(Progress progress, boolean failsFast) {
    if (failsFast && progress.findings().stream().anyMatch(Suspicion::isProven)) {
      return;
    }
    lookAhead(progress);
    for (Suspicion finding : progress.findings()) {
      if (finding.isProven()
          && announced.stream()
              .noneMatch(it -> it.id() == finding.id() || it.hasCauseOf(finding))) {
        announced.add(finding);
        log.news()
            .accept(
                "Confirmed VIOLATION: %s, in the trial %s."
                    .formatted(finding.outcome().text(), finding.subject().place()));
        log.news()
            .accept(
                "  report: "
                    + new RunFolder(folder.resolve(finding.outcome().run().folder())).report());
        if (announced.size() == 1) {
          out.accept(
              "  Ctrl-C ends the search with its result so far; --fail-fast does that here.");
        }
      }
    }
  }

  /** Returns the place of one attempt of a run, with the names of the services. */
  private static String place(Round round, int index, Layout layout) {
    Attempt attempt = round.attempts().get(index);
    String place = attempt.place() + attempt.manner();
    if (attempt.aimed() >= 0) {
      // It may have waited for whichever node came to the point.
      List<String> nodes =
          round.result().faults().begun().stream()
              .filter(it -> it.index() == round.first(index) + attempt.aimed())
              .findFirst()
              .map(Cued.FaultBegun::nodes)
              .orElse(attempt.nodes());
      return String.join(" or ", nodes.stream().map(it -> layout.service(it).name()).toList())
          + ": "
          + place.replace(" to n*", "");
    }
    for (Service each : attempt.isCell() ? List.<Service>of() : layout.services()) {
      place =
          place.replaceAll(
              "(?<= )" + each.node() + "(?=,|$)", Matcher.quoteReplacement(each.name()));
    }
    return place;
  }

  /** A failure has a question mark until it repeats, but one wrong answer is proof. */
  private static String suspected(Outcome outcome, Progress progress) {
    if (progress.allFindings().stream()
        .anyMatch(it -> progress.isAccepted(it) && it.outcome().equals(outcome))) {
      return outcome.text() + " (accepted)";
    }
    return outcome.text()
        + (outcome.shows(kind -> kind != Symptom.Kind.WRONG_RESULT) ? "? (to be confirmed)" : "");
  }

  /** Returns the name of a job, for its folder. */
  static String name(Task task) {
    return switch (task) {
      case Task.Start _, Task.Baseline _ -> "learn";
      case Task.Pair _ -> "pair";
      case Task.Repeat _ -> "repeat";
      case Task.Watch _ -> "watch";
      case Task.Control _ -> "control";
      case Task.Try it -> {
        Attempt first = it.attempts().getFirst();
        if (it.attempts().size() > 1) {
          yield "round";
        }
        yield first.isCell() || first.isStorm()
            ? first.place().replaceAll("[: ]", "-")
            : first.outage().word();
      }
    };
  }

  void begins(Job job, Layout layout) {
    String load = layout.hasTests() ? "the tests" : "the workload";
    long seconds = Math.ceilDiv(job.task().run().map(Task.Script::lingerMillis).orElse(0L), 1_000);
    switch (job.task()) {
      case Task.Baseline(Task.Script script) ->
          out.accept(
              "Running %s without faults%s."
                  .formatted(
                      load,
                      script.countsPoints()
                          ? " for " + seconds + " s, to see at which calls a fault can strike"
                          : ""));
      case Task.Control _ ->
          out.accept(
              "Running %s for %d s without faults, for comparison.".formatted(load, seconds));
      case Task.Start _ ->
          out.accept("Starting another cluster, to see whether the tests can run twice at once.");
      case Task.Watch(int _, Task.Script script) ->
          out.accept(
              "Waiting another "
                  + Durations.format(script.limitMillis())
                  + " for that cluster to come back.");
      case Task.Pair _, Task.Try _, Task.Repeat _ -> {}
    }
  }

  void ended(Job job, Result result, List<Attempt> tried, Progress progress) {
    Outcome outcome = result.outcome();
    Round round = new Round(tried, result);
    trialsUntilEstimate -= tried.size();
    if (job.task() instanceof Task.Watch) {
      out.accept(
          "The cluster that was waited for "
              + (result.isWell() ? "is back." : "is still not back."));
    } else if (job.task() instanceof Task.Baseline && progress.tallies().isEmpty()) {
      Notes.blindSpots(progress).forEach(out);
    } else if (job.task() instanceof Task.Repeat) {
      String what =
          Set.copyOf(tried).size() == 1
              ? place(round, 0, progress.layout())
              : tried.size() + " trials";
      out.accept(
          what
              + " on a new cluster: "
              + (outcome.symptom().isPresent() ? outcome.text() + " again" : "not repeated"));
    } else if (tried.size() == 1 && tried.getFirst().isCell()) {
      List<Cell> cells = progress.cells();
      long done = cells.stream().filter(cell -> !cell.is(Outcome.Kind.UNTRIED)).count();
      boolean isUnasked =
          progress.unasked().stream().anyMatch(it -> it.attempt().equals(tried.getFirst().key()));
      String count = isUnasked ? "[for comparison] " : "[%d/%d] ".formatted(done, cells.size());
      String key = place(round, 0, progress.layout());
      boolean isUnseen =
          outcome.kind() == Outcome.Kind.BACK
              && tried.getFirst().nodes().stream().allMatch(progress.topology()::isUnseen);
      out.accept(count + key + ": " + (isUnseen ? "no test" : suspected(outcome, progress)));
    } else if (tried.size() == 1 && tried.getFirst().isStorm()) {
      outcome.notes().storms().forEach(it -> out.accept(text(it, outcome, progress)));
    } else if (tried.size() > 1 && outcome.symptom().isPresent()) {
      out.accept("A round of " + tried.size() + " trials: " + suspected(outcome, progress));
    } else if (!tried.isEmpty()) {
      String count =
          "[%s, %s left] "
              .formatted(
                  Outlook.count(progress.catalog().points().size(), "point"),
                  Outlook.count(
                      progress.open().stream().filter(it -> !it.isCell() && !it.isStorm()).count(),
                      "trial"));
      // What a chain of faults did not get to has no tally, and is simply tried later.
      for (int i = 0; i < tried.size(); i++) {
        String line = count + place(round, i, progress.layout()) + ": ";
        progress
            .tally(tried.get(i).key())
            .ifPresent(it -> out.accept(line + text(it, outcome, progress)));
      }
    }
  }

  private static String text(Tally tally, Outcome outcome, Progress progress) {
    return switch (tally.state()) {
      case PASSED -> outcome.kind() == Outcome.Kind.BACK ? "ok" : outcome.text();
      case MISSED -> "not tried, because the node did not make that call again";
      case FAILED, UNCLEAR, STARVED ->
          outcome.symptom().isPresent() ? suspected(outcome, progress) : "unclear";
    };
  }

  private static String text(Cued.Stormed storm, Outcome outcome, Progress progress) {
    return storm.describe()
        + ": "
        + (outcome.kind() == Outcome.Kind.BACK ? "ok" : suspected(outcome, progress));
  }
}
