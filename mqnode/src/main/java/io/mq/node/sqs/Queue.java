package io.mq.node.sqs;

import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result.TopicInfo;
import io.mq.node.queue.command.TopicSettings;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;

/** A topic as SQS shows it. */
record Queue(TopicInfo topic) {

  static final String ACCOUNT = "000000000000";
  static final String FIFO_SUFFIX = ".fifo";

  private static final String NAME = "[A-Za-z0-9_-]{1,80}";
  private static final String ARN_PREFIX = "arn:aws:sqs:us-east-1:" + ACCOUNT + ":";

  /** Returns true if SQS allows the name. Other topics are invisible here. */
  static boolean isName(String name) {
    return name.length() <= 80 && name.replaceFirst("\\.fifo$", "").matches(NAME);
  }

  static boolean isFifo(String name) {
    return name.endsWith(FIFO_SUFFIX);
  }

  String name() {
    return topic.topic();
  }

  boolean isFifo() {
    return isFifo(name());
  }

  /** Returns true if messages of different groups are never duplicates. */
  boolean deduplicatesByGroup() {
    return "messageGroup"
        .equals(topic.settings().attributes().get(QueueAttributes.DEDUPLICATION_SCOPE));
  }

  /** Returns true if this queue sends its dead letters to another one. */
  boolean buries(String other) {
    return topic.settings().deadLetters().filter(to -> to.topic().equals(other)).isPresent();
  }

  static String arn(String name) {
    return ARN_PREFIX + name;
  }

  /** Returns the name in an ARN of any region and account. */
  static String nameInArn(String arn) throws SqsException {
    if (!arn.matches("arn:[^:]+:sqs:[^:]*:[^:]*:[^:]+")) {
      throw SqsException.invalid("Arn", arn, "Expected one such as " + arn("orders") + ".");
    }
    return arn.substring(arn.lastIndexOf(':') + 1);
  }

  /**
   * Returns a number that no other queue has, not even a later one with the same name, so that ids
   * and receipt handles of deleted queues are not taken for others.
   */
  long id() {
    String id = topic.settings().attributes().get(QueueAttributes.ID);
    return id == null ? idOf(name()) : Long.parseUnsignedLong(id, 16);
  }

  /** Returns a number for a topic that was not created through SQS, or was deleted. */
  static long idOf(String topic) {
    return UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
  }

  /** Returns this queue as it would be with other settings. */
  Queue with(TopicSettings settings) {
    return new Queue(
        new TopicInfo(
            topic.topic(),
            topic.ready(),
            topic.leased(),
            topic.delayed(),
            topic.nextMessageId(),
            topic.bytes(),
            settings));
  }

  /** Returns the sequence number of a FIFO message. As at AWS, it does not fit into 64 bits. */
  static String sequenceNumber(long messageId) {
    return BigInteger.valueOf(messageId).setBit(Long.SIZE).toString();
  }

  /** Returns the id that clients see. */
  static String messageId(long queueId, long messageId) {
    long version4 = (queueId & ~0xF000L) | 0x4000L;
    return new UUID(version4, messageId | Long.MIN_VALUE).toString();
  }

  /** Returns the receipt handle of a delivery. */
  String handle(Receipt receipt) {
    String text =
        Long.toHexString(id())
            + ":"
            + receipt.messageId()
            + ":"
            + receipt.attempt()
            + ":"
            + topic.topic();
    return Base64.getUrlEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads a receipt handle, which must be of this queue. */
  Receipt receipt(String handle) throws SqsException {
    try {
      String[] parts =
          new String(Base64.getUrlDecoder().decode(handle), StandardCharsets.UTF_8).split(":", 4);
      if (parts.length == 4 && parts[3].equals(name())) {
        Receipt receipt = new Receipt(Long.parseLong(parts[1]), Integer.parseInt(parts[2]));
        // Handles of an earlier queue with the same name are stale, but not invalid.
        return parts[0].equals(Long.toHexString(id())) ? receipt : new Receipt(0, 0);
      }
    } catch (IllegalArgumentException e) {
      // Reported below.
    }
    throw new SqsException(
        SqsError.INVALID_RECEIPT,
        "The input receipt handle \"" + handle + "\" is not a valid receipt handle.");
  }
}
