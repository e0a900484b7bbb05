package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.search.judge.Finding;
import io.mq.ctl.chaos.search.judge.Proof;
import io.mq.ctl.chaos.search.loop.Cell;
import io.mq.ctl.chaos.search.model.Outcome;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A verdict of a search with its evidence.
 *
 * @param details lines of logs, and the command that repeats the run
 * @param folder the run's folder, inside the search's folder; empty if there is no run
 */
public record Entry(Status status, String reason, List<String> details, String folder) {

  Entry(Status status, String reason, List<String> details) {
    this(status, reason, details, "");
  }

  private static final int MAX_LISTED = 5;
  private static final String REPEAT = "repeat: ";

  static Entry undecided(String reason) {
    return new Entry(Status.UNDECIDED, reason, List.of());
  }

  static Entry of(Status status, Outcome outcome) {
    return new Entry(status, outcome.reason(), details(outcome, List.of()), outcome.run().folder());
  }

  static Entry of(Cell cell) {
    return cell.finding()
        .map(Entry::of)
        .orElseGet(
            () -> of(cell.is(Outcome.Kind.BACK) ? Status.OK : Status.UNDECIDED, cell.outcome()));
  }

  static Entry of(Finding finding) {
    return of(finding, finding.also());
  }

  /** Returns the first of some findings that have one cause, with the places of them all. */
  static Entry ofAlike(List<Finding> alike) {
    List<String> places =
        alike.stream()
            .flatMap(it -> Stream.concat(Stream.of(it.subject().place()), it.also().stream()))
            .distinct()
            .toList();
    return of(alike.getFirst(), places.size() > 1 ? places : List.of());
  }

  private static Entry of(Finding finding, List<String> shownBy) {
    List<String> places = shownBy.stream().map(it -> "shown by: " + it).toList();
    return new Entry(
        finding.isProven() ? Status.VIOLATION : Status.UNDECIDED,
        finding.reason() + " " + rate(finding),
        details(finding.outcome(), listed(places)),
        finding.outcome().run().folder());
  }

  /** Returns the first of some doubts, with a list of the others. */
  static Entry of(List<Outcome> doubts) {
    List<String> others = doubts.stream().skip(1).map(Outcome::reason).toList();
    return new Entry(
        Status.UNDECIDED,
        doubts.getFirst().reason(),
        details(doubts.getFirst(), listed(others)),
        doubts.getFirst().run().folder());
  }

  /** Returns the same evidence under another headline. The present one becomes its first line. */
  Entry under(String headline) {
    return new Entry(
        status, headline, Stream.concat(Stream.of(reason), details.stream()).toList(), folder);
  }

  /** Keeps the first line of the details, and the command that repeats the run. */
  public Entry withoutLogs() {
    Stream<String> repeat = details.stream().skip(1).filter(line -> line.startsWith(REPEAT));
    return new Entry(
        status, reason, Stream.concat(details.stream().limit(1), repeat).toList(), folder);
  }

  private static String rate(Finding finding) {
    Proof proof = finding.proof();
    if (proof.tries() == 0) {
      return "Not yet tried on a new cluster.";
    }
    String rate = "%d of %d new clusters".formatted(proof.repeats(), proof.tries());
    if (finding.isProven()) {
      return rate + (proof.repeats() == 0 ? ", but one wrong result is proof enough." : ".");
    }
    if (proof.repeats() == 0) {
      return rate
          + (finding.first().wasAlone()
              ? "."
              : ". It failed beside other trials, which --jobs 1 rules out.");
    }
    if (proof.isShort() && proof.watchedMillis() == 0) {
      return rate + ", but none has had the full limit.";
    }
    return rate
        + (proof.controlMillis() > 0 && finding.mayBeChance()
            ? ", which a flaky test could also give."
            : ", but no run without faults has passed.");
  }

  private static List<String> details(Outcome outcome, List<String> more) {
    List<String> lines = new ArrayList<>(outcome.run().details());
    lines.addAll(more);
    if (!outcome.run().command().isEmpty()) {
      lines.add(REPEAT + outcome.run().command());
    }
    return lines;
  }

  private static List<String> listed(List<String> lines) {
    List<String> some = new ArrayList<>(lines.subList(0, Math.min(MAX_LISTED, lines.size())));
    if (lines.size() > MAX_LISTED) {
      some.add("and " + (lines.size() - MAX_LISTED) + " more");
    }
    return some;
  }
}
