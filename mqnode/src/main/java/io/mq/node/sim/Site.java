package io.mq.node.sim;

import io.mq.shared.id.NodeId;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** What the servers of an {@link OperatorRun} share. */
record Site(
    Scheduler scheduler,
    Recorder recorder,
    Seeds seeds,
    Assembly assembly,
    Counters counters,
    OperatorInvariants invariants) {

  /** Returns a generator for one purpose of one server. */
  RandomGenerator random(String purpose, NodeId node) {
    return seeds.of(purpose + " of server " + node);
  }

  void trace(Object who, Supplier<String> what) {
    recorder.line(who, what);
  }

  /** Runs an action after up to that many milliseconds. */
  void within(long millis, RandomGenerator random, Runnable action) {
    scheduler.after(random.nextLong(millis * Scheduler.MILLIS), action);
  }
}
