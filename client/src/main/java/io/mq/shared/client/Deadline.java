package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

/** The time of one operation, and its exponential backoff. The first retry is immediate. Pure. */
final class Deadline {

  private static final long MIN_PAUSE_MILLIS = 10;
  private static final long MAX_PAUSE_MILLIS = 200;

  /** A shorter attempt would only end in a misleading "no response". */
  private static final long MIN_ATTEMPT_MILLIS = 50;

  /** False if the time in which a transfer makes progress does not count. */
  final boolean isStrict;

  private final long waitEnd;
  private long end;
  private long pauseMillis;

  Deadline(long now, long timeoutMillis, boolean isStrict) {
    this(now, timeoutMillis, 0, isStrict);
  }

  /**
   * Creates a deadline for a request that waits for messages.
   *
   * @param timeoutMillis time beyond {@code waitMillis} for all attempts
   */
  Deadline(long now, long timeoutMillis, long waitMillis, boolean isStrict) {
    this.isStrict = isStrict;
    this.waitEnd = now + MILLISECONDS.toNanos(waitMillis);
    this.end = waitEnd + MILLISECONDS.toNanos(timeoutMillis);
  }

  long end() {
    return end;
  }

  /** Returns how long a node may still wait for messages. */
  long waitMillis(long now) {
    return Math.max(0, NANOSECONDS.toMillis(waitEnd - now));
  }

  long leftMillis(long now) {
    return NANOSECONDS.toMillis(end - now);
  }

  boolean isOver(long now) {
    return leftMillis(now) < MIN_ATTEMPT_MILLIS;
  }

  /** Gives back time in which there was progress, unless the deadline is strict. */
  void credit(long nanos) {
    end += isStrict ? 0 : nanos;
  }

  long nextPauseMillis(long now) {
    long millis = Math.min(pauseMillis, Math.max(0, leftMillis(now)));
    pauseMillis = Math.clamp(pauseMillis * 2, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
    return millis;
  }
}
