package io.mq.ctl.search.words;

import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.finding.Finding;
import java.util.List;
import java.util.stream.Stream;

/** Shows a test the single parts of which the forms of a result are made. */
public record ResultParts(SearchResult result) {

  public List<Finding> accepted() {
    return result.accepted;
  }

  public List<String> notes() {
    return result.notes();
  }

  public String notTried() {
    return String.join("\n", result.untried.lines());
  }

  public List<String> blindSpots() {
    return result.blindSpots;
  }

  public List<List<String>> points() {
    return result.points();
  }

  /** Returns the name of a service, and its cells. */
  public List<String> column(int index) {
    OutageTable table = result.table;
    Service service = table.services().get(index);
    Stream<String> cells = table.outages(true).stream().map(it -> table.text(service, it));
    return Stream.concat(Stream.of(service.name()), cells).toList();
  }
}
