package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.mq.shared.wire.Pipelining;

/**
 * Decides how much a consumer prefetches: what its handler will need until the next messages can be
 * there. More would only keep them from other consumers. Pure; not thread-safe.
 */
final class Prefetch {

  /** The messages that wait for a thread, together with those that are asked for. */
  static final long MAX_WAITING_BYTES = Pipelining.MAX_BYTES;

  private static final int MIN_BYTES = 16 << 10;

  /** Larger responses cost the nodes memory, and help only if the way is long. */
  private static final int NEAR_BYTES = 1 << 20;

  private static final long FAR_NANOS = MILLISECONDS.toNanos(10);

  /** How long the bytes of one response may take, beyond the way. */
  private static final long TRANSFER_NANOS = MILLISECONDS.toNanos(250);

  private static final long MIN_RESERVE_NANOS = MILLISECONDS.toNanos(100);
  private static final long MIN_WAIT_NANOS = SECONDS.toNanos(1);
  private static final long UNKNOWN = -1;

  private final int threads;
  private final Link link;
  private long handlerNanos = UNKNOWN;
  private long fetchNanos = UNKNOWN;
  private int maxBytes = 128 << 10;

  /** Whether messages had to be returned since the handler last finished one. */
  private boolean isClogged;

  Prefetch(int threads, Link link) {
    this.threads = threads;
    this.link = link;
  }

  /** Returns how many messages should be running or waiting. */
  int window(boolean isOrdered) {
    if (handlerNanos == UNKNOWN || isClogged) {
      return threads;
    }
    double perNano = (double) threads / Math.max(1, handlerNanos);
    double ahead =
        Math.min(
            Math.ceil(perNano * reserveNanos(isOrdered)),
            Math.floor(perNano * maxWaitNanos(isOrdered) / 2));
    return (int) Math.min(threads + ahead, Pipelining.MAX_MESSAGES);
  }

  /**
   * Returns for how long the messages ahead should last. The next ones of a group come only a round
   * trip after its last acknowledgement, so a longer run keeps its thread busier.
   */
  private long reserveNanos(boolean isOrdered) {
    long run = isOrdered ? 2 * Math.max(MIN_RESERVE_NANOS, 2 * link.fastestNanos()) : 0;
    return Math.max(MIN_RESERVE_NANOS, 2 * fetchNanos()) + run;
  }

  /** Returns how long a message may wait for a thread before it goes back to the topic. */
  long maxWaitNanos(boolean isOrdered) {
    return Math.max(MIN_WAIT_NANOS, reserveNanos(isOrdered) * 5 / 2);
  }

  /** Returns how long it takes to get messages. */
  long fetchNanos() {
    return fetchNanos == UNKNOWN ? link.usualNanos() : fetchNanos;
  }

  /** Returns how many bytes one response should have at most. */
  int maxBytes() {
    return maxBytes;
  }

  /** Returns how much of the consumer's time a message takes: its thread's, or the link's. */
  long cost(long nanos, long bytes, int limit) {
    return Math.max(nanos / threads, fetchNanos() * Math.max(bytes, maxBytes / limit) / maxBytes);
  }

  void handled(long nanos) {
    handlerNanos = handlerNanos == UNKNOWN ? nanos : (7 * handlerNanos + nanos) / 8;
    isClogged = false;
  }

  void clogged() {
    isClogged = true;
  }

  /** Takes the measure of a response. Its time is a range, because the node may have waited. */
  void fetched(long bytes, long leastNanos, long mostNanos) {
    long nanos = Math.clamp(fetchNanos(), leastNanos, mostNanos);
    fetchNanos = fetchNanos == UNKNOWN ? nanos : (3 * fetchNanos + nanos) / 4;
    long enough = 2 * link.fastestNanos() + TRANSFER_NANOS;
    if (leastNanos > 2 * enough) {
      shrink();
    } else if (mostNanos < enough && 2 * bytes >= maxBytes) {
      int most = link.fastestNanos() < FAR_NANOS ? NEAR_BYTES : Pipelining.MAX_BYTES;
      maxBytes = Math.min(2 * maxBytes, most);
    }
  }

  /** Asks for fewer bytes, because the link or the node could not serve so many. */
  void shrink() {
    maxBytes = Math.max(maxBytes / 2, MIN_BYTES);
  }
}
