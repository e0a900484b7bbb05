package io.mq.ctl.search;

import io.mq.ctl.search.Outcome.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * All that a search knows, and from that, what it does next.
 *
 * @param confirmations on how many new clusters each finding is tried
 * @param pace empty until the tests have passed without faults
 * @param controls the runs without faults that have passed
 * @param obstacle the run without faults that has failed, and so has ended the search
 */
public record Progress(
    int confirmations,
    Optional<Pace> pace,
    List<Cell> cells,
    List<Control> controls,
    Optional<Outcome> obstacle) {

  /** A run without faults on a new cluster, with or without a supervisor. */
  public record Control(boolean isSupervised, long millis) {}

  /** A piece of work. */
  sealed interface Step {

    /** Runs the tests without faults, to see that they pass repeatedly, and how long they take. */
    record Learn() implements Step {}

    record Try(Cell cell) implements Step {}

    record Confirm(Cell cell) implements Step {}

    /** Checks that a finding does not also come without its fault. */
    record Compare(Cell cell, Control control) implements Step {}
  }

  static Progress start(int confirmations, List<Cell> cells) {
    return new Progress(confirmations, Optional.empty(), cells, List.of(), Optional.empty());
  }

  /**
   * Returns the next step. A search that runs out of time should have a verdict and as much of the
   * table as possible. So one finding is confirmed at once, and the others when the table is full.
   */
  Optional<Step> next() {
    if (obstacle.isPresent()) {
      return Optional.empty();
    }
    if (pace.isEmpty()) {
      return Optional.of(new Step.Learn());
    }
    boolean hasVerdict = cells.stream().anyMatch(this::isProven);
    return first(cell -> cell.is(Kind.BROKEN) && cell.repeats() > 0 && !isProven(cell))
        .<Step>map(cell -> new Step.Compare(cell, controlOf(cell)))
        .or(
            () ->
                unconfirmed()
                    .filter(cell -> cell.tries() == 0 && !hasVerdict)
                    .map(Step.Confirm::new))
        .or(() -> first(cell -> cell.is(Kind.UNTRIED)).map(Step.Try::new))
        .or(() -> unconfirmed().map(Step.Confirm::new));
  }

  private Optional<Cell> first(Predicate<Cell> test) {
    return cells.stream().filter(test).findFirst();
  }

  private Optional<Cell> unconfirmed() {
    return cells.stream().filter(this::needsConfirmation).min(Comparator.comparingInt(Cell::tries));
  }

  boolean needsConfirmation(Cell cell) {
    return cell.outcome().isFinding()
        && (cell.tries() < confirmations || (cell.repeats() > 0 && !isProven(cell)));
  }

  /** Returns true if a cell is a violation. */
  boolean isProven(Cell cell) {
    if (!cell.is(Kind.BROKEN) || cell.repeats() == 0) {
      return cell.is(Kind.WRONG);
    }
    Control needed = controlOf(cell);
    return controls.stream()
        .anyMatch(
            done ->
                done.isSupervised() == needed.isSupervised() && done.millis() >= needed.millis());
  }

  /** Outlasts the time at which the finding showed, generously, so that it serves others, too. */
  private Control controlOf(Cell cell) {
    long step = 2 * pace.orElseThrow().endMillis();
    return new Control(
        cell.outage() == Outage.POWER_LOSS, (cell.outcome().millis() / step + 1) * step);
  }

  /** Returns what is known now about a cell. */
  Cell current(Cell cell) {
    return named(cell.name()).orElseThrow();
  }

  Optional<Cell> named(String name) {
    return first(each -> each.name().equals(name));
  }

  Progress with(Pace learnt) {
    return new Progress(confirmations, Optional.of(learnt), cells, controls, obstacle);
  }

  Progress with(Cell cell) {
    List<Cell> all =
        cells.stream().map(each -> each.name().equals(cell.name()) ? cell : each).toList();
    return new Progress(confirmations, pace, all, controls, obstacle);
  }

  Progress with(Control passed) {
    List<Control> all = new ArrayList<>(controls);
    all.add(passed);
    return new Progress(confirmations, pace, cells, all, obstacle);
  }

  Progress endedBy(Outcome failure) {
    return new Progress(confirmations, pace, cells, controls, Optional.of(failure));
  }
}
