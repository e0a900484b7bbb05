package io.mq.ctl.chaos.drive.trial;

import io.mq.ctl.chaos.drive.schedule.Schedule;
import java.nio.file.Path;

/**
 * One run, before it has happened.
 *
 * @param runs the folder in which the run creates its own
 * @param name part of that folder's name
 */
public record Trial(
    Subject system,
    Driver.Plan driver,
    SchedulePlan schedule,
    Limits limits,
    Path runs,
    String name) {

  /**
   * What a run demands of a system.
   *
   * @param minimum with fewer acknowledged operations, the run is undecided
   */
  public record Limits(int minimum, Patience patience) {}

  /**
   * How long to wait for a system.
   *
   * @param recoveryMillis for everything to be as before the faults
   * @param idleMillis for any progress; a system that makes none for longer has stalled
   */
  public record Patience(long recoveryMillis, long idleMillis) {}

  /** Returns the same trial with another seed for its clients and its random faults. */
  public Trial withSeed(long seed) {
    return new Trial(system, driver, schedule.withSeed(seed), limits, runs, name);
  }

  /** Returns the same trial with exactly these faults. */
  public Trial with(Schedule faults) {
    return new Trial(system, driver, new SchedulePlan.Fixed(faults), limits, runs, name);
  }

  /** Returns the same trial as a follow-up inside the folder of another, where any load counts. */
  public Trial asFollowUp(Path folder, String purpose) {
    return new Trial(system, driver, schedule, new Limits(1, limits.patience()), folder, purpose);
  }
}
