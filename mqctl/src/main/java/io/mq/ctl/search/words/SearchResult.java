package io.mq.ctl.search.words;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.judge.RaftCoverage;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.RaftText;
import io.mq.ctl.chaos.words.SightText;
import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.search.store.SearchFolder;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of one call of a search, for people, programs and CI servers. It counts the records of
 * the trials once. Each form of the result is made from this, and none reads those records itself.
 */
public final class SearchResult {

  /** Why a call has ended. */
  public enum Stop {
    /** The time or the work has ended. */
    IN_ORDER("The time has ended; the same command continues"),
    OVERDUE(
        "The time has ended, and trials that ran far beyond it were stopped; the same command"
            + " continues"),
    INTERRUPTED("The search was interrupted; the same command continues"),
    CLUSTER_FAILED("A cluster failed; the same command continues"),
    /** It has only read the trials of shards. */
    CHECKED(
        "Some trials have run in no shard; the same search without --shard runs them, with --runs"
            + " set to the folder that holds the shards"),
    /** The saved violation would stop an unchanged command again at once. */
    FAILED_FAST(
        "The search has stopped at its first violation; the same command continues after a fix, or"
            + " without --fail-fast");

    /** Says why the call has ended, and how to go on. It has no full stop. */
    final String ending;

    Stop(String ending) {
      this.ending = ending;
    }
  }

  final Path folder;
  final boolean isFinished;

  /** Whether the system has failed without any fault, which ends a search. */
  final boolean hasObstacle;

  final Optional<Pace> pace;
  final Stop stop;
  final Shard shard;

  /** The shards that a check lacks. */
  final List<Shard> missing;

  /** The limit for coming back; a template has none. */
  final Optional<String> backWithin;

  /** The cells of the table, row by row. */
  final List<Cell> cells;

  final OutageTable table;
  final StormReport storms;
  final List<Cued.Stormed> played;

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

  public SearchResult(
      Path folder, Progress progress, TrialKeys keys, Stop stop, List<Shard> missing) {
    this.folder = folder;
    this.missing = missing;
    shard = progress.shard();
    long backWithinMillis = progress.known().options.backWithinMillis();
    backWithin =
        backWithinMillis == 0 ? Optional.empty() : Optional.of(Durations.format(backWithinMillis));
    this.stop = stop;
    isFinished = progress.isFinished();
    hasObstacle = progress.obstacle().isPresent();
    pace = progress.pace();
    left = Left.of(progress);
    seen = new AlsoSeen(progress.observations(), progress.layout(), folder);
    raft = progress.observations().raft();
    List<Attempt> stopped =
        progress.observations().stopped().stream().flatMap(it -> it.struck().stream()).toList();
    storms = StormReport.of(progress, stopped);
    played = progress.observations().storms();
    coverage =
        progress.seeksPoints() && pace.isPresent()
            ? Optional.of(new Coverage(progress, left.atPoints()))
            : Optional.empty();
    triage = new Triage(keys, progress, coverage.flatMap(Coverage::cutOff));
    cells = progress.cells().stream().map(cell -> marked(cell, stopped)).toList();
    // Answers in HTTP say nothing about consensus.
    table =
        new OutageTable(
            cells.stream()
                .filter(it ->
                    storms.isEmpty() || it.outage().status().isEmpty() || it.finding().isPresent())
                .toList(),
            pace,
            progress.known().options.longMillis());
    untried = Untried.of(progress, coverage, stopped);
    failures = new FailureList(progress, progress.known().oddities);
    otherFindings =
        progress.allFindings().stream()
            .filter(finding ->
                cells.stream().noneMatch(it -> it.finding().equals(Optional.of(finding))))
            .sorted(Comparator.comparing(finding -> !finding.isAtPoint()))
            .toList();
    accepted = triage.findings.stream().filter(it -> it.accepted().isPresent()).toList();
    blindSpots = Notes.blindSpots(progress);
    Verdicts verdicts = new Verdicts(this, progress);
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
                .anyMatch(it ->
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
    if (verdict().status() != Status.OK
        && shard.isWhole()) { // The sentence of an OK has these already.
      storms.sentence().ifPresent(lines::add);
      coverage.filter(Coverage::hasTried).map(Coverage::sentence).ifPresent(lines::add);
    }
    if (shard.isWhole()) {
      lines.addAll(untried.lines());
    }
    lines.addAll(SightText.lines(played));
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

  public boolean wasInterrupted() {
    return stop == Stop.INTERRUPTED;
  }

  /** Returns true if the time has ended, and nothing at all has gone wrong until then. */
  public boolean isOnlyUnfinished() {
    return !isFinished && stop == Stop.IN_ORDER && pace.isPresent() && entries().size() == 1;
  }

  /** Returns true if further entries in the team's file would change this result. */
  public boolean hasOpenFindings() {
    return !hasObstacle && !review().open().isEmpty();
  }

  /** Returns the verdict of the search first, and then all else that is not well. */
  public List<Finding> entries() {
    return entries;
  }

  /** Returns the stale entries of the team's file, and those that it could add. */
  public AcceptReview review() {
    return triage.review;
  }

  /** Returns the result for people. */
  public List<String> lines(boolean isVerbose) {
    return new ResultLines(this).lines(isVerbose);
  }

  /** Returns the result for {@code --quiet}. */
  public List<String> quietLines() {
    return new ResultLines(this).quiet();
  }

  /** Returns everything for programs. */
  public Map<String, Object> asMap() {
    return new ResultJson(this).asMap();
  }

  /** See {@link ResultCases#cases}. */
  public List<Case> cases(boolean skipsRest) {
    return new ResultCases(this).cases(skipsRest);
  }

  /** Writes the files of the result into the folder of the search. */
  public void write() throws IOException {
    LocalFiles.writeResult(folder.resolve(SearchFolder.RESULT), Json.writePretty(asMap()) + "\n");
    if (!points().isEmpty()) {
      LocalFiles.writeResult(
          folder.resolve("points.tsv"),
          points().stream()
              .map(row -> String.join("\t", row) + "\n")
              .collect(Collectors.joining()));
    }
    LocalFiles.writeResult(folder.resolve(AcceptReview.DRAFTS), review().drafts());
    new SearchPage(this).write(new RunFolder(folder).report());
  }
}
