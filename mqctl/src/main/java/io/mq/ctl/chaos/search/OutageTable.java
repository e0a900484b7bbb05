package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Lasts;
import io.mq.ctl.chaos.report.SearchPage;
import io.mq.ctl.chaos.search.loop.Cell;
import io.mq.ctl.chaos.search.loop.Progress;
import io.mq.ctl.chaos.search.model.Options;
import io.mq.ctl.chaos.search.model.Outcome;
import io.mq.ctl.chaos.search.model.Service;
import io.mq.ctl.cluster.config.Durations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The table of a search, with a row for each outage and a column for each service. */
public record OutageTable(List<Cell> cells, Progress progress, Options options) {
  /** Patterns for the texts of cells, and what they mean. */
  private static final List<Map.Entry<String, String>> MARKS =
      List.of(
          Map.entry(
              "back in .*", "back in: from the end of the outage until the system worked again"),
          Map.entry(".*[0-9][)]", "(N): so many test runs or requests failed until then"),
          Map.entry(".*[A-Z]{4}", "CAPITALS: a violation"),
          Map.entry(".*[?]", "?: seen, but not confirmed"),
          Map.entry(".*accepted[)]", "(accepted): it has an entry, and does not fail the job"),
          Map.entry("as .*", "as NAME: tried on that equal replica"),
          Map.entry(Outcome.MISFIT, "does not apply: the service got no request in plain HTTP/1"),
          Map.entry(
              "no (traffic|data)|done",
              "no traffic, no data, done: the outage had nothing to act on"),
          Map.entry("no test", "no test: the service runs again, but no test reaches it"),
          Map.entry(
              "no volume", "no volume: it came back without its files, which is no violation"),
          Map.entry("unclear", "unclear: the trial proved nothing"),
          Map.entry("-", "-: left out, or it does not fit; many need a service that others call"));

  /** Returns true if the search has ended before its first cell. */
  public boolean isEmpty() {
    return cells.stream().allMatch(cell -> cell.is(Outcome.Kind.UNTRIED));
  }

  /** Returns the headings, and then the rows. */
  public List<List<SearchPage.Cell>> rows() {
    List<Service> services = cells.stream().map(Cell::service).distinct().toList();
    List<List<SearchPage.Cell>> rows = new ArrayList<>();
    rows.add(
        Stream.concat(Stream.of("outage"), services.stream().map(Service::name))
            .map(SearchPage.Cell::plain)
            .toList());
    for (Outage outage : cells.stream().map(Cell::outage).distinct().sorted().toList()) {
      rows.add(
          Stream.concat(
                  Stream.of(SearchPage.Cell.plain(outage.word())),
                  services.stream().map(service -> shown(service, outage)))
              .toList());
    }
    return rows;
  }

  private SearchPage.Cell shown(Service service, Outage outage) {
    for (Cell cell : cells) {
      if (cell.service().equals(service) && cell.outage() == outage) {
        boolean isDoubt =
            !cell.isAccepted() && (cell.is(Outcome.Kind.DOUBT) || cell.finding().isPresent());
        return new SearchPage.Cell(
            cell.twin().map(twin -> "as " + twin.name()).orElse(cell.text()),
            cell.outcome().run().folder(),
            cell.isViolation()
                ? SearchPage.Look.VIOLATION
                : isDoubt ? SearchPage.Look.UNDECIDED : look(cell));
      }
    }
    return new SearchPage.Cell("-", "", SearchPage.Look.UNTRIED);
  }

  private static SearchPage.Look look(Cell cell) {
    if (cell.isAccepted()) {
      return SearchPage.Look.PLAIN;
    }
    return cell.is(Outcome.Kind.BACK) ? SearchPage.Look.PASSED : SearchPage.Look.UNTRIED;
  }

  /** Returns short lines that explain the marks which occur, and the times. */
  public List<String> legend() {
    List<String> texts =
        rows().stream().skip(1).flatMap(List::stream).map(SearchPage.Cell::text).toList();
    List<String> lines = new ArrayList<>();
    MARKS.stream()
        .filter(mark -> texts.stream().anyMatch(text -> text.matches(mark.getKey())))
        .forEach(mark -> lines.add(mark.getValue()));
    String ofLong =
        has(it -> it.has(Lasts.OVER_A_MINUTE))
            ? ", a long one " + Durations.format(options.longMillis())
            : "";
    progress
        .pace()
        .ifPresent(
            pace ->
                lines.add(
                    "Each fault lasted " + Durations.format(pace.forMillis()) + ofLong + "."));
    if (options.backWithinMillis() > 0) {
      lines.add(
          "The limit for coming back was "
              + Durations.format(options.backWithinMillis())
              + (has(Outage::isSlowToEnd) && options.patientMillis() > options.backWithinMillis()
                  ? ", or "
                      + Durations.format(options.patientMillis())
                      + " where clients are slow to notice."
                  : "."));
    }
    return lines;
  }

  private boolean has(Predicate<Outage> test) {
    return cells.stream().map(Cell::outage).anyMatch(test);
  }
}
