package io.mq.ctl.checker.txn;

import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Decides small histories without any graph. It tries each outcome of the unknown transactions and
 * each order of the commits, executes them, and asks whether the level allows what each read saw.
 */
final class ExhaustiveTwin {

  private record Step(boolean isRead, Object key, Object value) {}

  private final List<Operation> history;
  private final Model model;
  private final Level level;

  ExhaustiveTwin(List<Operation> history, Model model, Level level) {
    this.history = history;
    this.model = model;
    this.level = level;
  }

  boolean isValid() {
    List<Step> writes =
        history.stream().flatMap(t -> steps(t).stream()).filter(s -> !s.isRead()).toList();
    for (Step read : reads()) {
      List<?> values = values(read);
      if (values.stream().distinct().count() < values.size()
          || !values.stream()
              .allMatch(each -> writes.contains(new Step(false, read.key(), each)))) {
        return false;
      }
    }
    List<Operation> candidates = history.stream().filter(t -> t.outcome() != Outcome.FAIL).toList();
    return search(List.of(), candidates);
  }

  private List<Step> reads() {
    return history.stream().flatMap(t -> steps(t).stream()).filter(Step::isRead).toList();
  }

  /** Returns the writes, and the reads if their results are known. */
  private static List<Step> steps(Operation transaction) {
    boolean isOk = transaction.outcome() == Outcome.OK;
    return ((List<?>) (isOk ? transaction.result() : transaction.argument()))
        .stream()
            .map(each -> (List<?>) each)
            .map(parts -> new Step(parts.get(0).equals("r"), parts.get(1), parts.get(2)))
            .filter(step -> isOk || !step.isRead())
            .toList();
  }

  private List<?> values(Step read) {
    if (read.value() == null) {
      return List.of();
    }
    return model == Model.LIST ? (List<?>) read.value() : List.of(read.value());
  }

  private boolean search(List<Operation> order, List<Operation> left) {
    if (left.stream().noneMatch(t -> t.outcome() == Outcome.OK) && isCompleteOrderValid(order)) {
      return true;
    }
    for (Operation next : left) {
      List<Operation> rest = new ArrayList<>(left);
      rest.removeIf(each -> each.op() == next.op());
      List<Operation> longer = new ArrayList<>(order);
      longer.add(next);
      if (mayCommit(order, next) && search(longer, rest)) {
        return true;
      }
    }
    return false;
  }

  private boolean mayCommit(List<Operation> before, Operation next) {
    List<Operation> earlier = history.stream().filter(t -> mustPrecede(t, next)).toList();
    if (!before.containsAll(earlier)) {
      return false;
    }
    return switch (level.isolation()) {
      case READ_UNCOMMITTED -> true;
      case READ_COMMITTED -> readsCommitted(before, next);
      case SNAPSHOT_ISOLATION -> {
        // The snapshot may be old, as long as no other transaction has since written a key that
        // this one writes, or had to precede it.
        for (int size = before.size(); ; size--) {
          if (readsSnapshot(before.subList(0, size), next)) {
            yield true;
          }
          if (size == 0
              || conflict(before.get(size - 1), next)
              || earlier.contains(before.get(size - 1))) {
            yield false;
          }
        }
      }
      default -> readsSnapshot(before, next);
    };
  }

  private boolean mustPrecede(Operation first, Operation second) {
    return first.outcome() == Outcome.OK
        && first.returnIndex() < second.callIndex()
        && switch (level.order()) {
          case ANY -> false;
          case SESSION -> first.process().equals(second.process());
          case REAL_TIME -> true;
        };
  }

  private static boolean conflict(Operation a, Operation b) {
    return steps(a).stream()
        .anyMatch(x ->
            !x.isRead() && steps(b).stream().anyMatch(y -> !y.isRead() && y.key().equals(x.key())));
  }

  private void apply(Map<Object, List<Object>> state, Step write) {
    List<Object> values = state.computeIfAbsent(write.key(), _ -> new ArrayList<>());
    if (model == Model.REGISTER) {
      values.clear();
    }
    values.add(write.value());
  }

  private Map<Object, List<Object>> state(List<Operation> committed) {
    Map<Object, List<Object>> state = new HashMap<>();
    committed.forEach(
        t -> steps(t).stream().filter(s -> !s.isRead()).forEach(s -> apply(state, s)));
    return state;
  }

  private boolean sees(Step read, Map<Object, List<Object>> state) {
    return values(read).equals(state.getOrDefault(read.key(), List.of()));
  }

  private boolean readsSnapshot(List<Operation> snapshot, Operation transaction) {
    Map<Object, List<Object>> state = state(snapshot);
    for (Step step : steps(transaction)) {
      if (!step.isRead()) {
        apply(state, step);
      } else if (!sees(step, state)) {
        return false;
      }
    }
    return true;
  }

  /** Each read sees some committed state, or the last one with some of its own earlier writes. */
  private boolean readsCommitted(List<Operation> before, Operation transaction) {
    List<Map<Object, List<Object>>> states = new ArrayList<>();
    for (int size = 0; size <= before.size(); size++) {
      states.add(state(before.subList(0, size)));
    }
    for (Step step : steps(transaction)) {
      if (!step.isRead()) {
        Map<Object, List<Object>> next = new HashMap<>();
        states.getLast().forEach((key, values) -> next.put(key, new ArrayList<>(values)));
        apply(next, step);
        states.add(next);
      } else if (states.stream().noneMatch(state -> sees(step, state))) {
        return false;
      }
    }
    return true;
  }

  /** Read uncommitted only demands that the acknowledged writers of a key came in this order. */
  private boolean isCompleteOrderValid(List<Operation> order) {
    if (level != Level.READ_UNCOMMITTED) {
      return true;
    }
    Map<Step, Integer> places = new HashMap<>();
    for (int i = 0; i < order.size(); i++) {
      for (Step step : steps(order.get(i))) {
        if (!step.isRead() && order.get(i).outcome() == Outcome.OK) {
          places.put(step, i);
        }
      }
    }
    return model == Model.LIST ? areListsInOrder(places) : areUpdatesInOrder(order, places);
  }

  private boolean areListsInOrder(Map<Step, Integer> places) {
    Map<Object, List<?>> longest = new HashMap<>();
    reads()
        .forEach(
            read -> longest.merge(read.key(), values(read), (a, b) -> b.size() > a.size() ? b : a));
    return longest.entrySet().stream()
        .map(list ->
            list.getValue().stream()
                .map(value -> places.get(new Step(false, list.getKey(), value)))
                .filter(Objects::nonNull)
                .toList())
        .allMatch(writers -> writers.equals(writers.stream().sorted().toList()));
  }

  private static boolean areUpdatesInOrder(List<Operation> order, Map<Step, Integer> places) {
    for (int i = 0; i < order.size(); i++) {
      Map<Object, Integer> seen = new HashMap<>();
      for (Step step : steps(order.get(i))) {
        if (step.isRead()) {
          seen.merge(
              step.key(),
              places.getOrDefault(new Step(false, step.key(), step.value()), -1),
              Math::max);
        } else if (seen.getOrDefault(step.key(), -1) > i) {
          return false;
        }
      }
    }
    return true;
  }
}
