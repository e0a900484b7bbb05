package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.Points;
import io.mq.shared.check.Sentence;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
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
   * @param seen the situations that its workload can have; releases up to 0.12.0 counted none
   * @param awaited what the first try that was cut short has waited for in vain
   */
  public record Stormed(
      long time,
      Situation situation,
      int tries,
      int reached,
      int elections,
      Optional<List<Sight.Count>> seen,
      Optional<String> awaited)
      implements Observation {

    public Stormed(long time, Situation situation, int tries, int reached, int elections) {
      this(time, situation, tries, reached, elections, Optional.empty(), Optional.empty());
    }

    /** Returns what some storms have seen together, in the order of {@link Sight}. */
    public static List<Sight.Count> sum(List<Stormed> storms) {
      Map<Sight, Sight.Count> all = new EnumMap<>(Sight.class);
      storms.stream()
          .flatMap(it -> it.seen().orElse(List.of()).stream())
          .forEach(it -> all.merge(it.sight(), it, Sight.Count::plus));
      return List.copyOf(all.values());
    }

    public String describe() {
      String why = awaited.map(it -> ", waiting for " + it).orElse("");
      return "storm %s: %d %s%s, %d election%s"
          .formatted(
              situation,
              tries,
              tries == 1 ? "try" : "tries",
              reached < tries ? " (" + (tries - reached) + " cut short" + why + ")" : "",
              elections,
              elections == 1 ? "" : "s");
    }
  }

  /**
   * A storm has held one state of its faults, in which a majority was up and connected and all
   * other nodes were down or cut off, and the system has made no progress.
   *
   * @param time when the storm gave up
   * @param since from then on, each connected node has answered each request for its status
   * @param away the other nodes
   * @param straggler present if the others committed, and this connected node applied nothing
   * @param hadLeader whether a connected node was seen to lead meanwhile
   * @param electionMillis the time of the quickest election in that storm
   * @param lostMillis the part of the wait in which mqctl itself did not get to run
   * @param isStarved whether that was so much that the wait proves nothing
   */
  public record Standstill(
      long time,
      long since,
      List<String> connected,
      List<String> away,
      Optional<String> straggler,
      boolean hadLeader,
      long electionMillis,
      long lostMillis,
      boolean isStarved)
      implements Observation {}

  /** A storm has asked for something that is neither a fault nor an operation of the history. */
  public record StormRequest(long time, Sentence sentence) implements Observation {}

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
