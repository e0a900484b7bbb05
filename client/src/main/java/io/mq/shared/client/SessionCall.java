package io.mq.shared.client;

import java.util.concurrent.TimeUnit;

/**
 * The place of a call in the order of its session, and its time on the {@link SessionClock}.
 *
 * @param topic that it puts messages into; null if it is no put
 * @param heldBefore how long the session had waited for callbacks before this call
 */
record SessionCall(long number, String topic, long start, long timeout, long heldBefore) {

  /** A call with less time left is refused, because an attempt would only leave it unknown. */
  private static final long MIN_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  long deadline() {
    return start + timeout;
  }

  /** Returns the last moment to send it. */
  long expires() {
    return deadline() - Math.min(MIN_ATTEMPT_NANOS, timeout / 2);
  }

  /** Returns how much longer it can wait for callbacks: in all, a tenth of the time it has left. */
  long timeForCallbacks(long now, long held) {
    return (deadline() - now) / 10 - (held - heldBefore);
  }

  /**
   * Returns how much longer an earlier call may wait for room in its topic, so that this one keeps
   * half its time. Only a put may take more than half the time of the earlier one.
   */
  long timeForRoom(SessionCall earlier, long now) {
    if (topic == null) {
      return Math.max(untilHalfTime(now), earlier.untilHalfTime(now));
    }
    return topic.equals(earlier.topic) ? Long.MAX_VALUE : untilHalfTime(now);
  }

  private long untilHalfTime(long now) {
    return start + timeout / 2 - now;
  }
}
