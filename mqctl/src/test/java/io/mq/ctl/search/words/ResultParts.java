package io.mq.ctl.search.words;

import io.mq.ctl.support.finding.Finding;
import java.util.List;

/** Shows a test the single parts of which the forms of a result are made. */
public record ResultParts(SearchResult result) {

  public List<Finding> accepted() {
    return result.accepted;
  }

  public List<String> notes() {
    return result.notes();
  }

  public String notTried() {
    return result.untried.sentence(true).orElse("");
  }

  public List<String> blindSpots() {
    return result.blindSpots;
  }

  public List<List<String>> points() {
    return result.points();
  }

  public OutageTable table() {
    return result.table;
  }
}
