package io.mq.ctl.cluster.script;

import io.mq.ctl.support.Threads;

/** Interrupts the thread that created it after a time. */
final class Alarm {

  private final Thread watched = Thread.currentThread();
  private final Thread timer;
  private boolean isCancelled;
  private boolean hasExpired;

  Alarm(long millis) {
    timer = Thread.startVirtualThread(() -> Threads.untilInterrupted(() -> expireAfter(millis)));
  }

  private void expireAfter(long millis) throws InterruptedException {
    Thread.sleep(millis);
    expire();
  }

  private synchronized void expire() {
    if (!isCancelled) {
      hasExpired = true;
      watched.interrupt();
    }
  }

  /** Stops the timer. Returns whether it had expired, and clears its interrupt if so. */
  synchronized boolean cancel() {
    isCancelled = true;
    timer.interrupt();
    if (hasExpired) {
      var _ = Thread.interrupted();
    }
    return hasExpired;
  }
}
