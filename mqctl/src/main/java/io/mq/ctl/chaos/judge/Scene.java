package io.mq.ctl.chaos.judge;

import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * When a violation arose, as closely as the history shows it.
 *
 * @param first the earliest operation of the evidence; for a loss, the one that proves the value
 * @param last the operation that made the violation visible
 * @param lastSeen for a loss, the last operation that still had the value; else {@code first}
 */
record Scene(Operation first, Operation last, Operation lastSeen) {
  private static final Set<String> LOSSES = Set.of("LOST", "VANISHED", "MISSING", "LOST_WRITE");

  static boolean isLoss(Violation violation) {
    return LOSSES.contains(violation.kind().name());
  }

  static Scene of(Violation violation, History history) {
    List<Operation> operations = violation.operations();
    Operation first = operations.getFirst();
    Operation last = operations.stream().max(Comparator.comparingLong(Scene::endIndex)).get();
    Scene whole = new Scene(first, last, first);
    return isLoss(violation) ? whole.narrowed(history) : whole;
  }

  /**
   * The loss of an element is proven by a final read, long after it happened. The reads in between
   * tell when: a node returned the element, and then no longer did.
   */
  private Scene narrowed(History history) {
    if (!(last.result() instanceof List<?> left) || !last.f().equals("final-read")) {
      return this;
    }
    List<Operation> reads =
        history.operations().stream()
            .filter(each -> each.topic().equals(last.topic()) && each.outcome() == Outcome.OK)
            .filter(each -> each.f().endsWith("read") && each.result() instanceof List)
            .filter(each -> each.callIndex() > first.returnIndex())
            .toList();
    Optional<Object> missing = element(left);
    if (missing.isEmpty()) {
      return this;
    }
    Object element = missing.get();
    boolean survives =
        reads.stream().anyMatch(read -> read.f().equals("final-read") && has(read, element));
    Operation seen =
        reads.stream()
            .filter(read -> !survives || Objects.equals(read.node(), last.node()))
            .filter(read -> has(read, element))
            .reduce(first, (_, later) -> later);
    String holder = survives ? last.node() : seen.node();
    Operation gone =
        reads.stream()
            .filter(read -> read.callIndex() > seen.returnIndex())
            .filter(read -> Objects.equals(read.node(), holder) && !has(read, element))
            .findFirst()
            .orElse(last);
    return new Scene(first, gone, seen);
  }

  /** Returns an element that the first operation proves, and that is not among those left. */
  private Optional<Object> element(List<?> left) {
    if (first.f().equals("add")) {
      return Optional.ofNullable(first.argument());
    }
    List<Object> read = new ArrayList<>(first.result() instanceof List<?> all ? all : List.of());
    read.removeAll(left);
    return read.stream().filter(Objects::nonNull).findFirst();
  }

  private static boolean has(Operation read, Object element) {
    return ((List<?>) read.result()).contains(element);
  }

  private static long endIndex(Operation operation) {
    return operation.returnNanos() == Operation.NEVER
        ? operation.callIndex()
        : operation.returnIndex();
  }

  long fromNanos() {
    return first.callNanos();
  }

  long toNanos() {
    return last.endNanos();
  }
}
