package io.mq.node.sim.operator;

import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.engine.Seeds;
import io.mq.node.sim.machine.World;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.id.NodeId;
import java.util.EnumSet;
import java.util.List;
import java.util.random.RandomGenerator;

/** The world of one cluster of an {@link OperatorRun}. */
final class Site extends World {

  static final int MAX_SERVERS = 8;

  /** Like TCP, it neither loses nor reorders messages, but a greeting may wait in a backlog. */
  private static final SimOptions.Network NETWORK =
      new SimOptions.Network(100 * Scheduler.MICROS, 3 * Scheduler.MILLIS, 0, 0, 0);

  final OperatorInvariants invariants;

  /** Creates a site with the time and the journal of an earlier world. */
  Site(World earlier, Seeds seeds, OperatorInvariants invariants) {
    super(
        earlier.scheduler,
        earlier.recorder,
        seeds,
        earlier.assembly,
        earlier.counters,
        MAX_SERVERS,
        NETWORK,
        EnumSet.of(FaultKind.DELAY));
    this.invariants = invariants;
  }

  /** Cuts these nodes off from the others, in place of any earlier partition. */
  void partition(List<NodeId> side) {
    links.healByHand();
    for (NodeId node : side) {
      for (int number = 1; number <= MAX_SERVERS; number++) {
        NodeId other = new NodeId(number);
        if (!side.contains(other)) {
          links.cutByHand(node + ">" + other);
          links.cutByHand(other + ">" + node);
          network.reset(node, other);
        }
      }
    }
  }

  /** Runs an action after up to that many milliseconds. */
  void within(long millis, RandomGenerator random, Runnable action) {
    scheduler.after(random.nextLong(millis * Scheduler.MILLIS), action);
  }
}
