package io.mq.node.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.sim.plan.Counters;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.Profile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs enough seeds of every profile for each kind of fault to strike. */
class SweepIT {

  private static final int MANY_SEEDS = 100;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DEMO")
  void many_seeds_of_every_profile_break_no_promise(Profile profile) {
    Counters counters = SimulationTest.sweep(profile, MANY_SEEDS);

    assertTrue(counters.committedEntries > 100 * MANY_SEEDS, "hardly anything was committed");
    assertEvenRareFaultsStruck(profile, counters);
  }

  private static void assertEvenRareFaultsStruck(Profile profile, Counters counters) {
    if (profile == Profile.DISK) {
      assertTrue(counters.repairs > 15, "hardly any damaged disk was repaired");
    }
    if (profile != Profile.OPERATOR) {
      assertTrue(counters.sharedRequests > 100, "hardly any request was shared");
    }
    for (FaultKind kind : profile.kinds()) {
      assertTrue(counters.faults(kind) > 5, kind + " hardly ever struck");
    }
  }
}
