package io.mq.node.queue.command;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state machine's answer to a {@link Command} or a {@link Query}. */
public sealed interface Result {

  /** The topic was created, changed or deleted. */
  record TopicChanged() implements Result {}

  /**
   * Messages were appended, with consecutive ids except for duplicates.
   *
   * @param firstMessageId id of the first message that is not a duplicate
   * @param count number of messages in the put
   * @param duplicates positions of duplicates in the put, and the ids of the messages they repeat
   */
  record Appended(long firstMessageId, int count, SortedMap<Integer, Long> duplicates)
      implements Result {

    /** Copies the duplicates. */
    public Appended {
      duplicates =
          duplicates.isEmpty()
              ? Collections.emptySortedMap()
              : Collections.unmodifiableSortedMap(new TreeMap<>(duplicates));
    }

    /** Creates an answer without duplicates. */
    public Appended(long firstMessageId, int count) {
      this(firstMessageId, count, Collections.emptySortedMap());
    }

    /** Returns the id of the message at a position in the put, from 0 on. */
    public long messageId(int position) {
      Long earlier = duplicates.get(position);
      return earlier == null
          ? firstMessageId + position - duplicates.headMap(position).size()
          : earlier;
    }
  }

  /** The number of messages that a {@link Command.Purge} removed or a redrive moved. */
  record Counted(long messages) implements Result {}

  /**
   * One or more messages, in queue order, as the state machine answers. Clients get {@link
   * Messages}.
   */
  record References(List<Reference> messages) implements Result {
    /** Copies the list. */
    public References {
      messages = List.copyOf(messages);
    }
  }

  /** A delivered message that is in the log. */
  record Reference(
      Receipt receipt,
      BodyRef body,
      Optional<DeadLetter> deadLetter,
      MessageTimes times,
      AheadLeases ahead) {}

  /** One or more messages, in queue order. */
  record Messages(List<Delivered> messages) implements Result {
    /** Copies the list. */
    public Messages {
      messages = List.copyOf(messages);
    }
  }

  /** A delivered message. Attempt 0 means that it was removed, not leased. */
  record Delivered(
      Receipt receipt,
      StoredMessage stored,
      Optional<DeadLetter> deadLetter,
      MessageTimes times,
      AheadLeases ahead) {

    /** Returns the number of this attempt, without the leases that were returned unhandled. */
    public int attempt() {
      return receipt.attempt() - ahead.returned();
    }

    /** Returns the body. */
    public Body body() {
      return stored.message().body();
    }
  }

  /** The receipts that were accepted, and the stale ones that were rejected. */
  record ReceiptsChecked(List<Receipt> honoured, List<Receipt> stale) implements Result {
    /** Copies the lists. */
    public ReceiptsChecked {
      honoured = List.copyOf(honoured);
      stale = List.copyOf(stale);
    }
  }

  /** A session was opened. */
  record SessionOpened(long session) implements Result {}

  /** The session was closed or did not exist any more. */
  record SessionClosed() implements Result {}

  /** All topics in order of creation. */
  record Topics(List<TopicInfo> topics) implements Result {
    /** Copies the list. */
    public Topics {
      topics = List.copyOf(topics);
    }
  }

  /** Statistics and settings of a topic. */
  record TopicInfo(
      String topic,
      long ready,
      long leased,
      long delayed,
      long nextMessageId,
      long bytes,
      TopicSettings settings,
      long binary)
      implements Result {

    /** Returns the number of messages. */
    public long messages() {
      return ready + leased + delayed;
    }
  }

  /** The command changed nothing. */
  record Refused(Refusal reason) implements Result {
    public static final Result BEHIND = new Refused(Refusal.BEHIND);
  }

  /** Returns the size of the messages that the state machine has found for a client. */
  default long deliveredBytes() {
    return this instanceof References(List<Reference> messages)
        ? messages.stream().mapToLong(message -> message.body().size()).sum()
        : 0;
  }

  /** Returns the short form for logs and traces. */
  default String describe() {
    return switch (this) {
      case TopicChanged() -> "done";
      case Appended(long first, int count, _) -> "appended " + count + " from " + first + " on";
      case Counted(long messages) -> messages + " messages";
      case References(List<Reference> messages) ->
          "found " + messages.stream().map(Reference::body).toList();
      case Messages(List<Delivered> messages) ->
          "got " + messages.stream().map(Delivered::body).toList();
      case ReceiptsChecked(List<Receipt> honoured, List<Receipt> stale) ->
          "honoured " + honoured + ", stale " + stale;
      case SessionOpened(long session) -> "session " + session + " opened";
      case SessionClosed() -> "session closed";
      case Topics(List<TopicInfo> topics) -> topics.size() + " topics";
      case TopicInfo info -> info.topic() + " holds " + info.messages();
      case Refused(Refusal reason) -> "refused: " + reason;
    };
  }

  /** The reason for a refusal. */
  enum Refusal {
    TOPIC_EXISTS,
    TOPIC_UNKNOWN,
    /** The limits in the topic's settings do not allow the put. */
    TOPIC_FULL,
    /** A message alone exceeds the limit of a topic that drops its oldest messages. */
    TOO_LARGE,
    /** The settings are not those that the command expects. */
    SETTINGS_CHANGED,
    /** Whether a topic is ordered can change only while it is empty. */
    TOPIC_NOT_EMPTY,
    QUEUE_EMPTY,
    SESSION_UNKNOWN,
    SEQUENCE_TOO_OLD,
    /** The session remembers the answer to another request with this sequence number. */
    SEQUENCE_REUSED,
    /** A faithful topic was purged or deleted less than a minute ago. */
    TOO_SOON,
    SESSIONS_FULL,
    /**
     * The topic has more overdue work than one command may do, or its next message must be checked
     * first. The leader repeats the command.
     */
    BEHIND,
    /** Too many messages come before those that a peek asks for. */
    TOO_FAR;

    /** Returns true if clients are told to send the same request again. */
    public boolean isTransient() {
      return this == TOPIC_FULL
          || this == SETTINGS_CHANGED
          || this == SESSIONS_FULL
          || this == BEHIND;
    }
  }
}
