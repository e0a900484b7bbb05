package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.search.judge.Finding;
import io.mq.ctl.chaos.search.judge.Ledger.State;
import io.mq.ctl.chaos.search.judge.Ledger.Tally;
import io.mq.ctl.chaos.search.judge.Site;
import io.mq.ctl.chaos.search.loop.Cell;
import io.mq.ctl.chaos.search.loop.Progress;
import io.mq.ctl.chaos.search.model.Outcome;
import io.mq.ctl.chaos.search.model.Selection;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.support.AcceptReview;
import io.mq.ctl.support.FindingKey;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Sorts all findings and doubts of a search into those that are accepted, and the others. */
final class Triage {

  private final Acceptance acceptance;
  private final Progress progress;
  private final List<Tally> tallies;
  private final Map<FindingKey, Outcome> seen = new LinkedHashMap<>();
  private final AcceptReview review;

  /**
   * Takes a search.
   *
   * @param otherDoubts those that no trial has given
   */
  Triage(Acceptance acceptance, Progress progress, Selection selection, List<Outcome> otherDoubts) {
    this.acceptance = acceptance;
    this.progress = progress;
    tallies = progress.tallies();
    progress.allFindings().stream()
        .sorted(Comparator.comparing(it -> !it.isProven()))
        .forEach(it -> seen.putIfAbsent(acceptance.key(it, progress), it.outcome()));
    // A finding that was joined to another needs its own entry.
    for (Tally tally : tallies) {
      tally
          .outcome()
          .filter(it -> tally.state() == State.FAILED && it.kind() == Outcome.Kind.FAILED)
          .ifPresent(it -> seen.putIfAbsent(acceptance.key(Site.of(tally), it), it));
    }
    Stream.of(progress.doubts(), progress.allOddities(), otherDoubts)
        .flatMap(List::stream)
        .forEach(it -> seen.putIfAbsent(acceptance.keyOfDoubt(it, tallies), it));
    review = acceptance.file().review(seen.keySet(), acceptance.wasTried(progress, selection));
  }

  AcceptReview review() {
    return review;
  }

  Optional<String> reason(Finding finding) {
    return acceptance.reason(acceptance.key(finding, progress));
  }

  Optional<String> reason(Cell cell) {
    if (cell.finding().isPresent()) {
      return reason(cell.finding().get());
    }
    return cell.is(Outcome.Kind.DOUBT) ? reasonOfDoubt(cell.outcome()) : Optional.empty();
  }

  boolean isOpen(Outcome doubt) {
    return reasonOfDoubt(doubt).isEmpty();
  }

  private Optional<String> reasonOfDoubt(Outcome doubt) {
    return acceptance.reason(acceptance.keyOfDoubt(doubt, tallies));
  }

  /** Returns what is accepted, by its key. Each has the team's reason, and then the evidence. */
  Map<FindingKey, Entry> accepted() {
    Map<FindingKey, Entry> entries = new LinkedHashMap<>();
    for (FindingKey key : review.accepted()) {
      entries.put(
          key,
          Entry.of(Status.OK, seen.get(key))
              .under(key.place() + ": " + acceptance.reason(key).orElseThrow()));
    }
    return entries;
  }

  /** Returns true if a cell of the table stands for that finding or doubt. */
  boolean isInTable(FindingKey key, List<Cell> cells) {
    return cells.stream().anyMatch(cell -> cell.outcome().equals(seen.get(key)));
  }
}
