package io.mq.ctl.search.words;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import java.util.List;
import java.util.stream.Stream;

/**
 * The outages of whole services that a search has tried. One that stands for equal replicas counts
 * once.
 *
 * @param back those after which the system came back
 * @param tried how many have met the system, whatever followed
 * @param hasEveryday whether each service has survived each of the everyday outages
 */
record Outages(List<Cell> back, long tried, long accepted, boolean hasEveryday) {
  static Outages of(List<Cell> cells, Layout layout) {
    List<Cell> own = cells.stream().filter(it -> it.twin().isEmpty()).toList();
    long everyday = Stream.of(Outage.values()).filter(Outage::isEveryday).count();
    return new Outages(
        own.stream().filter(it -> it.is(Outcome.Kind.BACK)).toList(),
        own.stream().filter(Cell::hasMetFault).count(),
        own.stream().filter(Cell::isAccepted).count(),
        cells.stream().filter(it -> it.outage().isEveryday() && it.is(Outcome.Kind.BACK)).count()
            == everyday * layout.targetCount());
  }

  /** Returns a text such as {@code within 5 s.} */
  String within() {
    long slowest = back.stream().mapToLong(it -> it.outcome().backMillis()).max().orElseThrow();
    return "within " + Math.max(1, Math.ceilDiv(slowest, 1_000)) + " s.";
  }

  /** Returns a sentence and a blank, or nothing if the system has survived no outage yet. */
  String soFar() {
    if (back.isEmpty()) {
      return "";
    }
    return "So far the system came back from %s%s, %s "
        .formatted(
            back.size() == tried
                ? Words.count(tried, "outage")
                : back.size() + " of " + tried + " outages",
            hasEveryday ? ", among them a kill, restart, pause and cut-off of each service" : "",
            within());
  }
}
