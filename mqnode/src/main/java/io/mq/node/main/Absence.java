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
  private boolean hasStarted;
  private boolean isAway;

  Absence(Runnable leave, Runnable rejoin, Executor afterPeriod) {
    this.leave = leave;
    this.rejoin = rejoin;
    this.afterPeriod = afterPeriod;
  }

  /**
   * Joins the port for the first time. mqctl can suspend a node that is still starting; if that
   * node joined both now and after its absence, it would keep a listener that it never closes.
   */
  synchronized void started() {
    hasStarted = true;
    if (!isAway) {
      rejoin.run();
    }
  }

  synchronized void begin() {
    long call = ++calls;
    isAway = true;
    if (hasStarted) {
      leave.run();
    }
    afterPeriod.execute(() -> end(call));
  }

  private synchronized void end(long call) {
    if (call == calls) {
      isAway = false;
      if (hasStarted) {
        rejoin.run();
      }
    }
  }
}
