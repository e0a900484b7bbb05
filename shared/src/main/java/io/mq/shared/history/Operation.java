package io.mq.shared.history;

import java.util.List;
import java.util.Locale;

/**
 * A client's operation from its call to its return. Times are in nanoseconds since the run began.
 *
 * @param op unique in the history
 * @param process the client
 * @param f the name of the operation, such as {@code enqueue}; each workload has its own
 * @param topic the topic, key or other object
 * @param argument what the client sent, as one of the {@link Values}
 * @param result what it got back; null unless the outcome is OK
 * @param callIndex the index of its first event
 * @param returnIndex the index of its last event; in a history, {@link #NEVER} if the outcome is
 *     unknown
 * @param returnNanos {@link #NEVER} if the outcome is unknown
 * @param node the node that responded or was asked, or null
 * @param status the HTTP status, or 0
 * @param error why it failed or is unknown, or null
 */
public record Operation(
    long op,
    String process,
    String f,
    String topic,
    Object argument,
    Object result,
    Outcome outcome,
    long callIndex,
    long callNanos,
    long returnIndex,
    long returnNanos,
    String node,
    int status,
    String error) {

  /** The return of operations whose outcome is unknown. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The operations of queues and registers, which the checkers of linearizability execute. */
  public enum Kind {
    /** Put a message at the end of a topic. */
    ENQUEUE,
    /** Take the first message of a topic. */
    DEQUEUE,
    CREATE_TOPIC,
    READ,
    WRITE,
    /** Compare-and-set. Its argument is a list of the expected and the new value. */
    CAS,
    /** Any other operation, which only its workload understands. */
    OTHER;

    /** Returns the kind of the operations with this name. */
    public static Kind of(String f) {
      return switch (f) {
        case "enqueue" -> ENQUEUE;
        case "dequeue" -> DEQUEUE;
        case "create-topic" -> CREATE_TOPIC;
        case "read" -> READ;
        case "write" -> WRITE;
        case "cas" -> CAS;
        default -> OTHER;
      };
    }

    /** Returns false if the operation is only acknowledged. */
    boolean mayHaveResult() {
      return this == DEQUEUE || this == READ || this == OTHER;
    }

    /** Returns true if this is a valid argument. */
    boolean accepts(Object argument) {
      return switch (this) {
        case ENQUEUE, WRITE -> argument != null;
        case CAS -> argument instanceof List<?> change && change.size() == 2;
        case DEQUEUE, CREATE_TOPIC, READ, OTHER -> true;
      };
    }

    /** Returns the name in a history file, such as {@code create-topic}. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** What a client finally knows about an operation. */
  public enum Outcome {
    /** It took effect. */
    OK,
    /** It did not take effect and never will. */
    FAIL,
    /** It may have taken effect or may still do so. */
    UNKNOWN
  }

  /** Returns what the operation does to a queue or register. */
  public Kind kind() {
    return Kind.of(f);
  }

  /** Returns what was put, written or returned: the argument if there is one, else the result. */
  public Object value() {
    return argument == null ? result : argument;
  }

  /** Returns when the operation ended, or when it began if its end is unknown. */
  public long endNanos() {
    return returnNanos == NEVER ? callNanos : returnNanos;
  }

  /** Returns true for a dequeue that found the topic empty. */
  public boolean foundEmpty() {
    return kind() == Kind.DEQUEUE && outcome == Outcome.OK && result == null;
  }

  /** Returns the elements of the value, such as the expected and new value of a compare-and-set. */
  public List<?> values() {
    return Values.elements(value());
  }

  /** Returns a copy with another name and other values. */
  public Operation with(String otherF, Object otherArgument, Object otherResult) {
    return new Operation(
        op,
        process,
        otherF,
        topic,
        otherArgument,
        otherResult,
        outcome,
        callIndex,
        callNanos,
        returnIndex,
        returnNanos,
        node,
        status,
        error);
  }

  /** Returns a copy as if the response had been lost. */
  public Operation withoutResponse() {
    return ended(Outcome.UNKNOWN, NEVER, NEVER);
  }

  /** Returns a copy with another end, and without a result. */
  public Operation ended(Outcome otherOutcome, long endIndex, long endNanos) {
    return new Operation(
        op,
        process,
        f,
        topic,
        argument,
        null,
        otherOutcome,
        callIndex,
        callNanos,
        endIndex,
        endNanos,
        node,
        status,
        error);
  }

  /**
   * An operation in the words of its workload.
   *
   * @param request what the client asked for, such as {@code acquire k1}
   * @param success how it ended if the outcome is OK, such as {@code got 7}
   */
  public record Phrase(String request, String success) {}

  /** Returns its words, unless its workload has better ones. */
  public Phrase phrase() {
    String got = result == null ? "got nothing" : "got " + Values.show(result);
    return switch (kind()) {
      case ENQUEUE -> new Phrase("put " + argument + " to " + topic, "ok");
      case DEQUEUE ->
          new Phrase("get from " + topic, result == null ? "topic empty" : "got " + result);
      case CREATE_TOPIC -> new Phrase("create topic " + topic, "ok");
      case READ -> new Phrase("read " + topic, got);
      case WRITE ->
          argument == null
              ? new Phrase("delete " + topic, "ok")
              : new Phrase("write " + Values.show(argument) + " to " + topic, "ok");
      case CAS ->
          new Phrase(
              "change %s from %s to %s"
                  .formatted(topic, Values.show(values().get(0)), Values.show(values().get(1))),
              "ok");
      case OTHER ->
          new Phrase(
              f + " " + (argument == null ? topic : Values.show(argument)),
              result == null ? "ok" : got);
    };
  }

  /** Returns a line such as {@code c3 put m7 to orders on n1: 11.90 ms to 12.30 ms, ok}. */
  public String describe() {
    return describe(phrase());
  }

  /** Returns such a line in the words of a workload. */
  public String describe(Phrase phrase) {
    String end =
        switch (outcome) {
          case OK -> " to " + millis(returnNanos) + ", " + phrase.success();
          case FAIL -> " to " + millis(returnNanos) + ", refused";
          case UNKNOWN -> ", outcome unknown";
        };
    return process
        + " "
        + phrase.request()
        + (node == null ? "" : " on " + node)
        + ": "
        + millis(callNanos)
        + end
        + (error == null ? "" : " (" + error + ")");
  }

  /** Formats nanoseconds as {@code 12.30 ms}. */
  public static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.2f ms", nanos / 1e6);
  }
}
