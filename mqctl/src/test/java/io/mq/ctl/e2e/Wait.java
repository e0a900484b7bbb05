package io.mq.ctl.e2e;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions, never for luck: each wait has a deadline and says what it waited for. */
final class Wait {

  private static final long MIN_PAUSE_MILLIS = 10;
  private static final long MAX_PAUSE_MILLIS = 200;

  private Wait() {}

  static void until(String what, Duration most, BooleanSupplier condition)
      throws InterruptedException {
    value(what, most, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
  }

  /** Fails if a condition becomes false within a time. */
  static void throughout(String what, Duration time, BooleanSupplier condition)
      throws InterruptedException {
    long endNanos = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < endNanos) {
      if (!condition.getAsBoolean()) {
        throw new AssertionError("not for " + time.toMillis() + " ms: " + what);
      }
      Thread.sleep(MAX_PAUSE_MILLIS);
    }
  }

  static <T> T value(String what, Duration most, Supplier<Optional<T>> source)
      throws InterruptedException {
    long deadline = System.nanoTime() + most.toNanos();
    while (true) {
      long startNanos = System.nanoTime();
      Optional<T> value = source.get();
      if (value.isPresent()) {
        return value.get();
      }
      if (System.nanoTime() > deadline) {
        throw new AssertionError("not within " + most.toMillis() + " ms: " + what);
      }
      // An expensive check runs less often, or it would slow down what it waits for.
      long checkMillis = (System.nanoTime() - startNanos) / 1_000_000;
      Thread.sleep(Math.clamp(5 * checkMillis, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
    }
  }
}
