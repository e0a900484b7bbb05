package io.mq.ctl.chaos.drive.schedule;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.PlannedFault.Trigger;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The faults of a run.
 *
 * @param seed of the schedule, if it was generated, and of the clients
 * @param durationMillis how long the clients run
 * @param lingerMillis the run ends so long after its last fault has ended, if that is earlier
 * @param end the run ends early when its faults are over, it has lingered, and this holds
 */
public record Schedule(
    OptionalLong seed,
    long durationMillis,
    List<PlannedFault> faults,
    OptionalLong lingerMillis,
    Optional<Trigger> end) {

  /** Creates a schedule that no condition ends. */
  public Schedule(
      OptionalLong seed,
      long durationMillis,
      List<PlannedFault> faults,
      OptionalLong lingerMillis) {
    this(seed, durationMillis, faults, lingerMillis, Optional.empty());
  }

  /** Creates a schedule that lasts for all of its duration. */
  public Schedule(OptionalLong seed, long durationMillis, List<PlannedFault> faults) {
    this(seed, durationMillis, faults, OptionalLong.empty());
  }

  /** Copies the list. */
  public Schedule {
    faults = List.copyOf(faults);
  }

  /** Returns true if one of the faults has that need. */
  public boolean needs(Need need) {
    return faults.stream().anyMatch(fault -> fault.needs(need));
  }

  /** Returns the same schedule with another seed of the clients. */
  public Schedule withSeed(long other) {
    return new Schedule(OptionalLong.of(other), durationMillis, faults, lingerMillis, end);
  }

  /** Returns the same schedule with other faults. */
  Schedule withFaults(List<PlannedFault> others) {
    return new Schedule(seed, durationMillis, others, lingerMillis, end);
  }

  /** Returns the schedule without the faults that begin after a time; it then ends there. */
  public Schedule until(long millis) {
    List<PlannedFault> begun = faults.stream().filter(each -> each.atMillis() <= millis).toList();
    return begun.equals(faults)
        ? this
        : new Schedule(seed, Math.min(millis, durationMillis), begun, lingerMillis, end);
  }

  /** Returns the same schedule with another duration. */
  public Schedule withDuration(long millis) {
    return new Schedule(seed, millis, faults, lingerMillis, end);
  }
}
