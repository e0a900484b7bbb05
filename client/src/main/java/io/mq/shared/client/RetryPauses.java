package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.PriorityQueue;

/**
 * Decides when a failed message comes again. Pure; not thread-safe.
 *
 * <p>It then has its old place, at the head of the topic. With enough failing messages, the first
 * would be back before the last has failed, and no other message would get its turn. So each
 * failure also books twice its cost in a calendar, and a retry waits for the bookings before it.
 * That leaves half of the time to other messages. A pause that the user has set stays as it is.
 *
 * <p>A message waits for its retry on a lease, which takes memory in the nodes. The leader says how
 * many more it has room for. When that room is used up, the consumer stops prefetching, and rests
 * after each failure. It does not stop, because it has to notice when its handler works again.
 */
public final class RetryPauses {

  private static final long FIRST_MILLIS = 1_000;
  private static final long MAX_GROWN_MILLIS = 60_000;

  /**
   * The calendar may stretch the first pause by 2 to this power, and each further one as much
   * again. So a single failure after a long outage does not wait for hours.
   */
  private static final int STRETCH_BITS = 3;

  /** So many may always wait, also before the leader has told its room. */
  private static final int LEAST_WAITING = 4_000;

  private static final int MOST_WAITING = 1_000_000;

  /** All consumers hear of the same room, so each takes only a part, and then asks again. */
  private static final int PARTS = 8;

  static final long REST_NANOS = MILLISECONDS.toNanos(100);

  private final long delayMillis;
  private long bookedUntil;
  private long restsUntil;
  private int maxWaiting = LEAST_WAITING;
  private int part;

  /** When the pauses end. It does not grow beyond {@link #maxWaiting}, which is enough to count. */
  private final PriorityQueue<Long> ends = new PriorityQueue<>();

  /** Creates pauses that grow with each attempt. */
  public RetryPauses() {
    this(ConsumerSettings.GROWING);
  }

  /** Takes the delay of the settings, which may be {@link ConsumerSettings#GROWING}. */
  RetryPauses(long delayMillis) {
    this.delayMillis = delayMillis;
  }

  /** Returns the pause after an attempt, if no other message fails. */
  private long leastMillis(int attempt) {
    return delayMillis != ConsumerSettings.GROWING
        ? delayMillis
        : Math.min(FIRST_MILLIS << Math.clamp(attempt - 1L, 0, 10), MAX_GROWN_MILLIS);
  }

  /** Returns how many more messages may fail before the consumer slows down. */
  int room(long now) {
    while (!ends.isEmpty() && ends.peek() <= now) {
      ends.remove();
    }
    return maxWaiting - ends.size();
  }

  /** Takes the leader's word on how many more messages may wait. */
  void allow(long leadersRoom, long now) {
    int waiting = maxWaiting - room(now);
    part = Math.clamp(leadersRoom / PARTS, 0, Math.min(LEAST_WAITING, MOST_WAITING - waiting));
    maxWaiting = Math.max(LEAST_WAITING, waiting + part);
  }

  /** Returns true if it is time to ask the leader for more room. */
  boolean needsRoom(long now) {
    return room(now) < part / 2;
  }

  /** Returns the time before which the consumer asks for no messages. */
  long restsUntil() {
    return restsUntil;
  }

  /** Notes that a message has begun its pause. */
  void waits(long pauseMillis, long now) {
    boolean isFull = room(now) == 0;
    ends.add(now + MILLISECONDS.toNanos(pauseMillis));
    if (isFull) {
      ends.remove();
      restsUntil = Math.max(restsUntil, now) + REST_NANOS;
    }
  }

  /** Books a failed attempt, and returns its pause. */
  public long pauseMillis(int attempt, long costNanos, long now) {
    long booked = NANOSECONDS.toMillis(bookedUntil - now);
    bookedUntil = Math.max(bookedUntil, now) + 2 * costNanos;
    if (delayMillis != ConsumerSettings.GROWING || booked < FIRST_MILLIS) {
      return leastMillis(attempt);
    }
    // Rounded up, so that messages which fail together share a request.
    long unit = Long.highestOneBit(booked) / 4;
    long stretched =
        Math.min(
            Math.ceilDiv(booked, unit) * unit,
            FIRST_MILLIS << (STRETCH_BITS * Math.clamp(attempt, 1, 10)));
    return Math.clamp(stretched, leastMillis(attempt), ConsumerSettings.MAX_LEASE_MILLIS);
  }
}
