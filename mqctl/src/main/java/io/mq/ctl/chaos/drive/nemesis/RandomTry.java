package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.LinkFaults;
import io.mq.ctl.chaos.faults.PartitionFaults;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The steps of one try of the random storm. They are all drawn before it begins, so that they do
 * not depend on the timing of a run.
 *
 * @param mayDelay whether slow links may help to bring about a moment
 * @param hasSlowLinks whether all links are slow throughout, which widens races
 * @param isQuiet whether the usual clients rest, so that only the steps change the logs
 */
record RandomTry(boolean mayDelay, boolean hasSlowLinks, boolean isQuiet, List<Step> steps) {

  /** What the storm brings about before a fault. Those that the scripts cover least come first. */
  enum Moment {
    /** The clients have sent no write for half a second, and the leader has answered a read. */
    READS,
    /**
     * A node has missed two seconds of writes and has returned. Either it is still catching up over
     * the leader's slowed links, or it has just reported the leader's {@code applied}.
     */
    CATCH_UP,
    /**
     * The leader is cut off, and another node is a candidate or has a later term. On slow links,
     * the votes arrive late, so several nodes may be candidates at once.
     */
    ELECTION,
    /**
     * A node has replaced or removed a file in its data folder, as after a snapshot. The clients
     * write for up to three seconds to cause that.
     */
    NEW_FILE,
    /** The leader is cut off, and another node reports that it leads. */
    NEW_LEADER,
    /** The leader has acknowledged a write, and more writes are under way. */
    WRITES,
    /** The previous step has just ended. */
    AT_ONCE
  }

  /** The nodes that a fault hits, relative to the node that its moment is about. */
  enum Victims {
    THAT_NODE,
    /** That node, with as many others as still make a minority. */
    ITS_MINORITY,
    ANOTHER,
    ALL_OTHERS,
    /** A cut needs two sides, so it takes {@link #THAT_NODE} instead. */
    ALL
  }

  /** How long a fault lasts. */
  enum Hold {
    /** It ends before the others need to react, as in a quick restart. */
    BRIEFLY,
    UNTIL_LEADER,
    UNTIL_COMMIT
  }

  /**
   * One fault.
   *
   * @param stays whether it continues after that, until its nodes are needed for a majority
   * @param seed for its lesser choices, such as a direction
   */
  record Step(
      Moment moment, FaultKind fault, Victims victims, Hold hold, boolean stays, long seed) {}

  private static final List<Victims> VICTIMS =
      List.of(
          Victims.THAT_NODE,
          Victims.THAT_NODE,
          Victims.ITS_MINORITY,
          Victims.ITS_MINORITY,
          Victims.ANOTHER,
          Victims.ALL_OTHERS,
          Victims.ALL);
  private static final List<Hold> HOLDS =
      List.of(Hold.BRIEFLY, Hold.UNTIL_LEADER, Hold.UNTIL_COMMIT, Hold.UNTIL_COMMIT);

  /**
   * Enables only a few faults and moments, as in swarm testing, so that those come several times in
   * a row.
   */
  static RandomTry draw(List<FaultKind> allowed, long variant, int round) {
    RandomGenerator random = new SplittableRandom(variant * 1_000_003 + round);
    // A storm has time for about three tries, and chance would leave plain cases out. So the first
    // steps take all pairs of a moment and a fault in turn, beginning with a partition.
    long turn = 3 * (variant - 1) + round - 1;
    List<Moment> all = List.of(Moment.values());
    Moment first = all.get(Math.floorMod(turn, all.size()));
    FaultKind opening =
        allowed.get(
            Math.floorMod(allowed.indexOf(PartitionFaults.PARTITION) + turn, allowed.size()));
    List<FaultKind> faults = List.of(opening, partner(opening, allowed, random));
    List<Moment> moments = List.of(first, oneOf(all, random));
    List<Step> steps = new ArrayList<>();
    steps.add(
        new Step(
            first,
            opening,
            Victims.ITS_MINORITY,
            Hold.UNTIL_COMMIT,
            random.nextBoolean(),
            random.nextLong()));
    for (int left = random.nextInt(2, 5); left > 0; left--) {
      steps.add(
          new Step(
              oneOf(moments, random),
              oneOf(faults, random),
              oneOf(VICTIMS, random),
              oneOf(HOLDS, random),
              random.nextBoolean(),
              random.nextLong()));
    }
    return new RandomTry(
        allowed.contains(LinkFaults.DELAY),
        random.nextInt(3) == 0 && allowed.contains(LinkFaults.DELAY),
        random.nextInt(3) == 0,
        List.copyOf(steps));
  }

  /**
   * Faults of links make the logs differ, and only a restart shows what was stored, so most tries
   * have both.
   */
  private static FaultKind partner(
      FaultKind first, List<FaultKind> allowed, RandomGenerator random) {
    List<FaultKind> unlike =
        allowed.stream()
            .filter(it -> it.has(Impact.RESTARTS) != first.has(Impact.RESTARTS))
            .toList();
    return oneOf(unlike.isEmpty() || random.nextInt(3) == 0 ? allowed : unlike, random);
  }

  private static <T> T oneOf(List<T> values, RandomGenerator random) {
    return values.get(random.nextInt(values.size()));
  }
}
