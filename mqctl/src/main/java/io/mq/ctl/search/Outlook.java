package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.support.Excerpt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Sentences about a search that is under way: what the system has survived, and what remains. */
record Outlook(Progress progress) {

  private static final long MINUTE_MILLIS = 60_000;

  /** Returns what the everyday outages have shown, once each of them has been tried. */
  Optional<String> everyday() {
    List<Cell> cells = progress.cells().stream().filter(it -> it.outage().isEveryday()).toList();
    List<Cell> back = cameBack(cells);
    if (cells.isEmpty() || cells.stream().anyMatch(it -> it.is(Outcome.Kind.UNTRIED))) {
      return Optional.empty();
    }
    List<String> others =
        cells.stream()
            .filter(it -> it.twin().isEmpty() && !back.contains(it))
            .map(it -> it.name() + " (" + it.text() + ")")
            .toList();
    String outages = listed(cells.stream().map(Cell::outage).sorted().map(Outage::word));
    String services = listed(cells.stream().map(it -> it.service().group()));
    String answer =
        others.isEmpty()
            ? "the system came back from each, " + within(back)
            : SearchResult.some(others)
                + (back.isEmpty()
                    ? "."
                    : "; the system came back from the others, " + within(back));
    return Optional.of("The everyday outages (" + outages + " of " + services + "): " + answer);
  }

  private static List<Cell> cameBack(List<Cell> cells) {
    return cells.stream().filter(it -> it.is(Outcome.Kind.BACK) && it.twin().isEmpty()).toList();
  }

  private static String listed(Stream<String> names) {
    return SearchResult.some(names.distinct().toList());
  }

  /** Returns a text such as {@code within 5 s.}, and what the slowest of some cells waited for. */
  static String within(List<Cell> back) {
    Cell slowest = Collections.max(back, Comparator.comparingLong(it -> it.outcome().backMillis()));
    String wait = slowest.outcome().notes().slowWait();
    return "within "
        + Math.max(1, Math.ceilDiv(slowest.outcome().backMillis(), 1_000))
        + " s."
        + (wait.isEmpty() ? "" : " The slowest was " + slowest.name() + "." + wait);
  }

  /** Returns a sentence and a blank, or nothing if the system has survived no outage yet. */
  String survived() {
    List<Cell> cells = progress.cells();
    List<Cell> back = cameBack(cells);
    if (back.isEmpty()) {
      return "";
    }
    long tried = cells.stream().filter(it -> it.twin().isEmpty() && it.hasMetFault()).count();
    long everydayOutages = Stream.of(Outage.values()).filter(Outage::isEveryday).count();
    boolean hasEveryday =
        cells.stream().filter(it -> it.outage().isEveryday() && it.is(Outcome.Kind.BACK)).count()
            == everydayOutages * progress.layout().targetCount();
    return "So far the system came back from %s%s, %s "
        .formatted(
            back.size() == tried
                ? count(tried, "outage")
                : back.size() + " of " + tried + " outages",
            hasEveryday ? ", among them a kill, restart, pause and cut-off of each service" : "",
            within(back));
  }

  /** Returns a sentence with the numbers of the trials that are left, and their time. */
  Optional<String> remaining() {
    List<Attempt> open = progress.pace().isEmpty() ? List.of() : progress.open();
    long cells = open.stream().filter(Attempt::isCell).count();
    List<String> parts = new ArrayList<>();
    long storms = open.stream().filter(Attempt::isStorm).count();
    if (storms > 0) {
      parts.add(count(storms, "storm trial"));
    }
    if (cells > 0) {
      parts.add(count(cells, "outage"));
    }
    if (open.size() > cells + storms) {
      parts.add(count(open.size() - cells - storms, "trial") + " at points");
    }
    return Optional.of("Left: " + Excerpt.and(parts) + time().map(it -> ", " + it).orElse("") + ".")
        .filter(_ -> !parts.isEmpty());
  }

  /** Returns a text such as {@code about 5 minutes}. */
  Optional<String> time() {
    return progress.leftMillis().stream()
        .mapToObj(millis -> Math.max(1, (millis + MINUTE_MILLIS / 2) / MINUTE_MILLIS))
        .map(minutes -> minutes == 1 ? "about a minute" : "about " + minutes + " minutes")
        .findFirst();
  }

  static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
