package io.mq.shared.backup;

/**
 * A deduplication id, or a body, that a topic remembers. Its message may be gone.
 *
 * @param messageId id of the message that was put with it
 * @param untilMillis log time at which it is forgotten
 * @param high first half of its 128-bit hash
 * @param low second half
 */
public record BackupId(long messageId, long untilMillis, long high, long low) {

  /** The first version of the format that has such ids. */
  public static final int SINCE_VERSION = 3;
}
