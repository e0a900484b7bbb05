package io.mq.node.server.sqs;

import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result.TopicInfo;
import io.mq.node.queue.command.TopicSettings;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;
import java.util.regex.Pattern;

/** A topic as SQS shows it. */
record Queue(TopicInfo topic) {

  static final String ACCOUNT = "000000000000";
  static final String FIFO_SUFFIX = ".fifo";

  private static final Pattern ID = Pattern.compile("[0-9a-f]{1,16}");
  private static final String NAME = "[A-Za-z0-9_-]{1,80}";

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

  /**
   * Returns true for a FIFO name on a topic that holds messages without keeping groups in order.
   */
  boolean cannotBeFifo() {
    return isFifo() && !topic.settings().ordered() && topic.messages() > 0;
  }

  /** Returns the settings that a topic from another API needs to keep the promises of a queue. */
  TopicSettings neededSettings() {
    TopicSettings settings = topic.settings();
    if (!isFifo()) {
      return settings.acceptsExpired() ? settings : settings.with("acceptsExpired", true);
    }
    if (settings.deduplication() == TopicSettings.Deduplication.OFF) {
      settings = settings.with("deduplication", TopicSettings.Deduplication.BY_ID);
    }
    return settings.ordered() || cannotBeFifo() ? settings : settings.with("ordered", true);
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

  /** Returns the name in an ARN of any region and account. */
  static String nameInArn(String arn) throws SqsException {
    if (!arn.matches("arn:[^:]+:sqs:[^:]*:[^:]*:[^:]+")) {
      throw SqsException.invalid(
          "Arn", arn, "Expected one such as arn:aws:sqs:us-east-1:" + ACCOUNT + ":orders.");
    }
    return arn.substring(arn.lastIndexOf(':') + 1);
  }

  /**
   * Returns a number that no other queue has, not even a later one with the same name, so that ids
   * and receipt handles of deleted queues are not taken for others.
   */
  long id() {
    String id = topic.settings().attributes().get(QueueAttributes.ID);
    return id == null || !ID.matcher(id).matches() ? idOf(name()) : Long.parseUnsignedLong(id, 16);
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
            settings,
            topic.binary()));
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

  /**
   * What a receipt handle contains.
   *
   * @param receivedMillis log time of the delivery, or {@link MessageTimes#NEVER}
   */
  record Handle(Receipt receipt, long receivedMillis) {}

  /** Returns the receipt handle of a delivery. */
  String write(Handle handle) {
    // Without a time, it has the form that older nodes read.
    String time =
        handle.receivedMillis() == MessageTimes.NEVER ? "" : "@" + handle.receivedMillis();
    Receipt receipt = handle.receipt();
    String text =
        Long.toHexString(id())
            + ":"
            + receipt.messageId()
            + ":"
            + receipt.attempt()
            + receipt.suffix()
            + time
            + ":"
            + name();
    return Base64.getUrlEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads a receipt handle, which must be of this queue. */
  Handle read(String handle) throws SqsException {
    try {
      String[] parts =
          new String(Base64.getUrlDecoder().decode(handle), StandardCharsets.UTF_8).split(":", 4);
      if (parts.length == 4 && parts[3].equals(name())) {
        String[] delivery = parts[2].split("@", 2);
        String[] attempt = delivery[0].split("-", 2);
        Receipt receipt =
            new Receipt(
                Long.parseLong(parts[1]),
                Integer.parseInt(attempt[0]),
                attempt.length == 2 ? Integer.parseInt(attempt[1], 16) : Receipt.NO_TAG);
        // Handles of an earlier queue with the same name are stale, but not invalid.
        return new Handle(
            parts[0].equals(Long.toHexString(id())) ? receipt : new Receipt(0, 0),
            delivery.length == 2 ? Long.parseLong(delivery[1]) : MessageTimes.NEVER);
      }
    } catch (IllegalArgumentException e) {
      // Reported below.
    }
    throw new SqsException(
        SqsError.INVALID_RECEIPT,
        "The input receipt handle \"" + handle + "\" is not a valid receipt handle.");
  }
}
