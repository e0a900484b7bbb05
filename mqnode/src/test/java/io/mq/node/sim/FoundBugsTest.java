package io.mq.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Bugs of the node that the simulator has found, each with a seed that fails when the bug is put
 * back. A change to what seeds draw can take that away from a seed: then put the bug back and look
 * for another. Bugs that few seeds show have a test of their own as well, named behind the seed.
 *
 * <p>Few seeds show these bugs, so only a test of their own guards against them:
 *
 * <ul>
 *   <li>Two unfinished snapshots of one index shared a file (SnapshotStoreTest).
 *   <li>A voter that an uncommitted change removes did not campaign though no other could win
 *       (transcript membership-uncommitted-removal).
 *   <li>A refusal in a session was not remembered, so a late first try took effect
 *       (QueueStateTest).
 *   <li>A crash right after a snapshot deleted the messages that it refers to (KeptSelectionTest).
 *   <li>A restored cluster whose members changed before its first tick accepted the receipts of its
 *       predecessor (ReplicaTest).
 * </ul>
 */
class FoundBugsTest {

  @ParameterizedTest(name = "{0} {1}: {3}")
  @CsvSource({
    "NETWORK, 1, 30, an answer in a later term vouched for reads asked for in an earlier one:"
        + " transcript read-round-of-earlier-term",
    "DISK, 112, 20, what a crash left of a restarted log kept the node from starting: DamageTest",
    "DISK, 2, 20, damage seen once hid a restarted log behind the old one: DamageTest",
    "DISK, 4, 20, a rotten mark left a gap before the entries and prevented a start: DamageTest",
    "NETWORK, 1200, 4, the simulator drained a topic while a delayed put was still on its way",
    "OPERATOR, 40, 15, a late greeting made a founder record the wrong empty disk: OperatorIT"
  })
  void a_seed_that_found_a_bug_stays_clean(
      Profile profile, long seed, long seconds, String whatWasWrong) {
    Simulation.Result result =
        Simulation.run(
            SimOptions.draw(seed, profile, 0, seconds * Scheduler.SECONDS), Assembly.SOUND);

    assertEquals("", result.violation().map(Throwable::getMessage).orElse(""), whatWasWrong);
  }
}
