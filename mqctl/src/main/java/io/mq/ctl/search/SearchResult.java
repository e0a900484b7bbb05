package io.mq.ctl.search;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.report.JunitFile.Case;
import io.mq.ctl.search.judge.Proof;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.finding.AcceptReview;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.ResultText;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The verdict and the table of a search, for people, programs and CI servers. */
public final class SearchResult {

  static final String INTERRUPTED = "The search was interrupted";

  static final String FAILED_FAST = "The search has stopped at its first violation";

  static final String UNFINISHED = "UNFINISHED";

  private static final int MAX_NAMED = 6;

  private final Path folder;
  private final Progress progress;
  private final Options options;
  private final List<Cell> cells;
  private final Optional<Coverage> coverage;
  private final Optional<String> backWithin;
  private final Optional<String> stop;
  private final Triage triage;
  private final StormReport storms;
  private final String acceptedDigest;

  /**
   * Creates the result of a call.
   *
   * @param backWithin the limit for coming back; a template has none
   * @param stop why the call has ended, unless the time or the work has
   */
  SearchResult(
      Path folder,
      Progress progress,
      Options options,
      TrialKeys acceptance,
      Optional<String> backWithin,
      Optional<String> stop) {
    this.folder = folder;
    this.progress = progress;
    this.options = options;
    this.backWithin = backWithin;
    this.stop = stop;
    acceptedDigest = acceptance.digest();
    storms = new StormReport(progress);
    coverage =
        Optional.of(progress)
            .filter(it -> it.seeksPoints() && it.pace().isPresent())
            .map(Coverage::new);
    triage =
        new Triage(acceptance, progress, options.selection(), coverage.flatMap(Coverage::cutOff));
    cells =
        progress.cells().stream()
            .map(cell -> triage.of(cell.outcome()).accepted().isPresent() ? cell.accepted() : cell)
            .toList();
  }

  public boolean wasInterrupted() {
    return stop.equals(Optional.of(INTERRUPTED));
  }

  /** Returns true if the time has ended, and nothing at all has gone wrong until then. */
  public boolean isOnlyUnfinished() {
    return !progress.isFinished()
        && stop.isEmpty()
        && progress.pace().isPresent()
        && entries().size() == 1;
  }

  /** Returns how the search has ended; empty while work is left. */
  Optional<SearchFolder.End> end() {
    boolean hasOpenFindings = progress.obstacle().isEmpty() && !review().open().isEmpty();
    return Optional.of(new SearchFolder.End(acceptedDigest, hasOpenFindings))
        .filter(_ -> progress.isFinished());
  }

  public Path report() {
    return new RunFolder(folder).report();
  }

  /** Returns the verdict of the search first, and then all else that is not well. */
  public List<Finding> entries() {
    List<Finding> entries = new ArrayList<>();
    progress.obstacle().map(triage::of).ifPresent(entries::add);
    if (!progress.isFinished()) {
      entries.add(
          Finding.of(
              UNFINISHED,
              Status.UNDECIDED,
              new Outlook(progress).survived()
                  + stopAndHowToContinue()
                  + new Outlook(progress).time().map(it -> ", for " + it + ".").orElse(".")
                  + (left().isEmpty() ? "" : " Left: " + some(left()) + ".")
                  + coverage.map(it -> " " + it.sentence()).orElse("")));
    }
    if (!progress.formerFailures().isEmpty()) {
      entries.add(
          Finding.of(
              "NOT_RETRIED",
              Status.UNDECIDED,
              "These failed before the last change, and have not been tried since: "
                  + some(progress.formerFailures().stream().map(Attempt::place).distinct().toList())
                  + "."));
    }
    triage.findings().stream().filter(it -> it.accepted().isEmpty()).forEach(entries::add);
    coverage
        .flatMap(Coverage::pointless)
        .filter(
            _ ->
                !isPointlessAccepted()
                    && progress.findings().stream().noneMatch(Suspicion::isProven))
        .ifPresent(it -> entries.add(untested(it)));
    entries.sort(Comparator.comparing(entry -> entry.status() != Status.VIOLATION));
    if (!entries.isEmpty()) {
      return entries;
    }
    Finding good = ofGoodTable();
    return List.of(
        good.status() == Status.OK && progress.layout().load() == Layout.Load.TESTS
            ? ok(good.reason() + " " + new FailureList(progress).questions())
            : good);
  }

