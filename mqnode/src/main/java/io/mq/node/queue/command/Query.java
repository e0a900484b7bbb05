package io.mq.node.queue.command;

/** A read-only request to the queues. */
public sealed interface Query {

  /** Lists all topics. */
  record ListTopics() implements Query {}

  /** Returns the statistics of a topic. */
  record ShowTopic(String topic) implements Query {}

  /** Lists the topics from which a topic has dead letters, or will get them. */
  record ListOrigins(String topic) implements Query {}

  /** Lists a topic and then its subscribers, or nothing if it does not exist. */
  record ListReceivers(String topic) implements Query {}

  /** Returns the first {@code max} ready messages with ids above {@code after}, and keeps them. */
  record Peek(String topic, int max, long after) implements Query {

    /** So many ready messages may come before {@code after}. The node has to read them all. */
    public static final int MAX_SKIPPED = 100_000;

    /** Begins at the head of the topic. */
    public Peek(String topic, int max) {
      this(topic, max, 0);
    }
  }

  /** Returns the first message of a topic, whether it is ready, leased or delayed. */
  record Oldest(String topic) implements Query {}

  /** Counts the messages with an id that were delivered before: 1, or 0 if it was removed. */
  record FindDelivered(String topic, long messageId) implements Query {}

  /** Counts the requests of a session with a sequence number that have had an answer: 1 or 0. */
  record FindAnswered(long session, long sequence) implements Query {}

  /** Counts 1 if a subscriber of a topic honoured an option until it changed or left, or else 0. */
  record FindFormerSubscriber(String topic, MessageOption option) implements Query {}

  /** Counts the milliseconds of log time. */
  record ShowTime() implements Query {}

  /** Returns the short form for logs and traces. */
  default String describe() {
    return switch (this) {
      case ShowTime() -> "time";
      case ListTopics() -> "topics";
      case ShowTopic(String topic) -> "show " + topic;
      case ListOrigins(String topic) -> "origins of " + topic;
      case ListReceivers(String topic) -> "receivers of " + topic;
      case Peek(String topic, int max, long after) ->
          "peek " + topic + " up to " + max + (after == 0 ? "" : " after #" + after);
      case FindAnswered(long session, long sequence) -> "find " + session + "/" + sequence;
      case FindFormerSubscriber(String topic, _) -> "former subscribers of " + topic;
      case Oldest(String topic) -> "oldest of " + topic;
      case FindDelivered(String topic, long messageId) -> "find " + topic + " #" + messageId;
    };
  }
}
