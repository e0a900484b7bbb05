package io.mq.ctl.checker.workload;

import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds and checks the value with which the registers of transactions start. */
final class TransactionStart {

  private TransactionStart() {}

  /** Returns true if a read of this value can only have found a register that was not written. */
  static boolean isUnambiguous(History history, Object start) {
    Set<List<?>> reads =
        steps(history, "r")
            .filter(read -> read.getLast() == null || start.equals(read.getLast()))
            .collect(Collectors.toSet());
    return reads.stream().noneMatch(read -> read.getLast() == null)
        && steps(history, "w").noneMatch(reads::contains);
  }

  /** Returns true if a read of a value began before any write to its key had been committed. */
  static boolean isReadFirst(History history, Object value) {
    Map<Object, Long> firstCommits = new HashMap<>();
    for (Operation transaction : history.operations()) {
      for (Object step : Values.elements(transaction.result())) {
        List<?> parts = Values.elements(step);
        if (isStep(step, "w")) {
          firstCommits.merge(parts.get(1), transaction.returnIndex(), Math::min);
        } else if (isStep(step, "r")
            && value.equals(parts.getLast())
            && transaction.callIndex() < firstCommits.getOrDefault(parts.get(1), Operation.NEVER)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the only value that was read from keys to which it was never written, if any. */
  static Optional<Object> guess(History history) {
    // The usual case, which needs no table of what may be millions of reads.
    if (steps(history, "r").anyMatch(read -> read.getLast() == null)) {
      return Optional.empty();
    }
    Set<List<?>> unwritten = steps(history, "r").collect(Collectors.toCollection(HashSet::new));
    steps(history, "w").forEach(unwritten::remove);
    List<?> values = unwritten.stream().map(List::getLast).distinct().limit(2).toList();
    return values.size() == 1 ? Optional.of(values.getFirst()) : Optional.empty();
  }

  /** Returns the key and value of each write, or of each read of a transaction that committed. */
  private static Stream<List<?>> steps(History history, String name) {
    return history.operations().stream()
        .filter(transaction -> name.equals("w") || transaction.outcome() == Outcome.OK)
        .flatMap(o -> Values.elements(name.equals("w") ? o.argument() : o.result()).stream())
        .filter(step -> isStep(step, name))
        .map(step -> ((List<?>) step).subList(1, 3));
  }

  private static boolean isStep(Object step, String name) {
    return step instanceof List<?> parts && parts.size() == 3 && name.equals(parts.getFirst());
  }
}
