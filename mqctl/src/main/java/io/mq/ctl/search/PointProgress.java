package io.mq.ctl.search;

import java.util.List;
import java.util.Map;

/**
 * All that a search knows about points, as it is saved.
 *
 * @param calmMillis the length of the next run without faults; 0 once no new points have come
 * @param plain the outages of whole services, by the names of their cells
 * @param outages the attempts without a point, whether done or not
 * @param halves the parts of rounds that have failed, to be run again
 * @param controlledMillis for how long a new cluster has passed without faults
 * @param toleratesDiskErrors whether tests have failed for a moment after an error of a disk
 * @param obstacle why no more points can be tried, or empty
 * @param isFinished whether nothing is left, not even in the second pass
 */
public record PointProgress(
    long calmMillis,
    PointCatalog.Saved catalog,
    Map<String, PlainOutages.Runs> plain,
    List<Attempt> outages,
    List<Result> results,
    List<List<Attempt>> halves,
    List<PointFinding> findings,
    Map<String, Long> spentMillis,
    long controlledMillis,
    boolean toleratesDiskErrors,
    String obstacle,
    boolean isFinished) {

  /** What has become of an attempt. */
  public enum State {
    /** The fault struck, and the checks after it passed. */
    PASSED,
    FAILED,
    /** The point did not come. */
    MISSED,
    UNCLEAR
  }

  /** The latest result of an attempt, with a sentence if it is unclear. */
  public record Result(
      String attempt, String point, String fault, State state, int runs, String reason) {

    boolean hasStruck() {
      return state == State.PASSED || state == State.FAILED;
    }
  }

  static PointProgress start(Progress table) {
    long usualMillis = table.pace().orElseThrow().usualMillis();
    return new PointProgress(
        usualMillis > 0 ? Math.max(3_000, 2 * usualMillis) : 8_000,
        PointCatalog.Saved.EMPTY,
        PlainOutages.of(table),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Map.of(),
        0,
        false,
        "",
        false);
  }
}
