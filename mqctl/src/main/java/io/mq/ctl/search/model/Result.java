package io.mq.ctl.search.model;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.events.Cued.FaultMissed;
import io.mq.ctl.chaos.events.Cued.PointReached;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.judge.Symptom;
import java.util.List;
import java.util.Map;

/**
 * What came of a job.
 *
 * @param isWell whether the system worked at the end, so that it can serve another run
 * @param isStarved whether mqctl itself got so little of the processors that no limit means much
 * @param tookMillis the time of the run, without the start of its cluster
 */
public record Result(
    Outcome outcome,
    boolean isWell,
    boolean isStarved,
    long tookMillis,
    Faults faults,
    Tests tests,
    Sights sights,
    Observed observed) {

  /**
   * What became of the moves. The index of each record is that of its move.
   *
   * @param haveActed whether any of them has touched a node or its traffic
   * @param timesOfLast how often the last move that began has struck; a failure ends a series early
   */
  public record Faults(
      List<FaultBegun> begun, List<FaultMissed> missed, boolean haveActed, int timesOfLast) {}

  /**
   * What the user's tests did.
   *
   * @param usualMillis the median time of those that passed; 0 for a built-in workload
   * @param longestMillis the time of the longest run since the faults began
   * @param runs how often they ran, apart from the runs before the faults
   * @param failedCases counts the runs in which each case failed although it may have got an
   *     answer; the empty name stands for the whole command
   * @param failures all ways in which a case has failed
   * @param keepFailing whether a test that had to pass failed again when it was run once more
   * @param shareReports whether they leave reports in their working directory
   */
  public record Tests(
      long usualMillis,
      long longestMillis,
      int runs,
      Map<String, Integer> failedCases,
      List<SeenFailure> failures,
      boolean keepFailing,
      boolean shareReports,
      Course.FailedRuns failedRuns,
      Course.Asked asked) {}

  /**
   * What was seen of the nodes.
   *
   * @param isCutOff whether they reached more points than can be counted
   * @param starts those of the nodes under supervisors
   * @param readyNanos when a fault could first have struck: the clients had begun, or the tests had
   *     passed
   * @param loadEndNanos when the final reads of a built-in workload began, or else the run ended
   * @param hasOneLeader whether one of them led at the end, and the others did not
   * @param ended those that are jobs, and have done their work
   * @param empty those that have written nothing to their volumes; known only without faults
   */
  public record Sights(
      List<PointReached> points,
      boolean isCutOff,
      List<Start> starts,
      long readyNanos,
      long loadEndNanos,
      boolean hasOneLeader,
      List<String> ended,
      List<String> empty,
      Topology topology) {}

  /** The time from the end of a node's program until it served again. */
  public record Start(String node, long fromNanos, long toNanos) {

    public boolean includes(PointReached point) {
      return point.node().equals(node) && point.time() >= fromNanos && point.time() < toNanos;
    }
  }

  /** Returns the result of a run that has left no evidence. */
  public static Result unclear(String reason) {
    return new Result(
        Outcome.unclear(reason),
        false,
        false,
        0,
        new Faults(List.of(), List.of(), false, 0),
        new Tests(
            0, 0, 0, Map.of(), List.of(), false, false, Course.FailedRuns.NONE, Course.Asked.NONE),
        new Sights(
            List.of(), false, List.of(), 0, 0, false, List.of(), List.of(), Topology.UNKNOWN),
        Observed.NOTHING);
  }

  /** Returns true if the run has a symptom that its moves may have caused. */
  public boolean accuses() {
    return outcome.shows(kind ->
        kind.isWrongResult() || (faults.haveActed() && !(isStarved && kind.dependsOnTime())));
  }

  /** Returns true if a test failed once and then passed, as a flaky one would. */
  public boolean mayBeChance() {
    return outcome.shows(Symptom.Kind.TEST_FAILS::equals) && !tests.keepFailing();
  }

  public Result with(Outcome other) {
    return new Result(other, isWell, isStarved, tookMillis, faults, tests, sights, observed);
  }
}
