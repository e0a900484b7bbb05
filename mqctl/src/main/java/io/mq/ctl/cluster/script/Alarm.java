package io.mq.ctl.cluster.script;

import java.util.concurrent.atomic.AtomicBoolean;

/** Interrupts the thread that created it after a time. */
final class Alarm {

  private final AtomicBoolean over = new AtomicBoolean();
  private final Thread timer;

  Alarm(long millis) {
    Thread watched = Thread.currentThread();
    timer =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    Thread.sleep(millis);
                    if (over.compareAndSet(false, true)) {
                      watched.interrupt();
                    }
                  } catch (InterruptedException e) {
                    Thread.currentThread().interrupt(); // Cancelled.
                  }
                });
  }

  /** Stops the timer. Returns whether it had expired, and clears its interrupt if so. */
  boolean cancel() {
    boolean expired = !over.compareAndSet(false, true);
    timer.interrupt();
    if (expired) {
      var _ = Thread.interrupted();
    }
    return expired;
  }
}
