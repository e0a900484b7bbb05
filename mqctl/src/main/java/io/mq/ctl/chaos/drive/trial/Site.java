package io.mq.ctl.chaos.drive.trial;

import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.tests.LateWork;
import io.mq.ctl.chaos.drive.tests.TestHost;
import io.mq.ctl.chaos.drive.watch.UsualErrors;
import java.util.Optional;

/**
 * The running system on which a trial takes place.
 *
 * @param testHost where the user's commands run; empty for nodes that are no cluster
 * @param isShared whether it may have the data of other runs, before this one or after it
 * @param isUnharmed whether no earlier trial has injected a fault here
 */
public record Site(
    SystemUnderTest system,
    Optional<TestHost> testHost,
    boolean isShared,
    boolean isUnharmed,
    Use use) {

  /**
   * How a trial uses the system.
   *
   * @param countsPoints whether the points that the nodes reach become evidence
   * @param hasJustPassed whether the last pass of the tests in the run before counts as the first
   *     of this one
   * @param startMillis how long a new cluster may fail the tests at first, even if the run gives it
   *     less time to come back
   * @param keepsData whether the data folders are copied as the faults leave them
   * @param usualErrors may be shared with equal clusters
   * @param lateWork present in a search, which asks again before it believes a failed test
   * @param mayReset whether the dead connections of a system that has not come back are reset
   */
  public record Use(
      boolean countsPoints,
      boolean hasJustPassed,
      long startMillis,
      boolean keepsData,
      UsualErrors usualErrors,
      Optional<LateWork> lateWork,
      boolean mayReset) {

    /** Returns the use by a run outside a search. */
    public static Use plain(UsualErrors usualErrors) {
      return new Use(false, false, 0, false, usualErrors, Optional.empty(), true);
    }
  }
}
