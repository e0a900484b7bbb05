package io.mq.ctl.search;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.config.Durations;
import io.mq.ctl.report.JunitFile;
import io.mq.ctl.report.SearchPage;
import io.mq.ctl.search.Outcome.Kind;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The verdict and the table of a search, for people, programs and CI servers. */
public final class SearchResult {

  static final String INTERRUPTED = "The search was interrupted";

  private static final int MAX_NAMED = 6;

  /**
   * A verdict with its evidence.
   *
   * @param details lines of logs, and the command that repeats the run
   */
  public record Entry(Status status, String reason, List<String> details) {}

  private final Path folder;
  private final List<Service> services;
  private final Progress progress;
  private final Optional<Coverage> coverage;
  private final String aboutPoints;
  private final Optional<String> backWithin;
  private final Optional<String> stop;

  /**
   * Creates the result of a call.
   *
   * @param aboutPoints why there is no coverage, or empty
   * @param backWithin the limit for coming back; a template has none
   * @param stop why work is left, if any is
   */
  SearchResult(
      Path folder,
      List<Service> services,
      Progress progress,
      Optional<Coverage> coverage,
      String aboutPoints,
      Optional<String> backWithin,
      Optional<String> stop) {
    this.folder = folder;
    this.services = services;
    this.progress = progress;
    this.coverage = coverage;
    this.aboutPoints = aboutPoints;
    this.backWithin = backWithin;
    this.stop = stop;
  }

  public boolean wasInterrupted() {
    return stop.equals(Optional.of(INTERRUPTED));
  }

  public Path report() {
    return new RunFolder(folder).report();
  }

