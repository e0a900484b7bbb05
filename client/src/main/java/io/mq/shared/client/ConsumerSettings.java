package io.mq.shared.client;

/** The settings of an {@link MqConsumer}. Immutable. */
public final class ConsumerSettings {

  /** Stands for pauses that grow with each attempt. */
  static final long GROWING = -1;

  /** One thread, leases of 30 s, and pauses before a retry that grow from a second to a minute. */
  public static final ConsumerSettings DEFAULT = new ConsumerSettings(1, 0, 30_000, GROWING);

  private static final int MAX_THREADS = 1_000;

  /** As many receipts as one request can carry. */
  static final int MAX_UNACKNOWLEDGED = 1_000;

  private static final int USUAL_UNACKNOWLEDGED = 32;
  private static final long MIN_LEASE_MILLIS = 1_000;
  static final long MAX_LEASE_MILLIS = 43_200_000;

  final int threads;
  final long leaseMillis;
  final long retryDelayMillis;

  /** 0 if the user has set none. */
  private final int maxUnacknowledged;

  private ConsumerSettings(
      int threads, int maxUnacknowledged, long leaseMillis, long retryDelayMillis) {
    this.threads = threads;
    this.maxUnacknowledged = maxUnacknowledged;
    this.leaseMillis = leaseMillis;
    this.retryDelayMillis = retryDelayMillis;
  }

  /** Returns a copy that runs the handler on this many threads, from 1 to 1000. */
  public ConsumerSettings withThreads(int count) {
    check("threads", count, 1, MAX_THREADS);
    return new ConsumerSettings(count, maxUnacknowledged, leaseMillis, retryDelayMillis);
  }

  /**
   * Returns a copy that holds at most this many messages, from 1 to 1000, including those that are
   * being handled. Within that limit, a consumer holds only as many as keep its threads busy.
   */
  public ConsumerSettings withMaxUnacknowledged(int messages) {
    check("maxUnacknowledged", messages, 1, MAX_UNACKNOWLEDGED);
    return new ConsumerSettings(threads, messages, leaseMillis, retryDelayMillis);
  }

  /**
   * Returns a copy with another length of leases, from a second to 12 hours: the time after which
   * the messages of a consumer that has died are delivered again. A handler may take longer.
   */
  public ConsumerSettings withLeaseMillis(long millis) {
    check("leaseMillis", millis, MIN_LEASE_MILLIS, MAX_LEASE_MILLIS);
    return new ConsumerSettings(threads, maxUnacknowledged, millis, retryDelayMillis);
  }

  /**
   * Returns a copy that waits this long, up to 12 hours, after every failed attempt. Many failing
   * messages can then starve the rest, which the default prevents.
   */
  public ConsumerSettings withRetryDelayMillis(long millis) {
    check("retryDelayMillis", millis, 0, MAX_LEASE_MILLIS);
    return new ConsumerSettings(threads, maxUnacknowledged, leaseMillis, millis);
  }

  /**
   * Returns the most messages to hold.
   *
   * @param prefetches false if each of them counts as a delivery, so that few are better
   */
  int maxUnacknowledged(boolean prefetches) {
    if (maxUnacknowledged > 0) {
      return maxUnacknowledged;
    }
    return prefetches
        ? MAX_UNACKNOWLEDGED
        : Math.clamp(2L * threads, USUAL_UNACKNOWLEDGED, MAX_UNACKNOWLEDGED);
  }

  private static void check(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be from " + min + " to " + max + "; got " + value);
    }
  }
}
