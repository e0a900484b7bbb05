package io.mq.ctl.search.words;

import io.mq.ctl.chaos.judge.RaftCoverage;
import io.mq.ctl.chaos.words.RaftText;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All that a search has shown, counted once from the records of its trials. Each form of the result
 * is made from this, and none reads those records itself.
 */
final class Summary {

  final Path folder;
  final boolean isFinished;

  /** Whether the system has failed without any fault, which ends a search. */
  final boolean hasObstacle;

  final Optional<Pace> pace;

  /** Says why the call has ended, and how to go on. It has no full stop. */
  final String ending;

  /** The cells of the table, row by row. */
  final List<Cell> cells;

  final OutageTable table;
  final StormReport storms;

  /** Empty unless the search has looked for points. */
  final Optional<Coverage> coverage;

  final Untried untried;
  final Left left;
  final Triage triage;
  final FailureList failures;
  final AlsoSeen seen;

  /** Which rules of Raft were checked; empty if the nodes report too little for any. */
  final Optional<RaftCoverage> raft;

  /** What the tests say nothing about, the services first. */
  final List<String> blindSpots;

  /** The findings that no cell shows. */
  final List<Suspicion> otherFindings;

  /** What the user should know about how the tests were run. */
  final List<String> remarks;

  /** The verdict of the search first, and then all else that is not well. */
  final List<Finding> entries;

  /** The findings and doubts that the team has accepted, with its reasons. */
  final List<Finding> accepted;

  Summary(Path folder, Progress progress, Options options, TrialKeys keys, String ending) {
    this.folder = folder;
    this.ending = ending;
    isFinished = progress.isFinished();
    hasObstacle = progress.obstacle().isPresent();
    pace = progress.pace();
    left = Left.of(progress);
    seen = new AlsoSeen(progress.observations(), progress.layout(), folder);
    raft = progress.observations().raft();
    List<Attempt> stopped =
        progress.observations().stopped().stream().flatMap(it -> it.struck().stream()).toList();
    storms = StormReport.of(progress, stopped);
    coverage =
        progress.seeksPoints() && pace.isPresent()
            ? Optional.of(new Coverage(progress, left.atPoints()))
            : Optional.empty();
    triage = new Triage(keys, progress, options.selection(), coverage.flatMap(Coverage::cutOff));
    cells = progress.cells().stream().map(cell -> marked(cell, stopped)).toList();
    // Answers in HTTP say nothing about consensus.
    table =
        new OutageTable(
            cells.stream()
                .filter(
                    it ->
                        storms.isEmpty()
                            || it.outage().status().isEmpty()
                            || it.finding().isPresent())
                .toList(),
            pace,
            options.longMillis());
    untried = Untried.of(progress, coverage, stopped);
    failures = new FailureList(progress);
    otherFindings =
        progress.allFindings().stream()
            .filter(
                finding ->
                    cells.stream().noneMatch(it -> it.finding().equals(Optional.of(finding))))
            .sorted(Comparator.comparing(finding -> !finding.isAtPoint()))
            .toList();
    accepted = triage.findings.stream().filter(it -> it.accepted().isPresent()).toList();
    blindSpots = Notes.blindSpots(progress);
    Verdicts verdicts = new Verdicts(this, progress, options);
    remarks = Stream.concat(Notes.all(progress).stream(), verdicts.acceptedGap().stream()).toList();
    entries = verdicts.entries();
  }

  private Cell marked(Cell cell, List<Attempt> stopped) {
    if (triage.of(cell.outcome()).accepted().isPresent()) {
      return cell.accepted();
    }
    boolean isStopped =
        cell.is(Outcome.Kind.UNTRIED)
            && stopped.stream()
                .anyMatch(
                    it ->
                        it.isCell()
                            && it.outage() == cell.outage()
                            && it.nodes().contains(cell.service().node()));
    return isStopped ? cell.stopped() : cell;
  }

  Finding verdict() {
    return entries.getFirst();
  }

  /** Returns the entries, and then what is accepted. */
  List<Finding> all() {
    return Stream.concat(entries.stream(), accepted.stream()).toList();
  }

  /** Returns the remarks, and the failures of the tests that were not judged. */
  List<String> notes() {
    return Stream.concat(remarks.stream(), failures.lines(true).stream().map(String::strip))
        .toList();
  }

  /** Returns what was covered beyond the table, and what was not. */
  List<String> scope(boolean isVerbose) {
    List<String> lines = new ArrayList<>();
    if (verdict().status() != Status.OK) { // The sentence of an OK has these already.
      storms.sentence().ifPresent(lines::add);
      coverage.filter(Coverage::hasTried).map(Coverage::sentence).ifPresent(lines::add);
    }
    untried.sentence(isVerbose).ifPresent(lines::add);
    lines.addAll(remarks);
    lines.addAll(failures.lines(isVerbose));
    raft.map(RaftText::coverage).ifPresent(lines::addAll);
    lines.addAll(triage.review.notes());
    return lines;
  }

  /** Returns the headings and a row for each point; empty if none was looked for. */
  List<List<String>> points() {
    return coverage.map(Coverage::table).orElse(List.of());
  }
}
