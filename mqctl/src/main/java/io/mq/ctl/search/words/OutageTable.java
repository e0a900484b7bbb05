package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Remark;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.finding.ResultText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The table of a search, with a row for each outage and a column for each service. */
public record OutageTable(List<Cell> cells, Optional<Pace> pace, long longMillis) {

  /**
   * Returns the table, a wide one in parts. Only a verbose one has rows in which nothing was tried.
   */
  List<String> lines(boolean isVerbose) {
    List<Outage> outages =
        cells.stream()
            .filter(
                it ->
                    isVerbose
                        || !it.is(Outcome.Kind.UNTRIED)
                        || it.outcome().is(Remark.Why.STOPPED))
            .map(Cell::outage)
            .distinct()
            .toList();
    List<Service> left = cells.stream().map(Cell::service).distinct().toList();
    List<String> lines = new ArrayList<>();
    while (!left.isEmpty() && !outages.isEmpty()) {
      int count = left.size();
      while (count > 1
          && ResultText.rows(part(left.subList(0, count), outages)) > outages.size() + 1) {
        count--;
      }
      lines.addAll(part(left.subList(0, count), outages));
      left = left.subList(count, left.size());
    }
    return lines;
  }

  private List<String> part(List<Service> services, List<Outage> outages) {
    return ResultText.table(
        rows(services, outages).stream()
            .map(row -> row.stream().map(SearchPage.Cell::text).toList())
            .toList());
  }

  /** Returns the headings, and then the rows. */
  public List<List<SearchPage.Cell>> rows() {
    return rows(
        cells.stream().map(Cell::service).distinct().toList(),
        cells.stream().map(Cell::outage).toList());
  }

  private List<List<SearchPage.Cell>> rows(List<Service> services, List<Outage> outages) {
    List<List<SearchPage.Cell>> rows = new ArrayList<>();
    rows.add(
        Stream.concat(Stream.of("outage"), services.stream().map(Service::name))
            .map(SearchPage.Cell::plain)
            .toList());
    for (Outage outage : outages.stream().distinct().sorted().toList()) {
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
            cell.twin().map(twin -> "as " + twin.name()).orElse(text(cell)),
            cell.outcome().run().folder(),
            cell.isViolation()
                ? SearchPage.Look.VIOLATION
                : isDoubt ? SearchPage.Look.UNDECIDED : look(cell));
      }
    }
    return new SearchPage.Cell("-", "", SearchPage.Look.UNTRIED);
  }

  /** The label alone would suggest that a service is down, although all of them answer. */
  private static String text(Cell cell) {
    return OutcomeText.label(cell)
        + (cell.outcome().shows(Symptom.Kind.KEEPS_FAILING::equals) && !cell.isAccepted()
            ? " (tests keep failing)"
            : "");
  }

  private static SearchPage.Look look(Cell cell) {
    if (cell.isAccepted()) {
      return SearchPage.Look.PLAIN;
    }
    return cell.is(Outcome.Kind.BACK) ? SearchPage.Look.PASSED : SearchPage.Look.UNTRIED;
  }

  /**
   * Returns what the brackets mean; if verbose, also why outages tested nothing, and their time.
   */
  List<String> legend(boolean isVerbose) {
    List<String> lines = new ArrayList<>();
    if (cells.stream().anyMatch(it -> it.is(Outcome.Kind.BACK) && it.outcome().failures() > 0)) {
      lines.add("In brackets: the test runs or requests that failed meanwhile.");
    }
    if (isVerbose) {
      cells.stream()
          .filter(it -> it.is(Outcome.Kind.IDLE))
          .map(it -> OutcomeText.label(it) + ": " + OutcomeText.reason(it.outcome()))
          .distinct()
          .forEach(lines::add);
      String ofLong = ", and a long one " + Durations.format(longMillis) + ".";
      pace.ifPresent(
          it -> lines.add("A usual outage lasts " + Durations.format(it.forMillis()) + ofLong));
    }
    return lines;
  }
}
