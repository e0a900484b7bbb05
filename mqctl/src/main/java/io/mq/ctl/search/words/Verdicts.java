package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/**
 * Decides the verdict of a search, and words it.
 *
 * @param summary all of it but its entries and its remarks, which come from here
 */
record Verdicts(SearchResult summary, Progress progress) {
  /** Returns the verdict of the search first, and then all else that is not well. */
  List<Finding> entries() {
    List<Finding> entries = new ArrayList<>();
    progress.obstacle().map(summary.triage::of).ifPresent(entries::add);
    if (!summary.missing.isEmpty()) {
      List<String> shards = summary.missing.stream().map(Shard::toString).toList();
      entries.add(
          Finding.of(
              "MISSING_SHARD",
              Status.UNDECIDED,
              "These shards are missing: " + Words.some(shards) + ". Name the folder of each."));
    }
    if (!summary.isFinished) {
      entries.add(
          Finding.of(
              "UNFINISHED", Status.UNDECIDED, summary.stop.ending + "." + summary.left.sentence()));
    }
    List<String> waiting =
        progress.formerFailures().stream().map(Attempt::name).distinct().toList();
    notRetried(waiting, "have not been tried since", "").ifPresent(entries::add);
    if (summary.pace.isPresent()) {
      notRetried(
              progress.unplannedFailures(),
              "are not among the trials of this search",
              " If the change or the options rule them out, give --fresh.")
          .ifPresent(entries::add);
      notRetried(
              progress.missedFailures(),
              "their faults have not struck in the same way since",
              " If the change explains that, for example by removing a point, give --fresh.")
          .ifPresent(entries::add);
    }
    summary.triage.findings.stream().filter(it -> it.accepted().isEmpty()).forEach(entries::add);
    boolean hasViolation = progress.findings().stream().anyMatch(Suspicion::isProven);
    if (!areNotAimedAccepted() && !hasViolation) {
      summary.coverage.flatMap(Coverage::notAimed).ifPresent(it -> entries.add(untested(it)));
    }
    if (!hasViolation && !summary.hasObstacle) {
      noKill().ifPresent(entries::add);
    }
    entries.sort(Comparator.comparing(entry -> entry.status() != Status.VIOLATION));
    return entries.isEmpty() ? List.of(withoutFindings()) : List.copyOf(entries);
  }

  /** Returns the verdict of a search that has nothing left to do, and has found nothing. */
  private Finding withoutFindings() {
    if (!summary.shard.isWhole()) {
      return ok(
          "Shard "
              + summary.shard
              + " has found nothing in its share of the trials. Only mqctl chaos check on the"
              + " folders of all shards gives the verdict of the search.");
    }
    List<String> unknown = progress.unmetValues();
    if (!unknown.isEmpty()) {
      return untested(
          "No fault has struck at any request or file operation that these values of --only"
              + " select: "
              + Words.some(unknown)
              + ".");
    }
    Finding good = ofGoodTable();
    return good.status() == Status.OK && progress.layout().load() == Layout.Load.TESTS
        ? ok(good.reason() + " " + summary.failures.questions())
        : good;
  }

  /** An OK would read as if the system had come back from the plainest of all outages. */
  private Optional<Finding> noKill() {
    return progress
        .layout()
        .missing(Outage.KILL, progress.known().options.selection())
        .map(it ->
            untested(
                "No service was killed. A %s To search without kills, give --skip kill."
                    .formatted(it.sentence())));
  }

  private static Optional<Finding> notRetried(List<String> places, String why, String advice) {
    String reason =
        "These have failed before, and %s: %s.%s".formatted(why, Words.some(places), advice);
    return places.isEmpty()
        ? Optional.empty()
        : Optional.of(Finding.of("NOT_RETRIED", Status.UNDECIDED, reason));
  }

  /** Returns a note on the outages that were not aimed at points, if they are accepted to fail. */
  Optional<String> acceptedGap() {
    return areNotAimedAccepted() ? summary.coverage.flatMap(Coverage::notAimed) : Optional.empty();
  }

  private boolean areNotAimedAccepted() {
    List<String> places = acceptedPlaces();
    return progress.plan().notAimed().stream()
        .allMatch(
            it -> places.stream().anyMatch(place -> place.endsWith(":" + it.unaimed().word())));
  }

  private List<String> acceptedPlaces() {
    return summary.triage.review.accepted().stream().map(FindingKey::place).distinct().toList();
  }

  private Finding ofGoodTable() {
    StormReport storms = summary.storms;
    // An outage that stands for equal replicas counts once.
    List<Cell> own = summary.cells.stream().filter(it -> it.twin().isEmpty()).toList();
    LongSummaryStatistics times =
        own.stream()
            .filter(it -> it.is(Outcome.Kind.BACK))
            .mapToLong(it -> it.outcome().backMillis())
            .summaryStatistics();
    long back = times.getCount();
    long failed = own.stream().filter(Cell::isAccepted).count();
    List<String> idle =
        summary.cells.stream()
            .filter(it -> it.is(Outcome.Kind.IDLE) && !progress.unreached().contains(it.service()))
            .filter(it -> back == 0 || it.outage().status().isEmpty())
            .map(Cell::name)
            .toList();
    String accepted =
        acceptedPlaces().isEmpty() ? "" : " Accepted: " + Words.some(acceptedPlaces()) + ".";
    String points =
        (storms.sentence().orElse("")
                + " "
                + summary.coverage.map(Coverage::sentence).orElseGet(this::whyNoPoints))
            .strip();
    if (back == 0 && failed > 0) {
      return ok(("Only what is accepted went wrong." + accepted + " " + points).strip());
    }
    if (back == 0 && !progress.unreached().isEmpty()) {
      return untested(summary.blindSpots.getFirst());
    }
    if (back == 0 && (summary.coverage.isPresent() || !storms.isEmpty())) {
      if (storms.hasReachedAny() || progress.hasTriedChosenPoint()) {
        return ok(points + accepted);
      }
      // An earlier call may have tried other points, which say nothing about those of this one.
      boolean hasTriedOthers = summary.coverage.filter(Coverage::hasTried).isPresent();
      return untested(
          (hasTriedOthers ? "No fault has struck at what --only and --skip select. " : "")
              + points
              + accepted);
    }
    if (back == 0) {
      return untested(
          summary.cells.isEmpty()
              ? "Storms need nodes that report one leader."
              : "No fault had anything to act on: " + Words.some(idle) + ".");
    }
    return ok(
        "The system came back from %s, within %d s.%s"
                .formatted(
                    faults(back, failed),
                    Math.max(1, Math.ceilDiv(times.getMax(), 1_000)),
                    idle.isEmpty() ? "" : " These had nothing to act on: " + Words.some(idle) + ".")
            + accepted
            + (progress.unreached().isEmpty() ? "" : " " + summary.blindSpots.getFirst())
            + (points.isEmpty() ? "" : " " + points));
  }

  private String whyNoPoints() {
    if (!progress.known().options.selection().hasPoints() || progress.seeksPoints()) {
      return "";
    }
    return progress.passesOnce()
        ? "Points need tests that can run again, and were not tried."
        : "Points need sandbox: true in a cluster file, and were not tried.";
  }

  static Finding ok(String reason) {
    return Finding.of(Status.OK.name(), Status.OK, reason);
  }

  static Finding untested(String reason) {
    return Finding.of("UNTESTED", Status.UNDECIDED, reason);
  }

  private static String faults(long back, long accepted) {
    if (accepted > 0) {
      return back + " of " + (back + accepted) + " faults";
    }
    return back == 1 ? "the fault" : "all " + back + " faults";
  }
}
