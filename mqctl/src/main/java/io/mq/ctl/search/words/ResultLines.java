package io.mq.ctl.search.words;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.ResultText;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The result of a search for a terminal. What decides the verdict comes late, where a log ends. */
record ResultLines(SearchResult summary) {
  List<String> lines(boolean isVerbose) {
    Status verdict = summary.verdict().status();
    AcceptReview review = summary.triage.review;
    List<Finding> shown = new ArrayList<>(summary.accepted);
    summary.entries.stream()
        .sorted(Comparator.comparing(it -> it.status() == verdict))
        .forEach(shown::add);
    Finding.Evidence last = shown.getLast().evidence();
    List<String> before = new ArrayList<>(summary.table.lines(isVerbose));
    before.addAll(summary.table.legend(isVerbose));
    before.addAll(summary.scope(isVerbose));
    // Below the story of a finding, the errors of other trials would read as a part of it.
    before.addAll(summary.seen.lines(isVerbose));
    before.addAll(before.isEmpty() ? List.of() : List.of(""));
    List<String> after = new ArrayList<>(last.brief().isEmpty() ? List.of() : List.of(""));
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
