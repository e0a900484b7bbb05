package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.report.JunitFile;
import io.mq.ctl.chaos.report.SearchPage;
import io.mq.ctl.chaos.search.judge.Finding;
import io.mq.ctl.chaos.search.judge.Proof;
import io.mq.ctl.chaos.search.loop.Cell;
import io.mq.ctl.chaos.search.loop.Progress;
import io.mq.ctl.chaos.search.model.Attempt;
import io.mq.ctl.chaos.search.model.Options;
import io.mq.ctl.chaos.search.model.Outcome;
import io.mq.ctl.chaos.search.model.Pace;
import io.mq.ctl.chaos.search.model.Service;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.support.AcceptReview;
import io.mq.ctl.support.FindingKey;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The verdict and the table of a search, for people, programs and CI servers. */
public final class SearchResult {

  static final String INTERRUPTED = "The search was interrupted";

  private static final int MAX_NAMED = 6;

  private final Path folder;
  private final Progress progress;
  private final Options options;
  private final List<Cell> cells;
  private final Optional<Coverage> coverage;
  private final Optional<String> backWithin;
  private final Optional<String> stop;
  private final Triage triage;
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
      Acceptance acceptance,
      Optional<String> backWithin,
      Optional<String> stop) {
    this.folder = folder;
    this.progress = progress;
    this.options = options;
    this.backWithin = backWithin;
    this.stop = stop;
    acceptedDigest = acceptance.digest();
    coverage =
        Optional.of(progress)
            .filter(it -> it.seeksPoints() && it.pace().isPresent())
            .map(Coverage::new);
    triage =
        new Triage(
            acceptance,
            progress,
            options.selection(),
            coverage.flatMap(Coverage::cutOff).stream().toList());
    cells =
        progress.cells().stream()
            .map(cell -> triage.reason(cell).isPresent() ? cell.accepted() : cell)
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
  public List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    progress
        .obstacle()
        .map(
            run ->
                Entry.of(
                    run.shows(Symptom.Kind::isWrongResult) ? Status.VIOLATION : Status.UNDECIDED,
                    run))
        .ifPresent(entries::add);
    if (!progress.isFinished()) {
      entries.add(
          Entry.undecided(
              new Outlook(progress).survived()
                  + stop.orElse("The time has ended")
                  + "; the same command continues"
                  + new Outlook(progress).time().map(it -> ", for " + it + ".").orElse(".")
                  + (left().isEmpty() ? "" : " Left: " + some(left()) + ".")
                  + coverage.map(it -> " " + it.sentence()).orElse("")));
    }
    if (!progress.formerFailures().isEmpty()) {
      entries.add(
          Entry.undecided(
              "These failed before the last change, and have not been tried since: "
                  + some(progress.formerFailures().stream().map(Attempt::place).distinct().toList())
                  + "."));
    }
    entries.addAll(byCause());
    cells(cell -> cell.finding().isEmpty() && cell.is(Outcome.Kind.DOUBT) && !cell.isAccepted())
        .map(Entry::of)
        .distinct()
        .forEach(entries::add);
    entries.addAll(doubts());
    entries.sort(Comparator.comparing(entry -> entry.status() != Status.VIOLATION));
    return entries.isEmpty() ? List.of(ofGoodTable()) : entries;
  }

  /** Returns the findings and doubts that the team has accepted, with its reasons. */
  public List<Entry> accepted() {
    return List.copyOf(triage.accepted().values());
  }

  /** Returns the stale entries of the team's file, and those that it could add. */
  public AcceptReview review() {
    return triage.review();
  }

  /** Returns a line such as {@code Verdict: VIOLATION (1 confirmed, 2 open, unfinished)}. */
  public String lastWord() {
    List<Entry> entries = entries();
    long confirmed = entries.stream().filter(it -> it.status() == Status.VIOLATION).count();
    long open = entries.size() - confirmed - (progress.isFinished() ? 0 : 1);
    return Stream.of(
            confirmed + " confirmed",
            open + " open",
            accepted().size() + " accepted",
            progress.isFinished() ? "" : "unfinished")
        .filter(part -> !part.isEmpty() && !part.startsWith("0 "))
        .collect(Collectors.joining(", ", "Verdict: " + entries.getFirst().status() + " (", ")"));
  }

  /** Returns one entry for each cause. Wrong answers and exits come before expired limits. */
  private List<Entry> byCause() {
    List<List<Finding>> groups = new ArrayList<>();
    Stream.concat(cells.stream().flatMap(cell -> cell.finding().stream()), otherFindings())
        .filter(finding -> !progress.isAccepted(finding))
        .distinct()
        .sorted(
            Comparator.comparing((Finding it) -> !it.isProven())
                .thenComparing(it -> it.outcome().shows(Symptom.Kind::dependsOnTime)))
        .forEach(
            finding ->
                groups.stream()
                    .filter(group -> group.stream().anyMatch(finding::hasCauseOf))
                    .findFirst()
                    .ifPresentOrElse(
                        group -> group.add(finding),
                        () -> groups.add(new ArrayList<>(List.of(finding)))));
    return groups.stream().map(Entry::ofAlike).toList();
  }

  /** Returns the doubts that no cell shows. */
  private List<Entry> doubts() {
    List<Entry> entries = new ArrayList<>();
    progress.oddities().stream()
        .filter(triage::isOpen)
        .limit(MAX_NAMED)
        .forEach(it -> entries.add(Entry.of(Status.UNDECIDED, it)));
    List<Outcome> doubts =
        progress.doubts().stream()
            .filter(triage::isOpen)
            .filter(doubt -> cells(it -> it.outcome().equals(doubt)).findAny().isEmpty())
            .toList();
    if (!doubts.isEmpty()) {
      entries.add(Entry.of(doubts));
    }
    coverage.stream()
        .filter(_ -> progress.findings().stream().noneMatch(Finding::isProven))
        .flatMap(
            it ->
                Stream.concat(
                    it.cutOff().filter(triage::isOpen).map(Outcome::reason).stream(),
                    it.pointless().filter(_ -> !isPointlessAccepted()).stream()))
        .map(Entry::undecided)
        .forEach(entries::add);
    return entries;
  }

  /** Returns true if the only outages that were not aimed at points are accepted to fail. */
  private boolean isPointlessAccepted() {
    List<String> places = review().accepted().stream().map(FindingKey::place).toList();
    return progress.pointless().stream()
        .allMatch(
            it -> places.stream().anyMatch(place -> place.endsWith(":" + it.unaimed().word())));
  }

  private Stream<Finding> otherFindings() {
    return progress.allFindings().stream()
        .filter(
            finding -> cells(it -> it.finding().equals(Optional.of(finding))).findAny().isEmpty())
        .sorted(Comparator.comparing(finding -> !finding.isAtPoint()));
  }

  private Entry ofGoodTable() {
    List<Cell> back = cells(cell -> cell.is(Outcome.Kind.BACK) && cell.twin().isEmpty()).toList();
    List<String> idle =
        cells(cell -> cell.is(Outcome.Kind.IDLE) && !progress.unreached().contains(cell.service()))
            .filter(cell -> back.isEmpty() || !cell.text().equals(Outcome.MISFIT))
            .map(Cell::name)
            .toList();
    boolean lacksPoints = options.selection().hasPoints() && !progress.seeksPoints();
    String points =
        coverage
            .map(Coverage::sentence)
            .orElse(
                lacksPoints
                    ? "Points need sandbox: true in a cluster file, and were not tried."
                    : "");
    List<String> places = review().accepted().stream().map(FindingKey::place).toList();
    String accepted =
        places.isEmpty() ? "" : " Accepted: " + some(places.stream().distinct().toList()) + ".";
    long failed = cells(cell -> cell.isAccepted() && cell.twin().isEmpty()).count();
    if (back.isEmpty() && failed > 0) {
      return new Entry(
          Status.OK,
          ("Only what is accepted went wrong." + accepted + " " + points).strip(),
          List.of());
    }
    if (back.isEmpty() && !progress.unreached().isEmpty()) {
      return Entry.undecided(blindSpots().getFirst());
    }
    if (back.isEmpty() && coverage.isPresent()) {
      return new Entry(
          coverage.get().hasTried() ? Status.OK : Status.UNDECIDED, points + accepted, List.of());
    }
    if (back.isEmpty()) {
      return Entry.undecided("No fault had anything to act on: " + some(idle) + ".");
    }

    return new Entry(
        Status.OK,
        "The system came back from %s, %s%s"
                .formatted(
                    faults(back.size(), failed),
                    Outlook.within(back),
                    idle.isEmpty() ? "" : " These had nothing to act on: " + some(idle) + ".")
            + accepted
            + (progress.unreached().isEmpty() ? "" : " " + blindSpots().getFirst())
            + (points.isEmpty() ? "" : " " + points),
        List.of());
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

  private List<String> left() {
    Stream<String> untried =
        progress.pace().isEmpty()
            ? cells.stream().map(Cell::name)
            : progress.open().stream().filter(Attempt::isCell).map(it -> it.place() + it.manner());
    List<String> points =
        coverage
            .map(Coverage::left)
            .orElse(progress.seeksPoints() ? List.of("all points") : List.of());
    return Stream.of(
            untried,
            progress.unsettled().stream().map(it -> "confirming " + it.subject().place()),
            points.stream())
        .flatMap(names -> names)
        .toList();
  }

  static String some(List<String> names) {
    return String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())))
        + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
  }

  private Map<String, List<String>> untried() {
    Map<String, List<String>> untried = new LinkedHashMap<>();
    untried.put("services", progress.untriedServices().stream().map(Service::name).toList());
    untried.put("faults", progress.untriedOutages().stream().map(Outage::word).toList());
    untried.put("points", coverage.map(Coverage::untried).orElse(List.of("all")));
    return untried;
  }

  /** Returns a line with the services, faults and points that no trial has covered. */
  public String notTried() {
    Map<String, List<String>> untried = untried();
    List<String> parts = new ArrayList<>();
    for (String kind : List.of("service", "fault")) {
      List<String> names = untried.get(kind + "s");
      if (!names.isEmpty()) {
        parts.add("the " + kind + (names.size() == 1 ? " " : "s ") + String.join(", ", names));
      }
    }
    int points = untried.get("points").size();
    if (coverage.isEmpty()) {
      parts.add("all points");
    } else if (points > 0) {
      parts.add(
          points == 1
              ? "the point \"" + untried.get("points").getFirst() + '"'
              : points + " points, which points.tsv lists");
    }
    return parts.isEmpty()
        ? "Each service, each kind of fault and each point was tried."
        : "Not tried: " + String.join("; ", parts) + ".";
  }

  /** Returns what the tests say nothing about, the services first. */
  public List<String> blindSpots() {
    return Notes.blindSpots(progress);
  }

  /** Returns what the user should know about how the tests were run and judged. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>(Notes.all(progress));
    coverage.flatMap(Coverage::pointless).filter(_ -> isPointlessAccepted()).ifPresent(notes::add);
    notes.addAll(FailureList.lines(progress));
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
    return new OutageTable(cells, progress, options);
  }

  SearchPage page() {
    List<Entry> entries = entries();
    Status verdict = entries.getFirst().status();
    return new SearchPage(
        table().rows(),
        Stream.of(table().legend(), List.of(notTried()), notes(), review().staleNotes())
            .flatMap(List::stream)
            .toList(),
        Stream.concat(
                entries.stream()
                    .map(it -> section(it.status() == verdict ? verdict.name() : "Open", it)),
                accepted().stream().map(it -> section("Accepted", it)))
            .toList(),
        Stream.of(coverage(), points()).filter(table -> table.size() > 1).toList());
  }

  private static SearchPage.Section section(String label, Entry entry) {
    return new SearchPage.Section(label, entry.reason(), entry.details(), entry.folder());
  }

  /** Returns everything for programs. The names are stable. */
  public Map<String, Object> asMap() {
    Entry verdict = entries().getFirst();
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
            FailureList.asMaps(progress),
            "left",
            left(),
            "left_ms",
            progress.leftMillis().stream().boxed().findFirst().orElse(null),
            "not_tried",
            untried(),
            "notes",
            notes());
    map.putAll(review().asMap());
    return map;
  }

  /** An accepted finding needs no new cluster, so its sentence counts none. */
  private static Entry entry(Cell cell) {
    return cell.isAccepted() ? Entry.of(Status.OK, cell.outcome()) : Entry.of(cell);
  }

  private Map<String, Object> asMap(Cell cell) {
    Entry entry = entry(cell);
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
    map.putAll(evidence(cell.outcome().run(), cell.finding().map(Finding::proof)));
    mark(map, triage.reason(cell));
    return map;
  }

  private Map<String, Object> asMap(Finding finding) {
    Entry entry =
        progress.isAccepted(finding) ? Entry.of(Status.OK, finding.outcome()) : Entry.of(finding);
    Map<String, Object> map =
        Json.object(
            "verdict", entry.status().name(),
            "result", finding.outcome().text(),
            "reason", entry.reason(),
            "shown_by",
                finding.also().isEmpty() ? List.of(finding.subject().place()) : finding.also());
    map.putAll(evidence(finding.outcome().run(), Optional.of(finding.proof())));
    mark(map, triage.reason(finding));
    return map;
  }

  private static void mark(Map<String, Object> map, Optional<String> reason) {
    reason.ifPresent(_ -> map.put("verdict", "ACCEPTED"));
    map.put("accepted", reason.orElse(null));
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
  public List<JunitFile.Case> cases(boolean skipsRest) {
    List<JunitFile.Case> cases = new ArrayList<>();
    for (Cell cell : cells) {
      cases.add(asCase(cell, skipsRest));
    }
    triage
        .accepted()
        .forEach(
            (key, entry) -> {
              if (!triage.isInTable(key, cells)) {
                cases.add(asAccepted(key.place(), entry, Duration.ZERO));
              }
            });
    if (skipsRest) {
      cases.add(
          new JunitFile.Case(
              "search",
              JunitFile.Outcome.SKIPPED,
              entries().getFirst().reason(),
              List.of(),
              Duration.ZERO));
      return cases;
    }
    coverage
        .map(
            it ->
                new Entry(it.isComplete() ? Status.OK : Status.UNDECIDED, it.sentence(), List.of()))
        .ifPresent(entry -> cases.add(asCase("points", entry)));
    List<Entry> others =
        Stream.concat(
                otherFindings().filter(it -> !progress.isAccepted(it)).map(Entry::of),
                doubts().stream())
            .toList();
    IntStream.range(0, others.size())
        .forEach(i -> cases.add(asCase("points:" + (i + 1), others.get(i))));
    Entry verdict = entries().getFirst();
    if (progress.obstacle().isPresent()
        || cases.stream().noneMatch(each -> each.outcome() == outcome(verdict))) {
      cases.add(asCase("search", verdict));
    }
    return cases;
  }

  private JunitFile.Case asCase(Cell cell, boolean skipsRest) {
    Entry entry = entry(cell);
    Duration time = Duration.ofMillis(cell.spentMillis());
    if (cell.isAccepted()) {
      return asAccepted(cell.name(), entry.under(triage.reason(cell).orElseThrow()), time);
    }
    boolean isSkipped = cell.is(Outcome.Kind.IDLE) || (skipsRest && cell.is(Outcome.Kind.UNTRIED));
    return new JunitFile.Case(
        cell.name(),
        isSkipped ? JunitFile.Outcome.SKIPPED : outcome(entry),
        entry.reason(),
        entry.details(),
        time);
  }

  private static JunitFile.Case asAccepted(String name, Entry entry, Duration time) {
    return new JunitFile.Case(
        name, JunitFile.Outcome.ACCEPTED, "Accepted: " + entry.reason(), entry.details(), time);
  }

  private static JunitFile.Case asCase(String name, Entry entry) {
    return new JunitFile.Case(name, outcome(entry), entry.reason(), entry.details(), Duration.ZERO);
  }

  private static JunitFile.Outcome outcome(Entry entry) {
    return JunitFile.Outcome.valueOf(entry.status().name());
  }
}
