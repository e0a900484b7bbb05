package io.mq.ctl.search.model;

import java.util.List;

/**
 * The times of all trials of a search.
 *
 * @param usualMillis how long the tests take without faults; 0 for a built-in workload
 * @param atMillis when an outage begins
 * @param forMillis how long it lasts
 */
public record Pace(long usualMillis, long atMillis, long forMillis) {

  private static final long SHORTEST_MILLIS = 3_000;
  private static final long LONGEST_MILLIS = 15_000;
  private static final long LATEST_MILLIS = 1_000;
  private static final long SLOW_SUITE_MILLIS = 2_000;

  /** Built-in clients work for so long before the first fault. */
  public static final long SETTLE_MILLIS = 500;

  /**
   * Lets an outage begin while a test runs, and last until another one has met it.
   *
   * @param chosenMillis how long the user wants an outage to last, or 0
   */
  public static Pace of(long usualMillis, long chosenMillis) {
    long fitting = Math.ceilDiv(usualMillis * 3 / 2, 1_000) * 1_000;
    return new Pace(
        usualMillis,
        usualMillis == 0 ? LATEST_MILLIS : Math.clamp(usualMillis / 200 * 100, 200, LATEST_MILLIS),
        chosenMillis > 0 ? chosenMillis : Math.clamp(fitting, SHORTEST_MILLIS, LONGEST_MILLIS));
  }

  /**
   * Returns true if a pass of the tests is too costly to have one both after a trial and before the
   * next.
   */
  public boolean isSlowSuite() {
    return usualMillis >= SLOW_SUITE_MILLIS;
  }

  /** Returns true if a case that has passed in a plain outage may just not have met it. */
  public boolean outlastsOutage() {
    return usualMillis > forMillis;
  }

  /** Tests show by passing that the system serves. Built-in clients need a moment to add data. */
  public long settleMillis() {
    return usualMillis > 0 ? 0 : SETTLE_MILLIS;
  }

  /** Returns the time after which a test hangs: it may wait out the outage and the comeback. */
  public long hangMillis(List<Move> moves, long backWithinMillis) {
    long longest =
        moves.stream()
            .mapToLong(it -> it.outage().beginMillis() + it.forMillis())
            .reduce(forMillis, Math::max);
    return Math.ceilDiv(atMillis + longest + backWithinMillis + 3 * usualMillis, 1_000) * 1_000;
  }
}
