package io.mq.ctl.support;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Sleeping, polling, and work that interrupts do not end. */
public final class Threads {

  private static final long BACKOFF_PARTS = 16;
  private static final long MAX_BACKOFF_MILLIS = 200;

  private Threads() {}

  /**
   * Sleeps.
   *
   * @throws ClusterException if the thread is interrupted
   */
  public static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClusterException.failed("interrupted");
    }
  }

  /**
   * Polls until a value is present.
   *
   * @return the value; empty after the timeout
   * @throws ClusterException if the thread is interrupted
   */
  public static <T> Optional<T> poll(
      long periodMillis, long timeoutMillis, Supplier<Optional<T>> source) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (true) {
      Optional<T> value = source.get();
      if (value.isPresent() || System.nanoTime() - end >= 0) {
        return value;
      }
      sleep(periodMillis);
    }
  }

  /**
   * Returns the pause before the next look at something that has not happened for some time. It
   * grows, so that a long wait costs little and still ends at most 6% late.
   */
  public static long backoffMillis(long minMillis, long waitedMillis) {
    return Math.clamp(waitedMillis / BACKOFF_PARTS, minMillis, MAX_BACKOFF_MILLIS);
  }

  /** Polls until a condition is true; returns false after the timeout. */
  public static boolean await(long periodMillis, long timeoutMillis, BooleanSupplier condition) {
    return poll(
            periodMillis,
            timeoutMillis,
            () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty())
        .isPresent();
  }

  /** Work that waits for something. */
  public interface Waiting {
    void run() throws InterruptedException;
  }

  /** Runs work until it ends or the thread is interrupted. The interrupt stays pending. */
  public static void untilInterrupted(Waiting work) {
    try {
      work.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts a platform thread that an interrupt ends, and that does not keep the JVM running. */
  public static Thread daemon(String name, Waiting work) {
    return Thread.ofPlatform().daemon().name(name).start(() -> untilInterrupted(work));
  }

  /** Runs a task after each pause, until the thread is interrupted. The interrupt stays pending. */
  public static void repeat(long pauseMillis, Runnable task) {
    try {
      while (true) {
        Thread.sleep(pauseMillis);
        task.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for the end of a thread, or for an interrupt, which stays pending. */
  public static void join(Thread thread) {
    untilInterrupted(thread::join);
  }

  /** Runs a clean-up to its end, even if the caller is interrupted. The interrupt stays pending. */
  public static void finish(Runnable cleanUp) {
    finish(cleanUp, Long.MAX_VALUE);
  }

  /**
   * Like {@link #finish(Runnable)}, but passes an interrupt on after {@code graceMillis}, and gives
   * up after twice that time.
   */
  public static void finish(Runnable work, long graceMillis) {
    FutureTask<Boolean> task = new FutureTask<>(work, true);
    Thread thread = Thread.ofPlatform().daemon().name("clean-up").start(task);
    boolean interrupted = false;
    boolean passedOn = false;
    try {
      while (true) {
        try {
          task.get(interrupted ? graceMillis : Long.MAX_VALUE, TimeUnit.MILLISECONDS);
          return;
        } catch (InterruptedException e) {
          interrupted = true;
        } catch (TimeoutException e) {
          if (passedOn) {
            return;
          }
          thread.interrupt();
          passedOn = true;
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException trouble
          ? trouble
          : new IllegalStateException(e.getCause());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