  /** Returns the findings and doubts that the team has accepted, with its reasons. */
  public List<Finding> accepted() {
    return triage.findings().stream().filter(it -> it.accepted().isPresent()).toList();
  }

  /** Returns the stale entries of the team's file, and those that it could add. */
  public AcceptReview review() {
    return triage.review();
  }

  /** Returns a line such as {@code Verdict: VIOLATION (1 confirmed, 2 open, unfinished)}. */
  public String lastWord() {
    List<Finding> entries = entries();
    long confirmed = entries.stream().filter(it -> it.status() == Status.VIOLATION).count();
    long open = entries.size() - confirmed - (progress.isFinished() ? 0 : 1);
    return Stream.of(
            confirmed == 0 ? "" : confirmed + " confirmed",
            open == 0 ? "" : open + " open",
            accepted().isEmpty() ? "" : accepted().size() + " accepted",
            progress.isFinished() ? "" : "unfinished")
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(", ", "Verdict: " + entries.getFirst().status() + " (", ")"));
  }

  /** Returns true if the only outages that were not aimed at points are accepted to fail. */
  private boolean isPointlessAccepted() {
    List<String> places = review().accepted().stream().map(FindingKey::place).toList();
    return progress.pointless().stream()
        .allMatch(
            it -> places.stream().anyMatch(place -> place.endsWith(":" + it.unaimed().word())));
  }

  private Stream<Suspicion> otherFindings() {
    return progress.allFindings().stream()
        .filter(
            finding -> cells(it -> it.finding().equals(Optional.of(finding))).findAny().isEmpty())
        .sorted(Comparator.comparing(finding -> !finding.isAtPoint()));
  }

  private Finding ofGoodTable() {
    List<Cell> back = cells(cell -> cell.is(Outcome.Kind.BACK) && cell.twin().isEmpty()).toList();
    List<String> idle =
        cells(cell -> cell.is(Outcome.Kind.IDLE) && !progress.unreached().contains(cell.service()))
            .filter(cell -> back.isEmpty() || cell.outage().status().isEmpty())
            .map(Cell::name)
            .toList();
    String points = coverage.map(Coverage::sentence).orElseGet(this::whyNoPoints);
    List<String> places = review().accepted().stream().map(FindingKey::place).toList();
    String accepted =
        places.isEmpty() ? "" : " Accepted: " + some(places.stream().distinct().toList()) + ".";
    long failed = cells(cell -> cell.isAccepted() && cell.twin().isEmpty()).count();
    points = (storms.sentence().orElse("") + " " + points).strip();
    if (back.isEmpty() && failed > 0) {
      return ok(("Only what is accepted went wrong." + accepted + " " + points).strip());
    }

    if (back.isEmpty() && !progress.unreached().isEmpty()) {
      return untested(blindSpots().getFirst());
    }
    if (back.isEmpty() && (coverage.isPresent() || !storms.isEmpty())) {
      return storms.hasReachedAny() || coverage.filter(Coverage::hasTried).isPresent()
          ? ok(points + accepted)
          : untested(points + accepted);
    }
    if (back.isEmpty()) {
      return untested(
          cells.isEmpty()
              ? "Storms need nodes that report one leader."
              : "No fault had anything to act on: " + some(idle) + ".");
    }

    return ok(
        "The system came back from %s, %s%s"
                .formatted(
                    faults(back.size(), failed),
                    Outlook.within(back),
                    idle.isEmpty() ? "" : " These had nothing to act on: " + some(idle) + ".")
            + accepted
            + (progress.unreached().isEmpty() ? "" : " " + blindSpots().getFirst())
            + (points.isEmpty() ? "" : " " + points));
  }

  private String whyNoPoints() {
    if (!options.selection().hasPoints() || progress.seeksPoints()) {
      return "";
    }
    return progress.passesOnce()
        ? "Points need tests that can run again, and were not tried."
        : "Points need sandbox: true in a cluster file, and were not tried.";
  }

  private static Finding ok(String reason) {
    return Finding.of(Status.OK.name(), Status.OK, reason);
  }

  private static Finding untested(String reason) {
    return Finding.of("UNTESTED", Status.UNDECIDED, reason);
  }

  private List<Finding> all() {
    return Stream.concat(entries().stream(), accepted().stream()).toList();
  }

  private static String faults(int back, long accepted) {
    if (accepted > 0) {
      return back + " of " + (back + accepted) + " faults";
    }
    return back == 1 ? "the fault" : "all " + back + " faults";
  }

  /** Returns the cells row by row. */
  private Stream<Cell> cells(Predicate<Cell> test) {
    return cells.stream().filter(test);
  }

  /** Returns what is left, for people. A violation that lacks some repeats is confirmed already. */
  private List<String> left() {
    return left(it -> it.isProven() ? "more repeats of " : "confirming ");
  }

  private List<String> left(Function<Suspicion, String> verb) {
    Stream<String> untried =
        progress.pace().isEmpty()
            ? cells.stream().map(Cell::name)
            : progress.open().stream()
                .filter(it -> it.isCell() || it.isStorm())
                .map(it -> it.place() + it.manner())
                .distinct();
    List<String> points =
        coverage
            .map(Coverage::left)
            .orElse(progress.seeksPoints() ? List.of("all points") : List.of());
    return Stream.of(
            untried,
            progress.unsettled().stream().map(it -> verb.apply(it) + it.subject().place()),
            points.stream())
        .flatMap(names -> names)
        .toList();
  }

  static String some(List<String> names) {
    return Excerpt.some(names, MAX_NAMED);
  }

  public String notTried() {
    return new Untried(progress, coverage).sentence();
  }

  /** Returns what the tests say nothing about, the services first. */
  public List<String> blindSpots() {
    return Notes.blindSpots(progress);
  }

  /** Returns what the user should know about how the tests were run and judged. */
  public List<String> notes() {
    return Stream.of(Notes.warnings(progress), remarks(), new FailureList(progress).lines())
        .flatMap(List::stream)
        .toList();
  }

  private List<String> remarks() {
    List<String> notes = new ArrayList<>(Notes.all(progress));
    coverage.flatMap(Coverage::pointless).filter(_ -> isPointlessAccepted()).ifPresent(notes::add);
    return notes;
  }

  /** Returns the headings and rows of a table that counts the points; empty without any. */
  public List<List<String>> coverage() {
    return coverage.map(Coverage::summary).orElse(List.of());
  }

  /** Returns the headings and a row for each point; empty if none was looked for. */
  List<List<String>> points() {
    return coverage.map(Coverage::table).orElse(List.of());
  }

  public OutageTable table() {
    // Answers in HTTP say nothing about consensus.
    return new OutageTable(
        cells(it -> storms.isEmpty() || it.outage().status().isEmpty() || it.finding().isPresent())
            .toList(),
        progress,
        options);
  }

  SearchPage page() {
    return new SearchPage(
        storms.table(),
        table().rows(),
        Stream.of(table().legend(), List.of(notTried()), notes(), review().notes())
            .flatMap(List::stream)
            .toList(),
        all(),
        Stream.of(coverage(), points()).filter(table -> table.size() > 1).toList());
  }

  /** Returns everything for programs. The names are stable. */
  public Map<String, Object> asMap() {
    Finding verdict = entries().getFirst();
    Map<String, Object> map =
        Json.object(
            "folder",
            folder.toString(),
            "verdict",
            verdict.status().name(),
            "reason",
            verdict.reason(),
            "back_within",
            backWithin.orElse(null),
            "fault_ms",
            progress.pace().map(Pace::forMillis).orElse(null),
            "cells",
            cells.stream().map(this::asMap).toList(),
            "points",
            coverage.map(it -> it.asMap(otherFindings().map(this::asMap).toList())).orElse(null),
            "test_failures",
            new FailureList(progress).asMaps(),
            "left",
            left(_ -> "confirming "),
            "left_ms",
            progress.leftMillis().stream().boxed().findFirst().orElse(null),
            "not_tried",
            new Untried(progress, coverage).byKind(),
            "notes",
            notes());
    map.putAll(review().asMap());
    map.put("storms", storms.asMaps());
    map.put("diagnostics", Finding.asMaps(all()));
    return map;
  }

  private Map<String, Object> asMap(Cell cell) {
    Finding entry = triage.of(cell.outcome());
    Map<String, Object> map =
        Json.object(
            "service", cell.service().name(),
            "fault", cell.outage().word(),
            "verdict", cell.is(Outcome.Kind.IDLE) ? "SKIPPED" : entry.status().name(),
            "result", cell.text(),
            "reason", entry.reason(),
            "same_as", cell.twin().map(Service::name).orElse(null),
            "back_ms", cell.is(Outcome.Kind.BACK) ? cell.outcome().backMillis() : null,
            "failures", cell.outcome().failures());
    map.putAll(evidence(cell.outcome().run(), cell.finding().map(Suspicion::proof)));
    return marked(map, entry);
  }

  private Map<String, Object> asMap(Suspicion finding) {
    Finding entry = triage.of(finding.outcome());
    Map<String, Object> map =
        Json.object(
            "verdict", entry.status().name(),
            "result", finding.outcome().text(),
            "reason", entry.reason(),
            "shown_by",
                finding.also().isEmpty() ? List.of(finding.subject().place()) : finding.also());
    map.putAll(evidence(finding.outcome().run(), Optional.of(finding.proof())));
    return marked(map, entry);
  }

  private static Map<String, Object> marked(Map<String, Object> map, Finding finding) {
    finding.accepted().ifPresent(_ -> map.put("verdict", "ACCEPTED"));
    map.put("accepted", finding.accepted().orElse(null));
    return map;
  }

  private Map<String, Object> evidence(Outcome.Run run, Optional<Proof> proof) {
    Optional<RunFolder> files =
        Optional.of(run.folder())
            .filter(name -> !name.isEmpty())
            .map(folder::resolve)
            .map(RunFolder::new);
    return Json.object(
        "new_clusters", proof.map(Proof::tries).orElse(0),
        "repeated", proof.map(Proof::repeats).orElse(0),
        "log", run.details(),
        "folder", files.map(each -> each.path().toString()).orElse(null),
        "schedule", files.map(each -> each.schedule().toString()).orElse(null),
        "command", files.map(_ -> run.command()).orElse(null));
  }

  /**
   * Returns a test case for each cell, for the points, and one for a verdict that none has.
   *
   * @param skipsRest whether what is left counts as skipped, and not as an error
   */
  public List<Case> cases(boolean skipsRest) {
    List<Case> cases = new ArrayList<>();
    for (Cell cell : cells) {
      Case own =
          Case.of(cell.name(), triage.of(cell.outcome()), Duration.ofMillis(cell.spentMillis()));
      cases.add(
          cell.is(Outcome.Kind.IDLE) || (skipsRest && cell.is(Outcome.Kind.UNTRIED))
              ? own.skipped()
              : own);
    }
    coverage
        .filter(_ -> !skipsRest)
        .map(it -> it.isComplete() ? ok(it.sentence()) : untested(it.sentence()))
        .ifPresent(it -> cases.add(Case.of("points", it, Duration.ZERO)));
    int open = 0;
    for (Finding other : triage.apartFrom(cells.stream().map(Cell::outcome).toList())) {
      cases.add(
          Case.of(
              other.accepted().isPresent() ? other.places().getFirst() : "points:" + ++open,
              other,
              Duration.ZERO));
    }
    Case verdict = Case.of("search", entries().getFirst(), Duration.ZERO);
    if (skipsRest
        || progress.obstacle().isPresent()
        || cases.stream().noneMatch(each -> each.outcome() == verdict.outcome())) {
      cases.add(skipsRest ? verdict.skipped() : verdict);
    }
    return cases;
  }

  /** Returns the result for people. What decides the verdict comes last, where a log ends. */
  public List<String> lines(boolean isVerbose) {
    List<Finding> entries = entries();
    Status verdict = entries.getFirst().status();
    List<Finding> shown = new ArrayList<>(accepted());
    // Beside a finding, one line is enough for what is left.
    boolean foldsLeft = !isVerbose && entries.size() > 1 && !progress.isFinished();
    entries.stream()
        .filter(it -> !foldsLeft || !it.code().equals(UNFINISHED))
        .sorted(Comparator.comparing(it -> it.status() == verdict))
        .forEach(shown::add);
    List<String> before = new ArrayList<>(table().lines(isVerbose));
    if (isVerbose) {
      Stream.of(
              ResultText.table(storms.table()),
              ResultText.table(coverage()),
              List.of(notTried()),
              notes())
          .forEach(before::addAll);
    } else {
      storms.sentence().filter(_ -> verdict != Status.OK).ifPresent(before::add);
      before.addAll(folded());
      before.addAll(Notes.warnings(progress));
      boolean hasRoom = shown.getLast().evidence().equals(Finding.Evidence.NONE);
      int room = ResultText.rows(before) + (hasRoom ? 12 : 3);
      before.addAll(new FailureList(progress).rows(hasRoom ? 6 : 2));
      List<String> notes = remarks();
      while (!notes.isEmpty()
          && ResultText.rows(before) + ResultText.rows(notes.subList(0, 1)) < room) {
        before.add(notes.removeFirst());
      }
      if (!notes.isEmpty()) {
        before.add("-v shows " + Outlook.count(notes.size(), "more note") + ".");
      }
    }
    before.addAll(review().notes());
    before.addAll(before.isEmpty() ? List.of() : List.of(""));
    List<String> after =
        new ArrayList<>(shown.getLast().evidence().brief().isEmpty() ? List.of() : List.of(""));
    if (foldsLeft) {
      after.add(unfinished());
    }
    after.addAll(review().offer(folder, isVerbose));
    after.add("report: " + report());
    if (verdict != Status.OK) {
      after.add(lastWord());
    }
    return new ResultText(verdict, before, shown, after).lines(isVerbose);
  }

  private List<String> folded() {
    List<String> lines = new ArrayList<>();
    long back = cells(it -> it.is(Outcome.Kind.BACK) && it.twin().isEmpty()).count();
    long points = coverage.map(Coverage::passed).orElse(0L);
    if (back + points > 0) {
      lines.add(
          "Passed: "
              + (back == 0 ? "" : Outlook.count(back, "outage") + (points == 0 ? "" : " and "))
              + (points == 0 ? "" : "the faults at " + Outlook.count(points, "point"))
              + "."
              + (cells(it -> it.is(Outcome.Kind.BACK)).anyMatch(it -> it.outcome().failures() > 0)
                  ? " In brackets: the test runs or requests that failed meanwhile."
                  : ""));
    }
    List<String> idle =
        table().cells().stream().filter(it -> it.is(Outcome.Kind.IDLE)).map(Cell::name).toList();
    if (!idle.isEmpty()) {
      lines.add(ResultText.oneRow("These outages tested nothing: ", idle) + ".");
    }
    new Untried(progress, coverage).row().ifPresent(lines::add);
    return lines;
  }

  private String unfinished() {
    return stopAndHowToContinue()
        + ". "
        + new Outlook(progress).remaining().orElse("Left: " + Excerpt.some(left(), 2) + ".");
  }

  private String stopAndHowToContinue() {
    String reason = stop.orElse("The time has ended");
    // The saved violation would stop an unchanged command again at once.
    String condition = reason.equals(FAILED_FAST) ? " after a fix, or without --fail-fast" : "";
    return reason + "; the same command continues" + condition;
  }
}
