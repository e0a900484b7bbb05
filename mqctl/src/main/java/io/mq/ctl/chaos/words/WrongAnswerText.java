package io.mq.ctl.chaos.words;

import io.mq.shared.check.Accounting;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The words for what the checker of a workload has found. */
record WrongAnswerText(Wording wording, Violation worst) {
  /** Returns a clause such as {@code two overlapping gets took the same message}. */
  String pattern() {
    String things = wording.history().header().workload().equals("queue") ? "messages" : "values";
    if (worst.kind() == Violation.Kind.LOST) {
      return "acknowledged " + things + " are gone";
    }
    String lacking = worst.operations().getLast().node();
    if (worst.kind().name().equals("MISSING") && lacking != null) {
      return "values that other nodes have are missing on " + wording.name(lacking);
    }
    if (worst.kind() == Violation.Kind.DUPLICATE) {
      return haveOverlappingGets()
          ? "two overlapping gets took the same message"
          : things + " came out twice";
    }
    if (worst.kind() == Violation.Kind.PHANTOM) {
      if (worst.operations().stream().anyMatch(each -> each.outcome() == Operation.Outcome.FAIL)) {
        return things.equals("messages")
            ? "a message was delivered although its put had been refused"
            : "a value was stored although its write had been refused";
      }
      if (List.of("add", "enqueue", "write").contains(worst.operations().getLast().f())
          && worst.operations().getLast().topic().equals(worst.topic())) {
        return things + " came out before they were put";
      }
      return otherTopic()
          .map(topic -> "a message put to " + topic + " came out of " + worst.topic())
          .orElse(things + " came out that were never put");
    }
    if (worst.kind() == Violation.Kind.STALE_READ && isContradictedLater()) {
      return "later answers contradicted a read";
    }
    return worst.kind().headline();
  }

  /** The checker may accuse a read that looked right when it came, and so missed no write. */
  private boolean isContradictedLater() {
    long accused = worst.operations().stream().mapToLong(Operation::returnIndex).max().orElse(0);
    return worst.subHistory().stream().anyMatch(it -> it.callIndex() > accused);
  }

  private boolean haveOverlappingGets() {
    List<Operation> gets =
        worst.operations().stream().filter(o -> o.kind() == Operation.Kind.DEQUEUE).toList();
    return gets.size() == 2 && gets.getLast().callIndex() < gets.getFirst().returnIndex();
  }

  private Optional<String> otherTopic() {
    Object value = worst.operations().getLast().value();
    return wording.history().operations().stream()
        .filter(o -> o.kind() == Operation.Kind.ENQUEUE && Objects.equals(o.value(), value))
        .map(Operation::topic)
        .filter(topic -> !topic.equals(worst.topic()))
        .findFirst();
  }

  /** Returns a text such as {@code 523 doubled, 477 lost}, which may be empty. */
  static String counts(Accounting counts) {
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
