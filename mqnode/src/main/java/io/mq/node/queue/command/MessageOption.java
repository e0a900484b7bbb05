package io.mq.node.queue.command;

/** An option of a message that has an effect only in topics with the setting for it. */
public enum MessageOption {
  GROUP(1),
  DEDUPLICATION_ID(2);

  /** Stands for the option in snapshots and hashes. */
  public final int bit;

  MessageOption(int bit) {
    this.bit = bit;
  }

  /** Returns true if a message has the option. */
  public boolean isIn(Message message) {
    return switch (this) {
      case GROUP -> message.group().isPresent();
      case DEDUPLICATION_ID -> message.deduplicationId().isPresent();
    };
  }

  /** Returns true if the option has an effect in a topic with these settings. */
  public boolean isHonouredBy(TopicSettings settings) {
    return switch (this) {
      case GROUP -> settings.ordered();
      case DEDUPLICATION_ID -> settings.deduplication() != TopicSettings.Deduplication.OFF;
    };
  }
}
