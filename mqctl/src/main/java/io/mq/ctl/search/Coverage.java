package io.mq.ctl.search;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.point.Points;
import io.mq.ctl.search.Planner.Slot;
import io.mq.ctl.search.PointProgress.Result;
import io.mq.ctl.search.PointProgress.State;
import io.mq.ctl.search.SearchResult.Entry;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a search has covered at points, and what it has found there, in words and tables. */
final class Coverage {

  private static final List<String> COLUMNS =
      List.of("nodes", "point", "count", "first seen", "status", "faults");
  private static final int MAX_LISTED = 5;

  /** A point counts as tried only if a fault has struck there, and a check has followed. */
  private enum Standing {
    TRIED("tried"),
    LEFT("left"),
    UNREACHED("not reached again"),
    SKIPPED("skipped");

    final String words;

    Standing(String words) {
      this.words = words;
    }
  }

  private record Row(KnownPoint point, String nodes, Standing progress, List<Result> results) {
    List<String> cells() {
      return List.of(
          nodes,
          point.point().name(),
          Long.toString(point.count()),
          point.origin().words,
          progress.words,
          results.stream()
              .map(each -> each.fault() + " " + each.state().name().toLowerCase(Locale.ROOT))
              .distinct()
              .collect(Collectors.joining(", ")));
    }
  }

  private final PointProgress saved;
  private final List<Row> rows = new ArrayList<>();
  private final int left;

  /** The faults that were chosen, but that the system does not stand at any time. */
  private final SortedSet<String> pointless = new TreeSet<>();

  Coverage(Grid grid, PointProgress saved, Planner planner, PointQueue queue) {
    this.saved = saved;
    List<Slot> open = queue.open(false);
    left = open.size() + queue.openOutages(false).size();
    Set<String> waiting = open.stream().map(it -> it.point().key()).collect(Collectors.toSet());
    Map<String, List<Result>> results =
        saved.results().stream().collect(Collectors.groupingBy(Result::point));
    for (KnownPoint point : saved.catalog().points()) {
      List<Result> own = results.getOrDefault(point.key(), List.of());
      Standing progress = Standing.SKIPPED;
      if (own.stream().anyMatch(Result::hasStruck)) {
        progress = Standing.TRIED;
      } else if (waiting.contains(point.key())
          || own.stream().anyMatch(each -> each.state() == State.UNCLEAR)) {
        progress = Standing.LEFT;
      } else if (!own.isEmpty()) {
        progress = Standing.UNREACHED;
      }
      List<String> names = point.nodes().stream().map(node -> grid.service(node).name()).toList();
      rows.add(new Row(point, String.join(" ", names), progress, own));
      List<String> planned = planner.slots(point, false).stream().map(Slot::fault).toList();
      planner.faults(point).stream()
          .filter(fault -> !planned.contains(fault) && !planner.chosen(point, fault).isEmpty())
          .forEach(pointless::add);
    }
    rows.sort(Comparator.comparing(Row::nodes).thenComparing(row -> row.point().point().name()));
  }

  private long count(List<Row> some, Standing progress) {
    return some.stream().filter(row -> row.progress() == progress).count();
  }

  private long trials() {
    return saved.results().stream().mapToLong(Result::runs).sum();
  }

  boolean hasTried() {
    return count(rows, Standing.TRIED) > 0;
  }

  /** Returns true if each fault has been tried once at each point that came again. */
  boolean isComplete() {
    return saved.calmMillis() == 0 && left == 0;
  }

  /**
   * Returns a sentence such as {@code 21 of 23 points tried, in 43 trials; 2 did not come again.}
   */
  String sentence() {
    if (rows.isEmpty()) {
      return saved.calmMillis() > 0 ? "No point was learnt yet." : "This load reached no point.";
    }
    long unreached = count(rows, Standing.UNREACHED);
    long skipped = count(rows, Standing.SKIPPED);
    return "%d of the %d points that this load reached were tried, in %d trials%s%s."
        .formatted(
            count(rows, Standing.TRIED),
            rows.size(),
            trials(),
            unreached == 0 ? "" : "; " + unreached + " did not come again",
            skipped == 0 ? "" : "; " + skipped + " skipped");
  }

  /** Returns what is left of the first pass, for a list. */
  List<String> left() {
    if (saved.calmMillis() > 0) {
      return List.of("all points");
    }
    return left == 0 ? List.of() : List.of(left + " trials at points");
  }

