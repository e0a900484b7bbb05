package io.mq.shared.client;

/** The time that the drivers give to the classes that decide. */
final class Clock {

  private static final long ORIGIN = System.nanoTime();

  private Clock() {}

  /** Returns nanoseconds that start near zero, so that times can be compared directly. */
  static long now() {
    return System.nanoTime() - ORIGIN;
  }
}
