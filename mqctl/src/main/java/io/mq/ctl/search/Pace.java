package io.mq.ctl.search;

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
  private static final long OVERHEAD_MILLIS = 500;

  /**
   * Lets an outage begin while a test runs, and last until another one has met it.
   *
   * @param chosenMillis how long the user wants an outage to last, or 0
   */
  static Pace of(long usualMillis, long chosenMillis) {
    long fitting = Math.ceilDiv(usualMillis * 3 / 2, 1_000) * 1_000;
    return new Pace(
        usualMillis,
        usualMillis == 0 ? LATEST_MILLIS : Math.clamp(usualMillis / 200 * 100, 200, LATEST_MILLIS),
        chosenMillis > 0 ? chosenMillis : Math.clamp(fitting, SHORTEST_MILLIS, LONGEST_MILLIS));
  }

  /**
   * Shortens the outages of quick tests, if a table would otherwise take more than its time.
   *
   * @param cellMillis the time that there is for each cell
   */
  Pace within(long cellMillis) {
    long available = (cellMillis - atMillis - 3 * usualMillis - OVERHEAD_MILLIS) / 1_000 * 1_000;
    long needed = Math.max(1_000, Math.ceilDiv(usualMillis * 3 / 2, 1_000) * 1_000);
    return usualMillis == 0
        ? this
        : new Pace(usualMillis, atMillis, Math.min(forMillis, Math.max(needed, available)));
  }

  long endMillis() {
    return atMillis + forMillis;
  }

  /** Returns the time after which a test hangs: it may wait out the outage and the comeback. */
  long hangMillis(long backWithinMillis) {
    return Math.ceilDiv(endMillis() + backWithinMillis + 3 * usualMillis, 1_000) * 1_000;
  }
}
