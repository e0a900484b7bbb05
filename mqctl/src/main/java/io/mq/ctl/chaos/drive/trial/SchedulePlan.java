package io.mq.ctl.chaos.drive.trial;

import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleGenerator;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.faults.SupportedFaults;
import java.util.List;

/** The faults of a trial. Random ones are only drawn once it is known what the system offers. */
public sealed interface SchedulePlan {

  /** Returns the schedule for a system. */
  Schedule draw(Traits system);

  /** Returns the same plan with another seed. */
  SchedulePlan withSeed(long other);

  /** A schedule that is known already. */
  record Fixed(Schedule schedule) implements SchedulePlan {

    @Override
    public Schedule draw(Traits system) {
      return schedule;
    }

    @Override
    public SchedulePlan withSeed(long other) {
      return new Fixed(schedule.withSeed(other));
    }
  }

  /**
   * One random fault in each interval.
   *
   * @param skipsUnsupported whether to leave out the kinds that the system does not support
   * @param longestMillis how long a fault may last
   */
  record Seeded(
      long seed,
      List<String> kinds,
      boolean skipsUnsupported,
      long intervalMillis,
      long longestMillis,
      long durationMillis)
      implements SchedulePlan {

    @Override
    public Schedule draw(Traits system) {
      List<String> chosen = kinds;
      if (skipsUnsupported) {
        chosen = new SupportedFaults(system).names().stream().filter(kinds::contains).toList();
        // If none is left, the refusal of a partition tells the user what the cluster lacks.
        chosen = chosen.isEmpty() ? List.of("partition") : chosen;
      }
      return ScheduleGenerator.generate(
          seed, chosen, system, intervalMillis, longestMillis, durationMillis);
    }

    @Override
    public SchedulePlan withSeed(long other) {
      return new Seeded(
          other, kinds, skipsUnsupported, intervalMillis, longestMillis, durationMillis);
    }
  }

  /** Random partitions, timed as Maelstrom times them. */
  record AsMaelstrom(long seed, long durationMillis) implements SchedulePlan {

    @Override
    public Schedule draw(Traits system) {
      return ScheduleGenerator.partitionsOfMaelstrom(seed, system, durationMillis);
    }

    @Override
    public SchedulePlan withSeed(long other) {
      return new AsMaelstrom(other, durationMillis);
    }
  }
}