  /** Returns the findings, and then the doubts. */
  List<Entry> entries() {
    List<Entry> entries = new ArrayList<>(saved.findings().stream().map(this::entry).toList());
    List<String> unclear =
        saved.results().stream()
            .filter(result -> result.state() == State.UNCLEAR && result.runs() > 1)
            .map(Result::reason)
            .toList();
    if (!unclear.isEmpty()) {
      entries.add(
          new Entry(
              Status.UNDECIDED, unclear.getFirst(), listed(unclear.subList(1, unclear.size()))));
    }
    Stream.of(
            saved.obstacle(),
            saved.catalog().isCutOff()
                ? "There are more than " + Points.MAX_OF_KIND + " points, so some were not tried."
                : "",
            pointless.isEmpty()
                ? ""
                : "Not tried at some points, because the same outage at no point did not pass: "
                    + String.join(", ", pointless)
                    + ".")
        .filter(reason -> !reason.isEmpty())
        .forEach(reason -> entries.add(new Entry(Status.UNDECIDED, reason, List.of())));
    return entries;
  }

  private static List<String> listed(List<String> lines) {
    List<String> some = new ArrayList<>(lines.subList(0, Math.min(MAX_LISTED, lines.size())));
    if (lines.size() > MAX_LISTED) {
      some.add("and " + (lines.size() - MAX_LISTED) + " more");
    }
    return some;
  }

  private Entry entry(PointFinding finding) {
    boolean isProven = finding.isProven(saved.controlledMillis());
    String rate =
        finding.tries() == 0
            ? "Not yet tried on a new cluster."
            : "%d of %d new clusters%s."
                .formatted(
                    finding.repeats(),
                    finding.tries(),
                    finding.repeats() > 0 && !isProven
                        ? ", but no run without faults has passed"
                        : "");
    List<String> details = new ArrayList<>(finding.outcome().details());
    if (finding.also().size() > 1) {
      details.addAll(listed(finding.also().stream().map(it -> "shown by: " + it).toList()));
    }
    details.add("repeat: " + finding.outcome().command());
    return new Entry(
        isProven ? Status.VIOLATION : Status.UNDECIDED,
        String.join(" ", finding.outcome().reason(), rate, finding.control()).strip(),
        details);
  }

  /** Returns the headings, and then a row for each group of nodes. Empty without points. */
  List<List<String>> summary() {
    List<List<String>> table = new ArrayList<>();
    rows.stream()
        .collect(Collectors.groupingBy(Row::nodes, TreeMap::new, Collectors.toList()))
        .forEach(
            (nodes, own) -> {
              List<String> row = new ArrayList<>(List.of(nodes, Integer.toString(own.size())));
              Stream.of(Standing.values()).forEach(it -> row.add(Long.toString(count(own, it))));
              table.add(row);
            });
    if (!table.isEmpty()) {
      Stream<String> words = Stream.of(Standing.values()).map(progress -> progress.words);
      table.addFirst(Stream.concat(Stream.of("nodes", "points"), words).toList());
    }
    return table;
  }

  /** Returns the headings, and then a row for each point. No cell has a tab or a line break. */
  List<List<String>> table() {
    return Stream.concat(Stream.of(COLUMNS), rows.stream().map(Row::cells)).toList();
  }

  /** Returns everything for programs. The names are stable. */
  Map<String, Object> asMap(Path folder) {
    return Json.object(
        "seen", (long) rows.size(),
        "tried", count(rows, Standing.TRIED),
        "not_reached_again", count(rows, Standing.UNREACHED),
        "skipped", count(rows, Standing.SKIPPED),
        "trials", trials(),
        "trials_left", (long) left,
        "kinds_of_log_lines", (long) saved.catalog().logLines().size(),
        "findings", saved.findings().stream().map(each -> asMap(each, folder)).toList());
  }

  private Map<String, Object> asMap(PointFinding finding, Path folder) {
    Entry entry = entry(finding);
    RunFolder run = new RunFolder(folder.resolve(finding.outcome().folder()));
    return Json.object(
        "verdict", entry.status().name(),
        "result", finding.outcome().text(),
        "reason", entry.reason(),
        "new_clusters", finding.tries(),
        "repeated", finding.repeats(),
        "shown_by", finding.also(),
        "log", finding.outcome().details(),
        "folder", run.path().toString(),
        "schedule", run.schedule().toString(),
        "command", finding.outcome().command());
  }
}
