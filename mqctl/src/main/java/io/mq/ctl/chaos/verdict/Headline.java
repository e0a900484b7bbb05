package io.mq.ctl.chaos.verdict;

import io.mq.shared.check.Accounting;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The first sentence of a verdict: what it took, what happened, and how often. For example, {@code
 * No fault needed: two overlapping gets took the same message (523 doubled, 477 lost).}
 *
 * @param cause what it took; empty if the evidence does not tell
 */
record Headline(HistoryVerdict history, Violation worst, String cause) {

  String sentence() {
    return title() + (counts().isEmpty() ? "" : " (" + counts() + ")") + ".";
  }

  /** Returns the sentence without its counts and its full stop. */
  String title() {
    String pattern = pattern();
    if (!cause.isEmpty()) {
      return cause + ": " + pattern;
    }
    return Character.toUpperCase(pattern.charAt(0)) + pattern.substring(1);
  }

  private String pattern() {
    String things = history.isOfQueue() ? "messages" : "values";
    if (worst.kind() == Violation.Kind.LOST) {
      return "acknowledged " + things + " are gone";
    }
    String lacking = worst.operations().getLast().node();
    if (worst.kind().name().equals("MISSING") && lacking != null) {
      return "values that other nodes have are missing on " + lacking;
    }
    if (worst.kind() == Violation.Kind.DUPLICATE) {
      return haveOverlappingGets()
          ? "two overlapping gets took the same message"
          : things + " came out twice";
    }
    if (worst.kind() == Violation.Kind.PHANTOM) {
      if (worst.operations().stream().anyMatch(each -> each.outcome() == Operation.Outcome.FAIL)) {
        return things + " came out that had been refused";
      }
      if (List.of("add", "enqueue", "write").contains(worst.operations().getLast().f())
          && worst.operations().getLast().topic().equals(worst.topic())) {
        return things + " came out before they were put";
      }
      return otherTopic()
          .map(topic -> "a message put to " + topic + " came out of " + worst.topic())
          .orElse(things + " came out that were never put");
    }
    return worst.kind().headline();
  }

  private boolean haveOverlappingGets() {
    List<Operation> gets =
        worst.operations().stream().filter(o -> o.kind() == Operation.Kind.DEQUEUE).toList();
    return gets.size() == 2 && gets.getLast().callIndex() < gets.getFirst().returnIndex();
  }

  private Optional<String> otherTopic() {
    Object value = worst.operations().getLast().value();
    return history.history().operations().stream()
        .filter(o -> o.kind() == Operation.Kind.ENQUEUE && Objects.equals(o.value(), value))
        .map(Operation::topic)
        .filter(topic -> !topic.equals(worst.topic()))
        .findFirst();
  }

  /** Returns a text such as {@code 523 doubled, 477 lost}, which may be empty. */
  String counts() {
    Accounting counts = history.report().accounting();
    List<String> parts = new ArrayList<>();
    add(parts, counts.lost(), "lost");
    add(parts, counts.duplicated(), "doubled");
    add(parts, counts.phantoms(), "invented");
    add(parts, counts.reordered(), "out of order");
    return String.join(", ", parts);
  }

  private static void add(List<String> parts, long count, String what) {
    if (count > 0) {
      parts.add(count + " " + what);
    }
  }
}
