package io.mq.ctl.search.judge;

import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Result;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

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
   */
  public record Runs(int count, Map<String, Integer> failedCases) {
    private static final Runs NONE = new Runs(0, Map.of());
  }

  /**
   * What it knows between two calls.
   *
   * @param flaky the cases that have failed without a fault
   * @param toleratesDiskErrors whether a test has failed for a moment after an error of a disk
   */
  public record Conclusions(
      Map<AttemptId, Runs> cells, List<String> flaky, boolean toleratesDiskErrors) {}

  private final Map<AttemptId, Runs> cells;
  private final SortedSet<String> flaky;
  private boolean toleratesDiskErrors;

  Trust(Conclusions earlier) {
    cells = new TreeMap<>(earlier.cells());
    flaky = new TreeSet<>(earlier.flaky());
    toleratesDiskErrors = earlier.toleratesDiskErrors();
  }

  public Conclusions conclusions() {
    return new Conclusions(new TreeMap<>(cells), List.copyOf(flaky), toleratesDiskErrors);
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
    cells.put(cell.key(), new Runs(runs(cell).count() + 1, failed));
  }

  /** Takes an attempt at which a trusted case has failed in a way that proves nothing. */
  void distrust(Attempt attempt) {
    cells.put(attempt.key(), new Runs(1, Map.of(WHOLE, 1)));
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

  /** Returns the cases that are not believed during some attempts; empty if none is. */
  public Optional<List<String>> fragile(
      List<Attempt> attempts, Collection<Attempt> plain, Pace pace) {
    SortedSet<String> names = new TreeSet<>(flaky);
    Stream.concat(plain.stream(), attempts.stream())
        .forEach(cell -> names.addAll(runs(cell).failedCases().keySet()));
    boolean believesNone =
        names.contains(WHOLE)
            || pace.outlastsOutage()
            || !plain.stream().allMatch(this::hasComeBack)
            || (toleratesDiskErrors && hasDiskError(Attempt.moves(attempts)));
    return believesNone ? Optional.empty() : Optional.of(List.copyOf(names));
  }

  static boolean hasDiskError(List<Move> moves) {
    return moves.stream().anyMatch(move -> move.outage().error().isPresent());
  }
}
