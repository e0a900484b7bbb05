package io.mq.ctl.chaos.workload;

import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets the registers of transactions start with a value. The checker knows only empty ones, so a
 * read of that value becomes a read of nothing.
 */
final class TransactionStart {

  private TransactionStart() {}

  /** Applies the option {@code initial}. Returns empty after saying why that is impossible. */
  static Optional<History> apply(History history, Findings findings) {
    Object start = Options.initial(history.header().options());
    if (start == null || !history.header().workload().equals("txn-rw-register")) {
      return Optional.of(history);
    }
    if (values(history, "w").anyMatch(start::equals)
        || values(history, "r").anyMatch(Objects::isNull)) {
      findings.undecided(
          "registers cannot start at %s if a transaction writes that value or reads nil"
              .formatted(Values.show(start)));
      return Optional.empty();
    }
    return Optional.of(asEmpty(history, start));
  }

  /** Returns the start value that the reads suggest: the only one that was never written. */
  static Optional<Object> guess(History history) {
    Set<Object> unwritten = values(history, "r").collect(Collectors.toCollection(HashSet::new));
    values(history, "w").forEach(unwritten::remove);
    return unwritten.size() == 1
        ? Optional.ofNullable(unwritten.iterator().next())
        : Optional.empty();
  }

  /** Returns what was written, or what was read by transactions that committed. */
  private static Stream<Object> values(History history, String name) {
    return history.operations().stream()
        .filter(transaction -> name.equals("w") || transaction.outcome() == Outcome.OK)
        .flatMap(o -> Values.elements(name.equals("w") ? o.argument() : o.result()).stream())
        .filter(step -> isStep(step, name))
        .map(step -> ((List<?>) step).getLast());
  }

  private static boolean isStep(Object step, String name) {
    return step instanceof List<?> parts && parts.size() == 3 && name.equals(parts.getFirst());
  }

  /** Returns a view, because there may be millions of transactions. */
  static History asEmpty(History history, Object start) {
    List<Operation> view =
        new AbstractList<>() {
          @Override
          public Operation get(int index) {
            Operation o = history.operations().get(index);
            return o.result() instanceof List<?> steps
                ? o.with(o.f(), o.argument(), steps.stream().map(s -> asEmpty(s, start)).toList())
                : o;
          }

          @Override
          public int size() {
            return history.operations().size();
          }
        };
    return new History(history.header(), view, history.faults(), history.truncated());
  }

  private static Object asEmpty(Object step, Object start) {
    return isStep(step, "r") && start.equals(((List<?>) step).getLast())
        ? Arrays.asList("r", ((List<?>) step).get(1), null)
        : step;
  }
}
