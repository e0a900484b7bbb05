package io.mq.ctl.cli.base;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a command clean up after Ctrl-C. On shutdown, interrupts the thread that created this guard
 * and delays the exit until the guard is closed.
 */
public final class ShutdownGuard implements AutoCloseable {

  private static final long CLEANUP_SECONDS = 60;

  private final Thread thread = Thread.currentThread();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = new Thread(this::interruptAndWait, "shutdown-guard");
  private volatile boolean shuttingDown;

  public ShutdownGuard() {
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException e) {
      shuttingDown = true; // Ctrl-C came between two requests of a command.
      thread.interrupt();
    }
  }

  private void interruptAndWait() {
    shuttingDown = true;
    thread.interrupt();
    try {
      if (!closed.await(CLEANUP_SECONDS, TimeUnit.SECONDS)) {
        System.err.println(
            "mqctl: cleanup took too long; the remaining faults expire by themselves.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    if (!shuttingDown) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        shuttingDown = true; // The shutdown began just now.
      }
    }
  }
}
