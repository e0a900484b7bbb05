package io.mq.shared.client;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The daemon threads of one client. They start on demand, and end when idle. Thread-safe. */
final class Background implements Executor {

  private static final long IDLE_SECONDS = 2;

  private final ThreadPoolExecutor senders =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          daemons("mq-sender-"));
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, daemons("mq-timer-"));

  Background() {
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    timer.setRemoveOnCancelPolicy(true);
  }

  private static ThreadFactory daemons(String name) {
    return Thread.ofPlatform().daemon().name(name, 0).factory();
  }

  /** Runs a task that may block. */
  @Override
  public void execute(Runnable task) {
    senders.execute(task);
  }

  /** Runs a task that does not block, after some time. */
  @SuppressWarnings("FutureReturnValueIgnored")
  void runAfter(Runnable task, long nanos) {
    schedule(task, nanos);
  }

  /** Like {@link #runAfter}, for a task that may be cancelled. */
  Future<?> schedule(Runnable task, long nanos) {
    return timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }
}
