package io.mq.ctl.search.words;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.ResultText;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The result of a search for a terminal. What decides the verdict comes late, where a log ends. */
record ResultLines(Summary summary) {
  List<String> lines(boolean isVerbose) {
    Status verdict = summary.verdict().status();
    AcceptReview review = summary.triage.review;
    List<Finding> shown = new ArrayList<>(summary.accepted);
    // Beside a finding, one line is enough for what is left.
    boolean foldsLeft = !isVerbose && summary.entries.size() > 1 && !summary.isFinished;
    summary.entries.stream()
        .filter(it -> !foldsLeft || !it.code().equals(Summary.UNFINISHED))
        .sorted(Comparator.comparing(it -> it.status() == verdict))
        .forEach(shown::add);
    Finding.Evidence last = shown.getLast().evidence();
    List<String> before = isVerbose ? allTrials() : someTrials(last.equals(Finding.Evidence.NONE));
    before.addAll(summary.raftRules());
    before.addAll(review.notes());
    before.addAll(before.isEmpty() ? List.of() : List.of(""));
    List<String> after = new ArrayList<>(last.brief().isEmpty() ? List.of() : List.of(""));
    List<String> seen = summary.seen.lines(isVerbose);
    if (!seen.isEmpty()) {
      // Below the story of a finding, the errors of other trials would read as a part of it.
      boolean hasStory = shown.stream().anyMatch(it -> !it.evidence().brief().isEmpty());
      List<String> place = hasStory ? before : after;
      place.addAll(hasStory ? List.of() : List.of(""));
      place.addAll(seen);
      place.add("");
    }
    if (foldsLeft) {
      after.add(
          summary.ending
              + ". "
              + summary
                  .left
                  .sentence()
                  .orElse("Left: " + Excerpt.some(summary.left.list(), 2) + "."));
    }
    after.addAll(review.offer(summary.folder, isVerbose));
    after.add("report: " + new RunFolder(summary.folder).report());
    after.add(lastWord());
    return new ResultText(verdict, before, shown, after).lines(isVerbose);
  }

  /** Returns the table and the verdict, without any evidence. */
  List<String> quiet() {
    return Stream.of(
            summary.table.lines(false),
            summary.blindSpots,
            summary.triage.review.notes(),
            List.of(summary.verdict().status() + " " + summary.verdict().reason(), lastWord()))
        .flatMap(List::stream)
        .toList();
  }

  private List<String> allTrials() {
    List<String> lines = new ArrayList<>(summary.table.lines(true));
    lines.addAll(ResultText.table(summary.storms.table()));
    lines.addAll(ResultText.table(summary.pointCounts()));
    lines.add(summary.untried.sentence());
    lines.addAll(summary.notes());
    return lines;
  }

  /** Takes whether the last finding leaves room on the screen for more notes. */
  private List<String> someTrials(boolean hasRoom) {
    List<String> lines = new ArrayList<>(summary.table.lines(false));
    if (summary.verdict().status() != Status.OK) {
      summary.storms.sentence().ifPresent(lines::add); // The sentence of an OK has it already.
    }
    passed().ifPresent(lines::add);
    List<String> idle =
        summary.table.cells().stream()
            .filter(it -> it.is(Outcome.Kind.IDLE))
            .map(Cell::name)
            .toList();
    if (!idle.isEmpty()) {
      lines.add(ResultText.oneRow("These outages tested nothing: ", idle) + ".");
    }
    summary.untried.row().ifPresent(lines::add);
    lines.addAll(summary.warnings);
    int room = ResultText.rows(lines) + (hasRoom ? 12 : 3);
    lines.addAll(summary.failures.rows(hasRoom ? 6 : 2));
    List<String> notes = new ArrayList<>(summary.remarks);
    while (!notes.isEmpty()
        && ResultText.rows(lines) + ResultText.rows(notes.subList(0, 1)) < room) {
      lines.add(notes.removeFirst());
    }
    if (!notes.isEmpty()) {
      lines.add("-v shows " + Words.count(notes.size(), "more note") + ".");
    }
    return lines;
  }

  private Optional<String> passed() {
    List<Cell> back = summary.outages.back();
    long points = summary.coverage.map(Coverage::passed).orElse(0L);
    if (back.size() + points == 0) {
      return Optional.empty();
    }
    return Optional.of(
        "Passed: "
            + (back.isEmpty()
                ? ""
                : Words.count(back.size(), "outage") + (points == 0 ? "" : " and "))
            + (points == 0 ? "" : "the faults at " + Words.count(points, "point"))
            + "."
            + (back.stream().anyMatch(it -> it.outcome().failures() > 0)
                ? " In brackets: the test runs or requests that failed meanwhile."
                : ""));
  }

  /** Returns a line such as {@code Verdict: VIOLATION (1 confirmed, 2 open, unfinished)}. */
  private String lastWord() {
    long confirmed = count(Status.VIOLATION);
    long open = count(Status.UNDECIDED) - (summary.isFinished ? 0 : 1);
    List<String> parts =
        Stream.of(
                confirmed == 0 ? "" : confirmed + " confirmed",
                open == 0 ? "" : open + " open",
                summary.accepted.isEmpty() ? "" : summary.accepted.size() + " accepted",
                summary.isFinished ? "" : "unfinished")
            .filter(part -> !part.isEmpty())
            .toList();
    return "Verdict: "
        + summary.verdict().status()
        + (parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")");
  }

  private long count(Status status) {
    return summary.entries.stream().filter(it -> it.status() == status).count();
  }
}
