package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.watch.ExitWatch;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Clears all faults, and waits for the {@link Recovery} of a system. */
public final class Healing {

  private static final long POLL_MILLIS = 10;
  private static final long SETTLE_MILLIS = 15_000;

  /** A wait proves nothing if mqctl did not run for more than one in so many parts of it. */
  private static final int STARVED_PARTS = 4;

  /** Time in which mqctl did not run extends the timeout, up to so many times its length. */
  private static final int MAX_TIMEOUTS = 3;

  private Healing() {}

  /**
   * Clears all faults, resumes and starts all nodes and begins to settle. Ignores failures, which
   * {@link #await} reports. A node that has ended by itself is left to its restart policy.
   */
  public static void heal(SystemUnderTest system, ExitWatch exits) {
    system.heal();
    try {
      system.resume(system.nodes());
      List<NodeId> wereDown = system.stopped();
      exits.poll();
      Set<NodeId> ended = exits.down();
      // One that ends after that poll is not among those that were down before it.
      system.start(wereDown.stream().filter(node -> !ended.contains(node)).toList());
      system.heal(); // Nodes that were just resumed or started may have missed the first call.
      var _ = Threads.await(POLL_MILLIS, SETTLE_MILLIS, () -> system.settle().isEmpty());
    } catch (ClusterException e) {
      return;
    }
  }

  /**
   * Waits until the system has recovered. Asks one node after another until one acknowledges an
   * operation, because a client may stay with a node that is still starting.
   *
   * @param isServed tries an operation on the node with that index
   * @param straggler describes a node that is up, but lags behind or answers no request
   * @param stallMillis after which to give up if all nodes are up and nothing is acknowledged
   * @param isHopeless whether some node will never be back, so that waiting for all is pointless
   */
  public static Recovery await(
      SystemUnderTest system,
      IntPredicate isServed,
      Supplier<Optional<Obstacle>> straggler,
      long timeoutMillis,
      long stallMillis,
      BooleanSupplier isHopeless)
      throws InterruptedException {
    try (StarvationMeter meter = StarvationMeter.start()) {
      return await(
          system, isServed, straggler, timeoutMillis, stallMillis, isHopeless, meter::lostMillis);
    }
  }

  /** Waits for the recovery. {@code lost} returns the milliseconds in which mqctl got no CPU. */
  static Recovery await(
      SystemUnderTest system,
      IntPredicate isServed,
      Supplier<Optional<Obstacle>> straggler,
      long timeoutMillis,
      long stallMillis,
      BooleanSupplier isHopeless,
      LongSupplier lost)
      throws InterruptedException {
    RunClock wait = RunClock.startNow();
    RunClock up = wait;
    long lostBefore = 0;
    int nodes = system.nodes().size();
    boolean isServing = false;
    for (int i = 0; ; i++) {
      isServing = isServing || isServed.test(i % nodes);
      Optional<Obstacle> absent = absentMember(system);
      Optional<Obstacle> down = absent.or(() -> down(system));
      long upMillis = up.millis();
      long lostMillis = lost.getAsLong();
      if (down.isPresent()
          || (upMillis >= stallMillis && isStarved(lostMillis - lostBefore, upMillis))) {
        up = RunClock.startNow();
        upMillis = 0;
        lostBefore = lostMillis;
      }
      Optional<Obstacle> problem =
          down.or(system::settle)
              .or(
                  isServing
                      ? straggler
                      : () -> Optional.of(Obstacle.of("it does not serve the workload")));
      long millis = wait.millis();
      // However late it is, each node is asked once.
      boolean askedAll = isServing || i + 1 >= nodes;
      if (problem.isEmpty()
          || ((isServing || millis >= stallMillis || (down.isPresent() && areAllDown(system)))
              && isHopeless.getAsBoolean())
          || (askedAll && !isServing && upMillis >= stallMillis)) {
        return new Recovery(millis, isServing, problem, false);
      }
      if (askedAll
          && (millis - lostMillis >= timeoutMillis || millis >= MAX_TIMEOUTS * timeoutMillis)) {
        boolean isStarved = isStarved(lostMillis, millis);
        String excuse =
            ", but mqctl itself did not get to run for "
                + lostMillis
                + " ms of that time; try again when the machine is less busy";
        return new Recovery(
            millis,
            isServing,
            isStarved ? problem.map(it -> it.plus(excuse)) : problem,
            isStarved || absent.isPresent());
      }
      Thread.sleep(Threads.backoffMillis(POLL_MILLIS, millis));
    }
  }

  /** Continues to bring back the nodes that will not come up by themselves. */
  private static Optional<Obstacle> absentMember(SystemUnderTest system) {
    return system.absent().isEmpty() ? Optional.empty() : system.settle();
  }

  private static boolean areAllDown(SystemUnderTest system) {
    return system.status().nodes().stream().allMatch(node -> node.condition() == Condition.DOWN);
  }

  /**
   * Starts each node that is down once more.
   *
   * @return false if the command of some node could not be run, for example because its port is in
   *     use, which says nothing about its data
   */
  public static boolean startAgain(SystemUnderTest system) {
    boolean haveAllRun = true;
    for (NodeId node : system.nodes()) {
      try {
        system.start(List.of(node));
      } catch (ClusterException e) {
        // A node is unreachable if it was started and did not answer.
        haveAllRun &= e.kind() == ClusterException.Kind.UNREACHABLE || e.hasProcessExited();
      }
    }
    return haveAllRun;
  }

  /** Returns true if mqctl lost so much of a wait that its length proves nothing. */
  public static boolean isStarved(long lostMillis, long millis) {
    return lostMillis * STARVED_PARTS > millis;
  }

  private static Optional<Obstacle> down(SystemUnderTest system) {
    return system.status().nodes().stream()
        .filter(node -> node.condition() != Condition.UP)
        .findFirst()
        .map(NodeStatus::id)
        .map(id -> Obstacle.ofNode(id, "does not answer"));
  }
}
