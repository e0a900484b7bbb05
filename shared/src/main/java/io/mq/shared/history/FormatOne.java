package io.mq.shared.history;

import java.util.List;

/**
 * Converts the values of format 1, which were all text, to JSON values. Two values are equal
 * afterwards if and only if their texts were, so a history keeps its verdict.
 */
final class FormatOne {

  private static final List<String> OPERATIONS =
      List.of(
          "enqueue",
          "dequeue",
          "create-topic",
          "read",
          "write",
          "cas",
          "add",
          "final-read",
          "generate",
          "echo",
          "acquire",
          "release");

  private static final List<String> WORKLOADS_WITH_SETS =
      List.of("g-set", "broadcast", "at-least-once-queue");

  private FormatOne() {}

  /**
   * Returns the value of an event.
   *
   * @throws IllegalArgumentException if the format has no such operation, or it lacks its value
   */
  static Object value(
      String workload, HistoryEvent.Type type, String f, String topic, String text) {
    if (!OPERATIONS.contains(f)) {
      throw new IllegalArgumentException(
          "f is one of " + String.join(", ", OPERATIONS) + "; got \"" + f + "\"");
    }
    if (f.equals("echo")) {
      return type == HistoryEvent.Type.INVOKE ? topic : text;
    }
    if (text == null) {
      if (f.equals("add") && type == HistoryEvent.Type.INVOKE) {
        throw new IllegalArgumentException("add is invoked without a value");
      }
      return null;
    }
    if (workload.equals("queue")) {
      return f.equals("cas") ? Values.ofWords(text) : text;
    }
    boolean readsSet = f.endsWith("read") && WORKLOADS_WITH_SETS.contains(workload);
    return readsSet || f.equals("cas") ? Values.ofWords(text) : Values.ofText(text);
  }
}
