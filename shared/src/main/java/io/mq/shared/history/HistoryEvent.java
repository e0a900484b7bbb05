package io.mq.shared.history;

import java.util.Locale;

/** One line of a history after its header. */
public sealed interface HistoryEvent {

  /** The {@code type} of an event. */
  enum Type {
    /** The request is about to be sent. */
    INVOKE,
    /** The operation took effect. */
    OK,
    /** The operation did not take effect and never will. */
    FAIL,
    /** The client does not know whether the operation took effect. */
    INFO;

    /** Returns the name in a history file. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses the name in a history file.
     *
     * @throws IllegalArgumentException if it is unknown
     */
    public static Type of(String name) {
      return switch (name) {
        case "invoke" -> INVOKE;
        case "ok" -> OK;
        case "fail" -> FAIL;
        case "info" -> INFO;
        default ->
            throw new IllegalArgumentException(
                "type is invoke, ok, fail or info; got \"" + name + "\"");
      };
    }
  }

  /** The process name of every fault event. */
  String NEMESIS = "nemesis";

  /** The position in the order of all events; increases from line to line. */
  long index();

  /** Nanoseconds since the run began. For information only: {@link #index} defines the order. */
  long timeNanos();

  /** Connects the beginning and the end of an operation or fault; unique in the history. */
  long op();

  /**
   * The beginning or the end of a client's operation.
   *
   * @param process the client; continues under a new name after {@code info}
   * @param f the name of the operation
   * @param topic the topic, key or other object
   * @param value the argument at the beginning; at the end the result, if the operation has one
   * @param node the node that responded or was asked, or null
   * @param status the HTTP status, or 0
   * @param error why it failed or is unknown, or null
   */
  record OperationEvent(
      long index,
      long timeNanos,
      String process,
      long op,
      Type type,
      String f,
      String topic,
      Object value,
      String node,
      int status,
      String error)
      implements HistoryEvent {}

  /**
   * The beginning (first event of its {@code op}) or the end (second) of a fault.
   *
   * @param op -1 for a single event
   * @param action such as {@code isolate}
   * @param detail a description, or null
   * @param node the victims, or null
   */
  record FaultEvent(long index, long timeNanos, long op, String action, String detail, String node)
      implements HistoryEvent {}
}