  /** Returns the verdict of the search first, and then all else that is not well. */
  public List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    progress
        .obstacle()
        .ifPresent(
            run ->
                entries.add(
                    new Entry(
                        run.kind() == Kind.WRONG ? Status.VIOLATION : Status.UNDECIDED,
                        run.reason(),
                        details(run))));
    stop.ifPresent(
        why ->
            entries.add(
                new Entry(
                    Status.UNDECIDED,
                    why
                        + "; the same command continues."
                        + (left().isEmpty() ? "" : " Left: " + some(left()) + ".")
                        + coverage.map(it -> " " + it.sentence()).orElse(""),
                    List.of())));
    cells(cell -> cell.outcome().isFinding() || cell.is(Kind.DOUBT))
        .forEach(
            cell -> entries.add(new Entry(status(cell), reason(cell), details(cell.outcome()))));
    coverage.map(Coverage::entries).ifPresent(entries::addAll);
    entries.sort(Comparator.comparing(entry -> entry.status() != Status.VIOLATION));
    return entries.isEmpty() ? List.of(ofGoodTable()) : entries;
  }

  private Entry ofGoodTable() {
    List<Cell> back = cells(cell -> cell.is(Kind.BACK)).toList();
    List<String> idle = cells(cell -> cell.is(Kind.IDLE)).map(Cell::name).toList();
    String points = coverage.map(Coverage::sentence).orElse(aboutPoints);
    if (back.isEmpty() && coverage.isPresent()) {
      return new Entry(coverage.get().hasTried() ? Status.OK : Status.UNDECIDED, points, List.of());
    }
    if (back.isEmpty()) {
      return new Entry(
          Status.UNDECIDED, "No fault had anything to act on: " + some(idle) + ".", List.of());
    }
    long slowest = back.stream().mapToLong(cell -> cell.outcome().millis()).max().orElseThrow();
    return new Entry(
        Status.OK,
        "The system came back from %s, within %d s.%s"
                .formatted(
                    back.size() == 1 ? "the fault" : "all " + back.size() + " faults",
                    Math.max(1, Math.ceilDiv(slowest, 1_000)),
                    idle.isEmpty() ? "" : " These had nothing to act on: " + some(idle) + ".")
            + (points.isEmpty() ? "" : " " + points),
        List.of());
  }

  /** Returns the cells row by row. */
  private Stream<Cell> cells(Predicate<Cell> test) {
    return services.stream()
        .flatMap(row -> progress.cells().stream().filter(cell -> cell.service().equals(row.name())))
        .filter(test);
  }

  private List<String> left() {
    return Stream.of(
            cells(cell -> cell.is(Kind.UNTRIED)).map(Cell::name),
            cells(progress::needsConfirmation).map(cell -> "confirming " + cell.name()),
            coverage.stream().flatMap(it -> it.left().stream()))
        .flatMap(names -> names)
        .toList();
  }

  private static String some(List<String> names) {
    return String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())))
        + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
  }

  private Status status(Cell cell) {
    if (progress.isProven(cell)) {
      return Status.VIOLATION;
    }
    return cell.is(Kind.BACK) ? Status.OK : Status.UNDECIDED;
  }

  private String reason(Cell cell) {
    String reason = cell.outcome().reason();
    if (!cell.outcome().isFinding()) {
      return reason;
    }
    if (cell.tries() == 0) {
      return reason + " Not yet tried on a new cluster.";
    }
    return "%s %d of %d new clusters%s."
        .formatted(
            reason,
            cell.repeats(),
            cell.tries(),
            cell.repeats() > 0 && !progress.isProven(cell)
                ? ", but no run without faults has passed"
                : "");
  }

  private List<String> details(Outcome run) {
    List<String> lines = new ArrayList<>(run.details());
    if (!run.command().isEmpty()) {
      lines.add("repeat: " + run.command());
    }
    return lines;
  }

  private String text(Cell cell) {
    return cell.outcome().text()
        + (cell.outcome().isFinding() && !progress.isProven(cell) ? "?" : "");
  }

  private List<Outage> outages() {
    return progress.cells().stream().map(Cell::outage).distinct().toList();
  }

  /** Returns true unless the search has ended before its first cell. */
  public boolean hasTable() {
    return cells(cell -> !cell.is(Kind.UNTRIED)).findAny().isPresent();
  }

  /** Returns the headings of the table. */
  public List<String> columns() {
    return Stream.concat(
            Stream.of("service"), outages().stream().map(outage -> outage.word().replace('-', ' ')))
        .toList();
  }

  /** Returns the rows of the table. */
  public List<List<SearchPage.Cell>> rows() {
    List<List<SearchPage.Cell>> rows = new ArrayList<>();
    for (String service : cells(_ -> true).map(Cell::service).distinct().toList()) {
      List<SearchPage.Cell> row = new ArrayList<>(List.of(SearchPage.Cell.plain(service)));
      for (Outage outage : outages()) {
        row.add(
            progress
                .named(Cell.untried(service, outage).name())
                .map(this::shown)
                .orElse(SearchPage.Cell.plain("-")));
      }
      rows.add(row);
    }
    return rows;
  }

  private SearchPage.Cell shown(Cell cell) {
    String run = cell.outcome().folder();
    return new SearchPage.Cell(
        text(cell), run.isEmpty() ? "" : run + "/report.html", cell.outcome().isFinding());
  }

  /** Returns the headings and rows of a table that counts the points; empty without any. */
  public List<List<String>> coverage() {
    return coverage.map(Coverage::summary).orElse(List.of());
  }

  /** Returns the headings and a row for each point; empty if none was looked for. */
  List<List<String>> points() {
    return coverage.map(Coverage::table).orElse(List.of());
  }

  /** Returns a line that explains the table. */
  public String legend() {
    boolean hasCounts =
        cells(cell -> cell.is(Kind.BACK) && cell.outcome().failures() > 0).findAny().isPresent();
    boolean hasTests = progress.pace().filter(pace -> pace.usualMillis() > 0).isPresent();
    return progress
            .pace()
            .map(pace -> "Each fault lasted " + Durations.format(pace.forMillis()))
            .orElse("No fault was tried")
        + backWithin.map(limit -> "; the limit for coming back was " + limit).orElse("")
        + "."
        + (hasCounts ? " In brackets: failed " + (hasTests ? "test runs." : "requests.") : "");
  }

  SearchPage page() {
    return new SearchPage(
        columns(),
        rows(),
        legend(),
        entries().stream()
            .map(
                each -> new SearchPage.Section(each.status() + " " + each.reason(), each.details()))
            .toList(),
        Stream.of(coverage(), points()).filter(table -> table.size() > 1).toList());
  }

  /** Returns everything for programs. The names are stable. */
  public Map<String, Object> asMap() {
    Entry verdict = entries().getFirst();
    return Json.object(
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
        cells(_ -> true).map(this::asMap).toList(),
        "points",
        coverage.map(it -> it.asMap(folder)).orElse(null),
        "left",
        left());
  }

  private Map<String, Object> asMap(Cell cell) {
    Outcome run = cell.outcome();
    Optional<RunFolder> files =
        Optional.of(run.folder())
            .filter(name -> !name.isEmpty())
            .map(folder::resolve)
            .map(RunFolder::new);
    return Json.object(
        "service", cell.service(),
        "fault", cell.outage().word(),
        "verdict", cell.is(Kind.IDLE) ? "SKIPPED" : status(cell).name(),
        "result", text(cell),
        "reason", reason(cell),
        "back_ms", cell.is(Kind.BACK) ? run.millis() : null,
        "failures", run.failures(),
        "new_clusters", cell.tries(),
        "repeated", cell.repeats(),
        "log", run.details(),
        "folder", files.map(each -> each.path().toString()).orElse(null),
        "schedule", files.map(each -> each.schedule().toString()).orElse(null),
        "command", files.map(_ -> run.command()).orElse(null));
  }

  /** Returns a test case for each cell, and one for a verdict that no cell has. */
  public List<JunitFile.Case> cases() {
    List<JunitFile.Case> cases = new ArrayList<>();
    for (Cell cell : cells(_ -> true).toList()) {
      cases.add(
          new JunitFile.Case(
              cell.name(),
              cell.is(Kind.IDLE) ? JunitFile.Outcome.SKIPPED : outcome(status(cell)),
              reason(cell),
              details(cell.outcome()),
              Duration.ofMillis(cell.spentMillis())));
    }
    coverage.ifPresent(points -> cases.addAll(cases(points)));
    Entry verdict = entries().getFirst();
    if (progress.obstacle().isPresent()
        || cases.stream().noneMatch(each -> each.outcome() == outcome(verdict.status()))) {
      cases.add(
          new JunitFile.Case(
              "search",
              outcome(verdict.status()),
              verdict.reason(),
              verdict.details(),
              Duration.ZERO));
    }
    return cases;
  }

  private static List<JunitFile.Case> cases(Coverage points) {
    List<Entry> entries = new ArrayList<>(points.entries());
    Status status = points.isComplete() ? Status.OK : Status.UNDECIDED;
    entries.addFirst(new Entry(status, points.sentence(), List.of()));
    return IntStream.range(0, entries.size())
        .mapToObj(
            i ->
                new JunitFile.Case(
                    i == 0 ? "points" : "points:" + i,
                    outcome(entries.get(i).status()),
                    entries.get(i).reason(),
                    entries.get(i).details(),
                    Duration.ZERO))
        .toList();
  }

  private static JunitFile.Outcome outcome(Status status) {
    return JunitFile.Outcome.valueOf(status.name());
  }
}
