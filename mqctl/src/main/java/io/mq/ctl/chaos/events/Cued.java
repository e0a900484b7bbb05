package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.Points;
import java.util.List;
import java.util.Optional;

/** What became of the faults that wait for other faults or for points, and the points of a run. */
public final class Cued {

  private Cued() {}

  /**
   * Such a fault has begun.
   *
   * @param time the same as in the history
   * @param injected the time from which it was in effect; a graceful stop takes a while
   * @param index its position in the schedule, from 0
   * @param point the name of the point at which it struck, or empty
   * @param near if it had none, the last points of its nodes, provided that points were counted
   */
  public record FaultBegun(
      long time,
      long injected,
      int index,
      String name,
      List<String> nodes,
      String point,
      Optional<List<String>> near)
      implements Observation {}

  /**
   * Such a fault did not happen as planned.
   *
   * @param wasArmed whether it has waited for its point in vain
   */
  public record FaultMissed(long time, int index, boolean wasArmed, String reason)
      implements Observation {}

  /** How often a node has reached a point, between two times; see {@link Points.Count}. */
  public record PointReached(
      long time,
      String node,
      Point point,
      long count,
      long lastTime,
      long gapMillis,
      boolean isStarting)
      implements Observation {}

  /**
   * What a storm has brought about.
   *
   * @param reached in how many of its tries each step of the situation was observed
   * @param elections how often it saw a new leader or a new term of one
   */
  public record Stormed(long time, Situation situation, int tries, int reached, int elections)
      implements Observation {
    public String describe() {
      return "storm %s: %d %s%s, %d election%s"
          .formatted(
              situation,
              tries,
              tries == 1 ? "try" : "tries",
              reached < tries ? " (" + (tries - reached) + " cut short)" : "",
              elections,
              elections == 1 ? "" : "s");
    }
  }

  /**
   * A step of the random storm. Its fault is also in the history, like any other.
   *
   * @param round the number of its try, from 1
   * @param text such as {@code partition of n2 (the leader), after reads alone}
   */
  public record StormStep(long time, int round, String text) implements Observation {

    public String describe() {
      return "storm random, try " + round + ": " + text;
    }
  }

  /** The nodes have reached more points than can be counted. */
  public record PointsCutOff(long time) implements Observation {}
}
