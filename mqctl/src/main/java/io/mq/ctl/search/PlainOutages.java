package io.mq.ctl.search;

import io.mq.ctl.search.Outcome.Kind;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * What the outages of whole services have shown, and so which tests can be believed at a point. A
 * case that fails under any outage says nothing by failing once more. One that has ridden them out
 * does. A single failure may be a bug that the outage hit by luck, so that outage is tried again.
 */
final class PlainOutages {

  private static final int MAX_RUNS = 3;

  /** The value of {@code --fragile} that believes all cases. */
  private static final String NONE = "none";

  /**
   * The runs of one cell's outage.
   *
   * @param badRuns those after which the system was broken, or that proved nothing
   * @param failedCases counts the runs of the tests in which each case has failed
   */
  public record Runs(int runs, int badRuns, Map<String, Integer> failedCases) {
    private static final Runs NONE = new Runs(0, 0, Map.of());
  }

  private final Map<String, Runs> byCell;
  private final Pace pace;

  PlainOutages(Map<String, Runs> byCell, Pace pace) {
    this.byCell = new TreeMap<>(byCell);
    this.pace = pace;
  }

  /** Returns what the cells of a table say. */
  static Map<String, Runs> of(Progress table) {
    PlainOutages all = new PlainOutages(Map.of(), table.pace().orElseThrow());
    for (Cell cell : table.cells()) {
      if (table.isProven(cell) || cell.is(Kind.DOUBT)) {
        all.byCell.put(cell.name(), new Runs(MAX_RUNS, MAX_RUNS, Map.of()));
      } else if (!cell.outcome().isFinding()) {
        all.add(cell, cell.outcome());
      }
    }
    return all.saved();
  }

  Map<String, Runs> saved() {
    return Map.copyOf(byCell);
  }

  void add(Cell cell, Outcome outcome) {
    Runs old = byCell.getOrDefault(cell.name(), Runs.NONE);
    boolean isGood = outcome.kind() == Kind.BACK || outcome.kind() == Kind.IDLE;
    Map<String, Integer> failed = new TreeMap<>(old.failedCases());
    if (isGood) {
      outcome.failedCases().forEach((name, runs) -> failed.merge(name, runs, Integer::sum));
    }
    byCell.put(cell.name(), new Runs(old.runs() + 1, old.badRuns() + (isGood ? 0 : 1), failed));
  }

  /** Returns true if the system does not stand an outage, so that aiming it shows nothing new. */
  boolean isBroken(Service service, Outage outage) {
    return runs(Cell.untried(service.name(), outage)).badRuns() > 1;
  }

  private Runs runs(Cell cell) {
    return byCell.getOrDefault(cell.name(), Runs.NONE);
  }

  /** Returns true if the outage of a cell must run, or run again, before tests can be judged. */
  boolean isUnsettled(Cell cell) {
    Runs known = runs(cell);
    return known.badRuns() < 2
        && (known.runs() == known.badRuns()
            || (known.runs() < MAX_RUNS && known.failedCases().containsValue(1)));
  }

  /** Returns the value of {@code --fragile} for these outages; empty if no case can be believed. */
  Optional<String> fragile(Collection<Cell> cells) {
    SortedSet<String> names = new TreeSet<>();
    for (Cell cell : cells) {
      runs(cell).failedCases().entrySet().stream()
          .filter(each -> each.getValue() > 1)
          .forEach(each -> names.add(each.getKey()));
    }
    // If the suite outlasts an outage, its other cases may just not have met one.
    if (names.contains("")
        || pace.usualMillis() > pace.forMillis()
        || cells.stream().anyMatch(cell -> runs(cell).badRuns() > 1)) {
      return Optional.empty();
    }
    return Optional.of(
        names.isEmpty() ? NONE : String.join("|", names.stream().map(Pattern::quote).toList()));
  }
}
