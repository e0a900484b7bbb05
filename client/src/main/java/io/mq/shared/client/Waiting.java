package io.mq.shared.client;

import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;

/** Timed waits that an interrupt does not end. */
final class Waiting {

  private Waiting() {}

  /**
   * Waits until something is true, and returns whether it is. The caller holds the lock of {@code
   * signal}. The thread keeps its interrupt.
   */
  static boolean until(Condition signal, BooleanSupplier isTrue, long nanos) {
    long start = System.nanoTime();
    boolean interrupted = false;
    try {
      while (!isTrue.getAsBoolean()) {
        long left = nanos - (System.nanoTime() - start);
        if (left <= 0) {
          return false;
        }
        try {
          signal.awaitNanos(left);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      return true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
