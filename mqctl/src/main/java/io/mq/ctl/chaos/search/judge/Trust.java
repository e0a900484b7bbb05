package io.mq.ctl.chaos.search.judge;

import io.mq.ctl.chaos.evidence.SeenFailure;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.search.model.Attempt;
import io.mq.ctl.chaos.search.model.Move;
import io.mq.ctl.chaos.search.model.Pace;
import io.mq.ctl.chaos.search.model.Result;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which of the user's test cases can be believed at a point. A case that fails under a plain outage
 * says nothing by failing once more, and neither does one that fails without any fault. One that
 * has ridden the outage out must not get a wrong answer at a point of that service.
 */
public final class Trust {

  /** The name of a case that stands for the whole command. */
  private static final String WHOLE = "";

  public static final int MAX_RUNS = 3;
  private static final int MAX_FLAKY = 1_000;

  /**
   * The runs of one cell after which the system came back.
   *
   * @param failedCases the cases that have failed in each of them, with the fewest runs of the
   *     tests in which they did
   * @param wereTelling whether all those failures were {@link #isTelling}; absent up to release 0.7
   */
  public record Runs(int count, Map<String, Integer> failedCases, Optional<Boolean> wereTelling) {
    private static final Runs NONE = new Runs(0, Map.of(), Optional.of(true));
  }

  /**
   * The saved form.
   *
   * @param flaky the cases that have failed without a fault
   * @param toleratesDiskErrors whether a test has failed for a moment after an error of a disk
   */
  public record Saved(Map<String, Runs> cells, List<String> flaky, boolean toleratesDiskErrors) {}

  private final Map<String, Runs> cells;
  private final SortedSet<String> flaky;
  private boolean toleratesDiskErrors;

  Trust(Saved saved) {
    cells = new TreeMap<>(saved.cells());
    flaky = new TreeSet<>(saved.flaky());
    toleratesDiskErrors = saved.toleratesDiskErrors();
  }

  public Saved saved() {
    return new Saved(new TreeMap<>(cells), List.copyOf(flaky), toleratesDiskErrors);
  }

  private Runs runs(Attempt cell) {
    return cells.getOrDefault(cell.key(), Runs.NONE);
  }

  void rodeOut(Attempt cell, Result.Tests tests) {
    Map<String, Integer> failed = new TreeMap<>(tests.failedCases());
    if (hasComeBack(cell)) {
      // A case that has ridden the outage out once has met a bug by luck in the other trials.
      failed.keySet().retainAll(runs(cell).failedCases().keySet());
      failed.replaceAll((name, runs) -> Math.min(runs, runs(cell).failedCases().get(name)));
    }
    List<SeenFailure> unexcused =
        tests.failures().stream().filter(it -> !it.sign().isExcuse()).toList();
    boolean areTelling =
        !unexcused.isEmpty() && unexcused.stream().allMatch(it -> isTelling(cell.outage(), it));
    cells.put(
        cell.key(),
        new Runs(
            runs(cell).count() + 1, failed, runs(cell).wereTelling().map(it -> it && areTelling)));
  }

  /**
   * Returns true for a failure that a bug would cause in each run of an outage: a wrong answer
   * after lost replies, or work that a graceful restart has lost.
   */
  private static boolean isTelling(Outage outage, SeenFailure failure) {
    return (outage.has(Open.RESET) && failure.sign() == SeenFailure.Sign.ANSWERED)
        || (outage.has(Open.DRAINED) && failure.sign() == SeenFailure.Sign.WAITED);
  }

  /**
   * Returns true if cases fail in each run of a cell, but only in such ways. An experiment tells
   * whether the outage is to blame: they are believed when it takes no time, and hits one request.
   */
  public boolean isOnProbation(Attempt cell) {
    return !runs(cell).failedCases().isEmpty() && runs(cell).wereTelling().orElse(false);
  }

  void failedWithoutFault(Collection<String> cases) {
    cases.forEach(name -> flaky.add(flaky.size() < MAX_FLAKY ? name : WHOLE));
  }

  void tolerateDiskErrors() {
    toleratesDiskErrors = true;
  }

  boolean hasFlaky(Collection<String> cases) {
    return flaky.contains(WHOLE) || !Collections.disjoint(flaky, cases);
  }

  public boolean hasComeBack(Attempt cell) {
    return runs(cell).count() > 0;
  }

  /**
   * Returns true if a cell must run, or run again, before the tests can be judged by it. A case
   * that has failed once in it may have met a bug by luck, and must not be written off for that.
   */
  public boolean isUnsettled(Attempt cell) {
    Runs known = runs(cell);
    return known.count() == 0 || (known.count() < MAX_RUNS && known.failedCases().containsValue(1));
  }

  /** Returns the cases that are not believed during some moves; empty if none is. */
  public Optional<List<String>> fragile(List<Move> moves, Collection<Attempt> plain, Pace pace) {
    SortedSet<String> names = new TreeSet<>(flaky);
    plain.stream()
        .filter(cell -> !isOnProbation(cell))
        .forEach(cell -> names.addAll(runs(cell).failedCases().keySet()));
    boolean believesNone =
        names.contains(WHOLE)
            || pace.outlastsOutage()
            || !plain.stream().allMatch(this::hasComeBack)
            || (toleratesDiskErrors && hasDiskError(moves));
    return believesNone ? Optional.empty() : Optional.of(List.copyOf(names));
  }

  static boolean hasDiskError(List<Move> moves) {
    return moves.stream().anyMatch(move -> move.outage().error().isPresent());
  }
}
