package io.mq.node.main;

import java.util.concurrent.Executor;

/**
 * Keeps a node away from the shared port while mqctl suspends it. Each call of {@link #begin} buys
 * a whole period, also if the node is away already or is just returning. Thread-safe.
 */
final class Absence {

  private final Runnable leave;
  private final Runnable rejoin;
  private final Executor afterPeriod;
  private long calls;

  Absence(Runnable leave, Runnable rejoin, Executor afterPeriod) {
    this.leave = leave;
    this.rejoin = rejoin;
    this.afterPeriod = afterPeriod;
  }

  synchronized void begin() {
    long call = ++calls;
    leave.run();
    afterPeriod.execute(() -> end(call));
  }

  private synchronized void end(long call) {
    if (call == calls) {
      rejoin.run();
    }
  }
}
