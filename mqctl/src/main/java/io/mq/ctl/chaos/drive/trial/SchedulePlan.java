package io.mq.ctl.chaos.drive.trial;

import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import java.util.function.BiFunction;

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

  /** A schedule that a generator draws from a seed. */
  record Seeded(long seed, BiFunction<Long, Traits, Schedule> generator) implements SchedulePlan {

    @Override
    public Schedule draw(Traits system) {
      return generator.apply(seed, system);
    }

    @Override
    public SchedulePlan withSeed(long other) {
      return new Seeded(other, generator);
    }
  }
}
