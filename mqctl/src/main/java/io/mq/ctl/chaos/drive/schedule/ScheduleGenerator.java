package io.mq.ctl.chaos.drive.schedule;

import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.RandomFault;
import io.mq.ctl.chaos.faults.SupportedFaults;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;

/** Generates schedules. The same arguments always give the same schedule. */
public final class ScheduleGenerator {

  /** How often a second fault of another kind overlaps the first. */
  private static final int OVERLAP_PERCENT = 25;

  /** Maelstrom's default time between the beginning of a partition, its end, and the next one. */
  private static final long MAELSTROM_MILLIS = 10_000;

  private ScheduleGenerator() {}

  /**
   * Plans partitions of ten seconds, with ten seconds between them. The first begins after five, so
   * that it ends within a run of twenty.
   */
  public static Schedule partitionsOfMaelstrom(long seed, Traits system, long durationMillis) {
    Random random = new Random(seed);
    List<PlannedFault> faults = new ArrayList<>();
    for (long at = MAELSTROM_MILLIS / 2;
        at + MAELSTROM_MILLIS / 4 <= durationMillis;
        at += 2 * MAELSTROM_MILLIS) {
      PlannedFault shape = plan("partition", random, system, at, MAELSTROM_MILLIS);
      faults.add(PlannedFault.at(at, shape.name(), shape.nodes(), MAELSTROM_MILLIS));
    }
    return new Schedule(OptionalLong.of(seed), durationMillis, faults);
  }

  /**
   * Plans one fault per interval, with all kinds equally often.
   *
   * @param longestMillis how long a fault may last
   * @param kinds names of faults; may be empty
   * @throws io.mq.ctl.support.ClusterException if the system does not support one of them
   */
  public static Schedule generate(
      long seed,
      List<String> kinds,
      Traits system,
      long intervalMillis,
      long longestMillis,
      long durationMillis) {
    kinds.forEach(new SupportedFaults(system)::named);
    Random random = new Random(seed);
    List<PlannedFault> faults = new ArrayList<>();
    List<String> round = new ArrayList<>();
    for (long at = intervalMillis;
        at + intervalMillis / 2 <= durationMillis && !kinds.isEmpty();
        at += intervalMillis) {
      if (round.isEmpty()) {
        round.addAll(kinds);
        Collections.shuffle(round, random);
      }
      String kind = round.removeFirst();
      faults.add(plan(kind, random, system, at, longestMillis));
      String second = kinds.get(random.nextInt(kinds.size()));
      if (random.nextInt(100) < OVERLAP_PERCENT && !second.equals(kind)) {
        long later = at + random.nextLong(intervalMillis / 2 + 1);
        faults.add(plan(second, random, system, later, longestMillis));
      }
    }
    return new Schedule(OptionalLong.of(seed), durationMillis, faults);
  }

  private static PlannedFault plan(
      String kind, Random random, Traits system, long at, long longestMillis) {
    FaultKind named = new SupportedFaults(system).named(kind);
    PlannedFault fault =
        named
            .planner()
            .apply(new RandomFault(FaultNames.inCatalog(kind), random, system, at, longestMillis));
    return fault.lasting(named.usualMillis().orElse(fault.forMillis()));
  }
}
