package io.mq.node.sim;

import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.SimOptions;
import java.util.Optional;
import java.util.function.Function;

/**
 * Simplifies a failing run: removes kinds of faults and shortens it while it still violates the
 * same invariant.
 *
 * @param run repeats a run
 */
public record Shrinker(Function<SimOptions, Simulation.Result> run) {

  private static final long SHORTEST_NANOS = Scheduler.SECONDS;

  /** Returns the simplest run found that violates the same invariant. */
  public Simulation.Result shrink(Simulation.Result failed) {
    String invariant = failed.violation().orElseThrow().invariant();
    Simulation.Result simplest = failed;
    for (FaultKind kind : failed.options().faults()) {
      simplest = attempt(simplest.options().without(kind), invariant).orElse(simplest);
    }
    long shortEnough = Math.min(simplest.options().durationNanos(), wholeTicks(simplest.atNanos()));
    if (shortEnough < simplest.options().durationNanos()) {
      simplest = attempt(simplest.options().lasting(shortEnough), invariant).orElse(simplest);
    }
    long step = simplest.options().durationNanos() / 2;
    while (step > SHORTEST_NANOS / 4) {
      long shorter = wholeTicks(simplest.options().durationNanos() - step);
      Optional<Simulation.Result> found =
          shorter < SHORTEST_NANOS
              ? Optional.empty()
              : attempt(simplest.options().lasting(shorter), invariant);
      simplest = found.orElse(simplest);
      step = found.isPresent() ? step : step / 2;
    }
    return simplest;
  }

  private static long wholeTicks(long nanos) {
    return (nanos / SimOptions.TICK_NANOS + 1) * SimOptions.TICK_NANOS;
  }

  private Optional<Simulation.Result> attempt(SimOptions options, String invariant) {
    Simulation.Result result = run.apply(options);
    return result.violation().filter(b -> b.invariant().equals(invariant)).map(_ -> result);
  }
}
