package io.mq.node.queue.command;

/**
 * Identifies one delivery of a leased message (lesson 35).
 *
 * @param messageId position of the message in its topic, from 1 on
 * @param attempt 1 for the first delivery
 * @param tag names the cluster that has issued the receipt; see {@link ClusterIdentity}
 */
public record Receipt(long messageId, int attempt, int tag) {

  /** The tag of a cluster without an identity, and of every answer but that to a lease. */
  public static final int NO_TAG = 0;

  /** Creates a receipt without a tag. */
  public Receipt(long messageId, int attempt) {
    this(messageId, attempt, NO_TAG);
  }

  /** Returns what follows the attempt in the texts that clients get: a dash and the tag, if any. */
  public String suffix() {
    return tag == NO_TAG ? "" : "-" + Integer.toHexString(tag);
  }

  @Override
  public String toString() {
    return messageId + "#" + attempt + suffix();
  }
}
