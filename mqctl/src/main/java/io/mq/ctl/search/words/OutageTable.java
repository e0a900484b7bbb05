package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.finding.ResultText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The table of a search, with a row for each outage and a column for each service. */
record OutageTable(List<Cell> cells, Optional<Pace> pace, long longMillis) {

  List<Service> services() {
    return cells.stream().map(Cell::service).distinct().toList();
  }

  /** Returns the rows that apply to some service. Only a verbose table has the untried ones. */
  List<Outage> outages(boolean isVerbose) {
    return cells.stream()
        .filter(it -> !it.outcome().is(Why.NO_HTTP))
        .filter(it -> isVerbose || !it.is(Outcome.Kind.UNTRIED) || it.outcome().is(Why.STOPPED))
        .map(Cell::outage)
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns a cell; empty if the outage does not apply to the service. */
  Optional<Cell> cell(Service service, Outage outage) {
    return cells.stream()
        .filter(it -> it.service().equals(service) && it.outage() == outage)
        .findFirst();
  }

  /** Returns the table, a wide one in parts. */
  List<String> lines(boolean isVerbose) {
    List<Outage> outages = outages(isVerbose);
    List<Service> left = services();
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
    List<List<String>> rows = new ArrayList<>();
    rows.add(Stream.concat(Stream.of("outage"), services.stream().map(Service::name)).toList());
    for (Outage outage : outages) {
      Stream<String> texts = services.stream().map(service -> text(service, outage));
      rows.add(Stream.concat(Stream.of(outage.word()), texts).toList());
    }
    return ResultText.table(rows);
  }

  String text(Service service, Outage outage) {
    return cell(service, outage).map(OutageTable::words).orElse("-");
  }

  private static String words(Cell cell) {
    if (cell.twin().isPresent()) {
      return "as " + cell.twin().get().name();
    }
    // The label alone would suggest that a service is down, although all of them answer.
    boolean isUp = cell.outcome().shows(Symptom.Kind.KEEPS_FAILING::equals) && !cell.isAccepted();
    return OutcomeText.label(cell) + (isUp ? " (tests keep failing)" : "");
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
          .filter(it -> it.is(Outcome.Kind.IDLE) && outages(true).contains(it.outage()))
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
