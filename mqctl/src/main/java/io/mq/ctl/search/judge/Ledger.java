package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.PointId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What has become of each attempt that has run. It has at most one entry for each. */
public final class Ledger {

  /** An attempt that misses its point or proves nothing gets one more run. */
  static final int MAX_RUNS = 2;

  /** The result of the latest run of an attempt. */
  public enum State {
    /** Its faults struck, and the checks after them passed. */
    PASSED,
    /** It has shown a finding that was already known. */
    FAILED,
    /** Its point did not come. */
    MISSED,
    UNCLEAR,
    /** It proves nothing, and the machine was too busy. */
    STARVED;

    public boolean hasStruck() {
      return this == PASSED || this == FAILED;
    }
  }

  /**
   * The runs of one attempt.
   *
   * @param isFinal whether it needs no further run
   * @param outcome kept for a cell, a storm, a doubt and a failure
   * @param spentMillis its part in the time of its runs
   */
  public record Tally(
      AttemptId attempt,
      Outage outage,
      State state,
      int runs,
      boolean isFinal,
      Optional<Outcome> outcome,
      long spentMillis) {

    /** Returns true if it is the outage of a whole service, as the table has them. */
    public boolean isCell() {
      return attempt.place() instanceof Place.Cell;
    }

    public Optional<PointId> point() {
      return attempt.point();
    }

    public Tally failed() {
      return new Tally(attempt, outage, State.FAILED, runs, true, outcome, spentMillis);
    }

    /** Returns true if it was given up without a result, or has failed on a busy machine. */
    public boolean isDoubt() {
      return isFinal
          ? state == State.UNCLEAR
              || state == State.STARVED
              || outcome.filter(it -> it.kind() == Outcome.Kind.BLOCKED).isPresent()
          : state == State.STARVED && outcome.flatMap(Outcome::symptom).isPresent();
    }
  }

  private final Map<AttemptId, Tally> tallies = new LinkedHashMap<>();
  private final Map<PointId, Integer> missesByPoint = new HashMap<>();
  private final Map<PointId, Integer> strikesByPoint = new HashMap<>();

  Ledger(List<Tally> earlier, Map<PointId, Integer> misses) {
    for (Tally tally : earlier) {
      put(tally, Math.max(1, tally.runs()));
    }
    misses.forEach((point, count) -> missesByPoint.merge(point, count, Math::max));
  }

  /**
   * Returns how often each point has not come. A tally has only the latest result, and so fewer.
   */
  public Map<PointId, Integer> allMisses() {
    return new TreeMap<>(missesByPoint);
  }

  public List<Tally> all() {
    return List.copyOf(tallies.values());
  }

  public Optional<Tally> tally(AttemptId key) {
    return Optional.ofNullable(tallies.get(key));
  }

  /**
   * Counts a run. A later doubt does not undo a pass.
   *
   * @param wasFair false if other attempts or a shortened limit may have spoilt it
   */
  void record(Attempt attempt, State state, Outcome outcome, boolean wasFair, long millis) {
    Optional<Tally> old = tally(attempt.key());
    Optional<Tally> kept = old.filter(it -> it.state().hasStruck() && state != State.FAILED);
    int runs = old.map(Tally::runs).orElse(0) + 1;
    boolean isDoubt = state == State.UNCLEAR || state == State.STARVED;
    put(
        new Tally(
            attempt.key(),
            old.map(Tally::outage).orElse(attempt.outage()),
            kept.map(Tally::state).orElse(state),
            runs,
            kept.isPresent()
                || state.hasStruck()
                || (state == State.MISSED && attempt.isCounted())
                || (runs >= MAX_RUNS && (wasFair || !isDoubt)),
            kept.map(Tally::outcome)
                .orElse(
                    Optional.of(outcome)
                        .filter(_ ->
                            attempt.isCell()
                                || attempt.isStorm()
                                || isDoubt
                                || outcome.kind() == Outcome.Kind.BLOCKED
                                || state == State.FAILED)),
            old.map(Tally::spentMillis).orElse(0L) + millis),
        1);
  }

  /** Counts a miss for an attempt whose point did not come while another attempt waited. */
  void missedBeside(Attempt attempt) {
    tallies.putIfAbsent(
        attempt.key(),
        new Tally(attempt.key(), attempt.outage(), State.MISSED, 0, false, Optional.empty(), 0));
    missesByPoint.merge(attempt.point().orElseThrow(), 1, Integer::sum);
  }

  private void put(Tally tally, int newRuns) {
    tallies.put(tally.attempt(), tally);
    if (tally.state() == State.MISSED) {
      tally.point().ifPresent(point -> missesByPoint.merge(point, newRuns, Integer::sum));
    } else if (tally.state().hasStruck()) {
      tally.point().ifPresent(point -> strikesByPoint.merge(point, 1, Integer::sum));
    }
  }

  /** Opens some attempts that have failed again. */
  void forgetFailures(Predicate<Tally> test) {
    tallies.values().removeIf(it -> it.state() == State.FAILED && test.test(it));
  }

  void forgetMisses(PointId point) {
    missesByPoint.remove(point);
    tallies
        .values()
        .removeIf(it -> it.point().equals(Optional.of(point)) && it.state() == State.MISSED);
  }

  /** Returns true if an attempt needs no further run, or has lost its reason. */
  boolean isClosed(Attempt attempt) {
    Optional<Tally> first = attempt.key().follows().flatMap(this::tally);
    return tally(attempt.key()).filter(Tally::isFinal).isPresent()
        || first.filter(it -> it.isFinal() && it.state() != State.PASSED).isPresent();
  }

  int misses(PointId point) {
    return missesByPoint.getOrDefault(point, 0);
  }

  int strikes(PointId point) {
    return strikesByPoint.getOrDefault(point, 0);
  }

  /** Returns the keys of the points at which a fault has struck. */
  public Set<PointId> struckPoints() {
    return Collections.unmodifiableSet(strikesByPoint.keySet());
  }

  public boolean is(AttemptId key, State state) {
    return tallies.containsKey(key) && tallies.get(key).state() == state;
  }

  public int runs(AttemptId key) {
    return tallies.containsKey(key) ? tallies.get(key).runs() : 0;
  }
}
