package io.mq.ctl.search.words;

import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.support.finding.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The result of a search as the test cases of JUnit XML. */
record ResultCases(SearchResult summary) {
  /**
   * Returns a test case for each cell, for the points, and one for a verdict that none has.
   *
   * @param skipsRest whether what is left counts as skipped, and not as an error
   */
  List<Case> cases(boolean skipsRest) {
    List<Case> cases = new ArrayList<>();
    for (Cell cell : summary.cells) {
      Case own =
          Case.of(
              cell.name(),
              summary.triage.of(cell.outcome()),
              Duration.ofMillis(cell.spentMillis()));
      cases.add(
          cell.is(Outcome.Kind.IDLE) || (skipsRest && cell.is(Outcome.Kind.UNTRIED))
              ? own.skipped()
              : own);
    }
    summary
        .coverage
        .filter(_ -> !skipsRest && summary.shard.isWhole())
        .map(it -> it.isComplete() ? Verdicts.ok(it.sentence()) : Verdicts.untested(it.sentence()))
        .ifPresent(it -> cases.add(Case.of("points", it, Duration.ZERO)));
    int open = 0;
    for (Finding other :
        summary.triage.apartFrom(summary.cells.stream().map(Cell::outcome).toList())) {
      cases.add(
          Case.of(
              other.accepted().isPresent() ? other.places().getFirst() : "points:" + ++open,
              other,
              Duration.ZERO));
    }
    Case verdict = Case.of("search", summary.verdict(), Duration.ZERO);
    if (skipsRest
        || summary.hasObstacle
        || cases.stream().noneMatch(each -> each.outcome() == verdict.outcome())) {
      cases.add(skipsRest ? verdict.skipped() : verdict);
    }
    return cases;
  }
}
