package io.mq.ctl.cli.base;

import io.mq.ctl.support.Threads;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells a person what a command is waiting for, once the wait has lasted a second. Thread-safe. */
final class WaitNotice {

  private static final long QUIET_MILLIS = 1_000;

  private final CountDownLatch ended = new CountDownLatch(1);

  /** Begins a wait. The text is made on another thread, and may take time. */
  WaitNotice(Supplier<String> text, Consumer<String> out) {
    Threads.daemon("wait-notice", () -> show(text, out));
  }

  private void show(Supplier<String> text, Consumer<String> out) throws InterruptedException {
    if (!ended.await(QUIET_MILLIS, TimeUnit.MILLISECONDS)) {
      String notice = text.get();
      synchronized (this) {
        if (ended.getCount() > 0) {
          out.accept(notice);
        }
      }
    }
  }

  /** Ends the wait. Nothing is printed after this returns. */
  synchronized void end() {
    ended.countDown();
  }
}
