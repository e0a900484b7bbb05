package io.mq.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.sim.cluster.DiskUse;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The simulator's bound on the size of files fails where it should, and only there. */
class DiskUseIT {

  private static final int SEEDS = 6;

  @Test
  void nodes_that_give_space_back_are_within_the_bound() {
    assertEquals(Optional.empty(), firstViolation(new DiskUseMutants.WithStragglers()));
  }

  @Test
  void nodes_that_do_not_give_space_back_exceed_the_bound() {
    for (Mutant mutant : DiskUseMutants.all()) {
      assertEquals(
          Optional.of(DiskUse.BOUND), firstViolation(mutant.assembly().get()), mutant.name());
    }
  }

  private static Optional<String> firstViolation(Assembly assembly) {
    return LongStream.rangeClosed(1, SEEDS)
        .mapToObj(seed -> SimOptions.draw(seed, Profile.CALM, 0, 10 * Scheduler.SECONDS))
        .flatMap(options -> Simulation.run(options, assembly).violation().stream())
        .map(InvariantViolation::invariant)
        .findFirst();
  }
}
