package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.faults.DiskFaults;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.LinkFaults;
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.checker.workload.Habit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The steps of one try of the random storm. They are all drawn before it begins, so that they do
 * not depend on the timing of a run.
 *
 * @param hasSlowLinks whether all links are slow throughout, which widens races
 * @param isQuiet whether the usual clients rest, so that only the steps change the logs
 */
record RandomTry(boolean hasSlowLinks, boolean isQuiet, Set<Habit> habits, List<Step> steps) {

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
     * A node has logged a snapshot, or has replaced or removed a file in its data folder. The
     * clients write for up to three seconds to cause that.
     */
    SNAPSHOT,
    /** The logs end at a snapshot, and no client has sent anything since. */
    IDLE,
    /** The leader is cut off, and another node reports that it leads. */
    NEW_LEADER,
    /** The leader has acknowledged a write, and more writes are under way. */
    WRITES,
    /** The previous step has just ended. */
    AT_ONCE,
    /**
     * A deposed leader has returned with more uncommitted writes than its successor has committed,
     * so its log has just become shorter. No client has written since.
     */
    RETURN
  }

  /** The moments that tries begin with. Their number has no factor in common with three. */
  static final List<Moment> OPENINGS = List.copyOf(EnumSet.range(Moment.READS, Moment.AT_ONCE));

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

  /** The state of the links while an election, a catch-up or a transfer is brought about. */
  enum Links {
    SOUND,
    SLOW,
    /** Some messages are lost in flight, with their connections. */
    LOSSY
  }

  /** What an operator asks for. */
  enum Order {
    NONE,
    TRANSFER_BEFORE_FAULT,
    /** The successor is one of the victims, if they are followers. */
    TRANSFER_DURING_FAULT,
    SNAPSHOT_BEFORE_FAULT,
    SNAPSHOT_DURING_FAULT
  }

  /**
   * One fault.
   *
   * @param leavesOneBehind whether a minority misses writes first, and returns only when it is
   *     needed for a majority
   * @param stays whether the fault continues after its hold, until its nodes are needed
   * @param seed for its lesser choices, such as a direction
   */
  record Step(
      Moment moment,
      Links links,
      boolean leavesOneBehind,
      Order order,
      FaultKind fault,
      Victims victims,
      Hold hold,
      boolean stays,
      long seed) {

    /** Returns a fault that lasts until the others have committed, and needs no other part. */
    static Step plain(Moment moment, FaultKind fault, Victims victims, long seed) {
      return new Step(
          moment, Links.SOUND, false, Order.NONE, fault, victims, Hold.UNTIL_COMMIT, false, seed);
    }

    Step on(Links other) {
      return new Step(moment, other, leavesOneBehind, order, fault, victims, hold, stays, seed);
    }

    Step briefly() {
      return new Step(
          moment, links, leavesOneBehind, order, fault, victims, Hold.BRIEFLY, stays, seed);
    }

    Step leavingOneBehind() {
      return new Step(moment, links, true, order, fault, victims, hold, stays, seed);
    }

    Step ordering(Order other) {
      return new Step(moment, links, leavesOneBehind, other, fault, victims, hold, stays, seed);
    }
  }

  private static final int AIMS_PER_TRY = 2;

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
   * Enables only some parts of each axis, as in swarm testing, so that those come several times in
   * a row and no others hide what they do. Every other step aims at one situation.
   */
  static RandomTry draw(List<FaultKind> allowed, List<Sight> aims, long variant, int round) {
    RandomGenerator random = generator(variant, round);
    // A storm has time for about three tries, and chance would leave plain cases out. So the first
    // steps take all pairs of a moment and a fault in turn, beginning with a partition.
    long turn = 3 * (variant - 1) + round - 1;
    Moment first = OPENINGS.get(Math.floorMod(turn, OPENINGS.size()));
    long faultTurn = allowed.indexOf(PartitionFaults.PARTITION) + turn + turn / OPENINGS.size();
    FaultKind opening = allowed.get(Math.floorMod(faultTurn, allowed.size()));
    Swarm swarm =
        new Swarm(
            List.of(first, oneOf(List.of(Moment.values()), random)),
            List.of(opening, partner(opening, allowed, random)),
            someOf(links(allowed), Links.SOUND, random),
            someOf(List.of(Order.values()), Order.NONE, random));
    Set<Habit> habits = EnumSet.noneOf(Habit.class);
    Stream.of(Habit.values())
        .filter(it -> random.nextInt(4) < (Habit.USUAL.contains(it) ? 3 : 2))
        .forEach(habits::add);
    // No situation aims at slow links, so the first steps have them often.
    Links opened =
        allowed.contains(LinkFaults.DELAY) && random.nextInt(3) > 0 ? Links.SLOW : Links.SOUND;
    List<Step> steps = new ArrayList<>();
    steps.add(Step.plain(first, opening, Victims.ITS_MINORITY, random.nextLong()).on(opened));
    for (int i = 0; i < AIMS_PER_TRY; i++) {
      Sight aim = aims.get(Math.floorMod((long) AIMS_PER_TRY * (round - 1) + i, aims.size()));
      habit(aim).ifPresent(habits::add);
      steps.addAll(aimed(aim, allowed, swarm, random));
      steps.add(swarm.step(random));
    }
    boolean hasSlowLinks = random.nextInt(3) == 0 && allowed.contains(LinkFaults.DELAY);
    return new RandomTry(hasSlowLinks, random.nextInt(3) == 0, habits, List.copyOf(steps));
  }

  /** The parts that one try draws its steps from. */
  private record Swarm(
      List<Moment> moments, List<FaultKind> faults, List<Links> links, List<Order> orders) {

    Step step(RandomGenerator random) {
      return new Step(
          oneOf(moments, random),
          oneOf(links, random),
          random.nextInt(4) == 0,
          oneOf(orders, random),
          oneOf(faults, random),
          oneOf(VICTIMS, random),
          oneOf(HOLDS, random),
          random.nextBoolean(),
          random.nextLong());
    }
  }

  private static List<Links> links(List<FaultKind> allowed) {
    List<Links> links = new ArrayList<>();
    if (allowed.contains(LinkFaults.DELAY)) {
      links.add(Links.SLOW);
    }
    if (allowed.contains(LinkFaults.RESET)) {
      links.add(Links.LOSSY);
    }
    return links;
  }

  private static Optional<Habit> habit(Sight aim) {
    return Optional.ofNullable(
        Map.of(
                Sight.DELETED_KEY,
                Habit.DELETE,
                Sight.REPEATED_WRITE,
                Habit.REPEAT,
                Sight.LARGE_VALUE,
                Habit.LARGE_VALUES)
            .get(aim));
  }

  /** Returns steps with the parts that a situation needs. Their other parts are left to chance. */
  private static List<Step> aimed(
      Sight aim, List<FaultKind> allowed, Swarm swarm, RandomGenerator random) {
    long seed = random.nextLong();
    FaultKind any = oneOf(swarm.faults(), random);
    FaultKind cut = allowed.contains(PartitionFaults.PARTITION) ? PartitionFaults.PARTITION : any;
    FaultKind kill = allowed.contains(ProcessFaults.KILL) ? ProcessFaults.KILL : any;
    FaultKind away = random.nextBoolean() ? cut : kill;
    Links lossy = allowed.contains(LinkFaults.RESET) ? Links.LOSSY : Links.SOUND;
    Links slow = allowed.contains(LinkFaults.DELAY) ? Links.SLOW : Links.SOUND;
    Victims victims = oneOf(VICTIMS, random);
    return switch (aim) {
      case LOSSY_CATCH_UP -> List.of(Step.plain(Moment.CATCH_UP, any, victims, seed).on(lossy));
      case LOSSY_ELECTION -> List.of(Step.plain(Moment.ELECTION, any, victims, seed).on(lossy));
      case EMPTY_LOG_ELECTION ->
          List.of(Step.plain(Moment.IDLE, away, Victims.THAT_NODE, seed).leavingOneBehind());
      case EMPTY_LOG_RESTART -> List.of(Step.plain(Moment.IDLE, kill, victims, seed));
      case DEPOSED_RESTART ->
          List.of(Step.plain(Moment.RETURN, kill, Victims.THAT_NODE, seed).briefly());
      case DISTURBED_TRANSFER ->
          List.of(
              Step.plain(Moment.WRITES, away, Victims.ANOTHER, seed)
                  .ordering(Order.TRANSFER_DURING_FAULT));
      case TRANSFER ->
          List.of(
              Step.plain(Moment.WRITES, any, victims, seed)
                  .on(slow)
                  .ordering(Order.TRANSFER_BEFORE_FAULT));
      case TRUNCATED_LOG -> List.of(Step.plain(Moment.WRITES, cut, Victims.ITS_MINORITY, seed));
      // What a snapshot lacks shows in a node that has needed one.
      case INSTALLED_SNAPSHOT, DELETED_KEY, REPEATED_WRITE, LARGE_VALUE ->
          List.of(Step.plain(Moment.CATCH_UP, any, Victims.THAT_NODE, seed));
      // What a node has made of its torn file shows only at the start after that.
      case TORN_WRITE ->
          allowed.contains(DiskFaults.TORN_TAIL)
              ? List.of(
                  Step.plain(Moment.WRITES, DiskFaults.TORN_TAIL, Victims.THAT_NODE, seed),
                  Step.plain(Moment.WRITES, kill, Victims.ALL, seed))
              : List.of();
    };
  }

  /** All nodes lose power while writes are under way. */
  static RandomTry blackout(long variant, int round) {
    long seed = generator(variant, round).nextLong();
    return fixed(
        Step.plain(Moment.WRITES, DiskFaults.POWER_LOSS, Victims.ALL, seed), variant, round);
  }

  /** The leader is cut off as a minority returns that has missed some writes. */
  static RandomTry shortLog(long variant, int round) {
    long seed = generator(variant, round).nextLong();
    return fixed(
        Step.plain(Moment.WRITES, PartitionFaults.PARTITION, Victims.ITS_MINORITY, seed)
            .leavingOneBehind(),
        variant,
        round);
  }

  private static RandomTry fixed(Step step, long variant, int round) {
    return new RandomTry(false, false, habitsOfScript(variant, round), List.of(step));
  }

  /** A named storm depends on the usual habits, so it only adds some of the others. */
  static Set<Habit> habitsOfScript(long variant, int round) {
    RandomGenerator random = generator(variant, round);
    Set<Habit> habits = EnumSet.copyOf(Habit.USUAL);
    Stream.of(Habit.DELETE, Habit.LARGE_VALUES)
        .filter(_ -> random.nextBoolean())
        .forEach(habits::add);
    return habits;
  }

  private static RandomGenerator generator(long variant, int round) {
    return new SplittableRandom(variant * 1_000_003 + round);
  }

  /** Returns one value, and each of some others with a chance of one half. */
  private static <T> List<T> someOf(List<T> others, T always, RandomGenerator random) {
    return Stream.concat(Stream.of(always), others.stream().filter(_ -> random.nextBoolean()))
        .toList();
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
