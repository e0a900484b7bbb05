package io.mq.node.queue.command;

/**
 * Log times in the life of a message, beside that of its put. Each may be {@link #NEVER}.
 *
 * @param enqueuedMillis when it entered its topic, if it was moved there and counts as new, or if
 *     it waits for the delay of an ordered topic
 * @param firstLeaseMillis its first lease; a dead letter keeps that of the topic it comes from
 * @param lastLeaseMillis the start of its latest lease, which extensions do not change
 */
public record MessageTimes(long enqueuedMillis, long firstLeaseMillis, long lastLeaseMillis) {
  /** Stands for a time that is not recorded. */
  public static final long NEVER = -1;

  /** The times of a message that was only put. */
  public static final MessageTimes NONE = new MessageTimes(NEVER, NEVER, NEVER);

  /** Returns {@link #NONE} itself if nothing is recorded, which takes no memory. */
  public static MessageTimes of(long enqueuedMillis, long firstLeaseMillis, long lastLeaseMillis) {
    MessageTimes times = new MessageTimes(enqueuedMillis, firstLeaseMillis, lastLeaseMillis);
    return times.equals(NONE) ? NONE : times;
  }

  /** Returns the times of a message that enters its topic. */
  public MessageTimes enqueuedAt(long timeMillis) {
    return new MessageTimes(timeMillis, firstLeaseMillis, lastLeaseMillis);
  }

  /** Returns the times after one more lease. */
  public MessageTimes leasedAt(long timeMillis) {
    return new MessageTimes(
        enqueuedMillis, firstLeaseMillis == NEVER ? timeMillis : firstLeaseMillis, timeMillis);
  }
}
