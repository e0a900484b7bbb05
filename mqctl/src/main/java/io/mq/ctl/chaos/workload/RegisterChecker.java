package io.mq.ctl.chaos.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.check.LinearizationSearch.newValue;
import static io.mq.shared.check.LinearizationSearch.seenValue;

import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Conditions;
import io.mq.shared.check.Findings;
import io.mq.shared.check.LinearizationSearch;
import io.mq.shared.check.LinearizationSearch.Result;
import io.mq.shared.check.Model;
import io.mq.shared.check.Model.Register;
import io.mq.shared.check.Violation;
import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a register is linearizable.
 *
 * <p>The evidence of a violation begins as late as possible: with a register that may contain
 * anything, and earlier operations only as far as they may take effect later. Then it loses every
 * read, and every value with all of its operations, that is not needed. A linearizable history
 * remains so without a read, and without a value unless a compare-and-set expected it.
 */
public final class RegisterChecker {

  /** Larger evidence is not minimized further: each step checks all of it again. */
  private static final int MAX_OPERATIONS_TO_MINIMIZE = 200;

  private static final List<Operation.Kind> KINDS =
      List.of(Operation.Kind.READ, Operation.Kind.WRITE, Operation.Kind.CAS);

  private final CheckSettings settings;
  private final Register start;

  /** Creates a checker with these limits, for registers that begin with a value or with null. */
  public RegisterChecker(CheckSettings settings, Object initial) {
    this.settings = settings;
    this.start = new Register(true, initial);
  }

  /** Checks the operations on one key, which must be in the order of their calls. */
  public void check(String key, List<Operation> operations, Findings findings) {
    for (Operation operation : operations) {
      if (!KINDS.contains(operation.kind())) {
        findings.undecided("a register has no operation " + operation.f());
        return;
      }
    }
    List<Operation> effective =
        operations.stream().filter(operation -> operation.outcome() != Outcome.FAIL).toList();
    Optional<Violation> phantom = phantom(key, operations, effective);
    if (phantom.isPresent()) {
      findings.violation(phantom.get());
      return;
    }
    switch (search(effective, start)) {
      case Result.Linearizable _ -> {}
      case Result.Impossible found -> findings.violation(explain(key, effective, found));
      case Result.GaveUp _ ->
          findings.undecided(
              "the search for a valid order of the operations on "
                  + key
                  + " reached its limit; use more keys or fewer clients");
    }
  }

  private Result search(List<Operation> operations, Register initial) {
    return new LinearizationSearch(operations, initial, settings).run();
  }

  /** Finds a value that was seen before anything could write it. */
  private Optional<Violation> phantom(
      String key, List<Operation> operations, List<Operation> effective) {
    Map<Object, Long> firstCalls = new HashMap<>();
    firstCalls.put(start.value(), -1L);
    effective.forEach(o -> firstCalls.putIfAbsent(newValue(o), o.callIndex()));
    return effective.stream()
        .filter(o -> o.outcome() == Outcome.OK && seenValue(o) != null)
        .filter(o -> firstCalls.getOrDefault(seenValue(o), Operation.NEVER) > o.returnIndex())
        .findFirst()
        .map(reader -> phantom(key, seenValue(reader), reader, operations));
  }

  private static Violation phantom(
      String key, Object value, Operation reader, List<Operation> operations) {
    Optional<Operation> writer =
        operations.stream()
            .filter(o -> o.op() != reader.op() && value.equals(newValue(o)))
            .findFirst();
    String although =
        writer
            .map(
                write ->
                    write.outcome() == Outcome.FAIL
                        ? "although its write was refused " + at(write.returnNanos())
                        : "before its write began " + at(write.callNanos()))
            .orElse("but it was never written");
    return new Violation(
        Kind.PHANTOM,
        key,
        "%s found %s in %s %s, %s."
            .formatted(reader.process(), show(value), key, at(reader.returnNanos()), although),
        Stream.concat(writer.stream(), Stream.of(reader)).toList());
  }

  private Violation explain(String key, List<Operation> operations, Result.Impossible found) {
    long end = found.operation().returnIndex();
    List<Operation> before = operations.stream().filter(o -> o.callIndex() < end).toList();
    Result.Impossible smallest = found;
    List<Operation> evidence = before;
    if (search(since(0, before), Register.ANY) instanceof Result.Impossible) {
      evidence = minimize(latest(before));
      if (search(evidence, Register.ANY) instanceof Result.Impossible last) {
        smallest = last;
      }
    }
    Operation culprit = originals(List.of(smallest.operation()), operations).getFirst();
    List<Operation> subHistory = new ArrayList<>(originals(evidence, operations));
    Object value = seenValue(culprit);
    before.reversed().stream()
        .filter(o -> value != null && value.equals(newValue(o)))
        .findFirst()
        .ifPresent(subHistory::add);
    boolean isRead = culprit.kind() == Operation.Kind.READ;
    return new Violation(
        isRead ? Kind.STALE_READ : kindOfImpossibleUpdate(before),
        key,
        "%s %s %s, but by then %s can only have contained %s."
            .formatted(
                culprit.process(),
                isRead
                    ? "read " + show(value) + " from " + key
                    : "changed %s from %s to %s"
                        .formatted(key, show(value), show(culprit.values().getLast())),
                at(culprit.returnNanos()),
                key,
                values(smallest.states())),
        List.of(culprit),
        subHistory);
  }

  /**
   * A stale read can fix an order of concurrent writes that only a later compare-and-set
   * contradicts. So an update is blamed only if the updates contradict each other.
   */
  private Kind kindOfImpossibleUpdate(List<Operation> operations) {
    List<Operation> updates =
        operations.stream().filter(operation -> operation.kind() != Operation.Kind.READ).toList();
    return search(updates, start) instanceof Result.Impossible
        ? Kind.LOST_UPDATE
        : Kind.NOT_LINEARIZABLE;
  }

  /** Returns the shortest end of the operations that no register can execute. */
  private List<Operation> latest(List<Operation> operations) {
    int from = 0;
    int to = operations.size();
    while (to - from > 1) {
      int middle = (from + to) >>> 1;
      if (isImpossible(since(middle, operations))) {
        from = middle;
      } else {
        to = middle;
      }
    }
    return since(from, operations);
  }

  /** Returns operations from this one on, and earlier ones that may still take effect. */
  private static List<Operation> since(int first, List<Operation> operations) {
    long start = operations.get(first).callIndex();
    List<Operation> since = new ArrayList<>();
    for (Operation operation : operations.subList(0, first)) {
      if (operation.returnIndex() > start && operation.kind() != Operation.Kind.READ) {
        since.add(operation.withoutResponse());
      }
    }
    since.addAll(operations.subList(first, operations.size()));
    return since;
  }

  private boolean isImpossible(List<Operation> operations) {
    return search(operations, Register.ANY) instanceof Result.Impossible;
  }

  private List<Operation> minimize(List<Operation> evidence) {
    List<Operation> smallest = evidence;
    int next = evidence.size() <= MAX_OPERATIONS_TO_MINIMIZE ? evidence.size() - 1 : -1;
    while (next >= 0) {
      List<Operation> rest = without(smallest.get(next), smallest);
      if (rest.size() < smallest.size() && isImpossible(rest)) {
        smallest = rest;
      }
      next = Math.min(next, smallest.size()) - 1;
    }
    return smallest;
  }

  /** Removes a read, or all operations on the value that was written unless others need it. */
  private static List<Operation> without(Operation gone, List<Operation> operations) {
    Object value = newValue(gone);
    if (value == null) {
      return operations.stream().filter(operation -> operation.op() != gone.op()).toList();
    }
    boolean isNeeded =
        operations.stream()
            .anyMatch(o -> o.kind() == Operation.Kind.CAS && value.equals(seenValue(o)));
    return isNeeded
        ? operations
        : operations.stream()
            .filter(o -> !value.equals(newValue(o)) && !value.equals(seenValue(o)))
            .toList();
  }

  /** Undoes {@link Operation#withoutResponse}. */
  private static List<Operation> originals(List<Operation> changed, List<Operation> operations) {
    Set<Long> ops = changed.stream().map(Operation::op).collect(Collectors.toSet());
    return operations.stream().filter(operation -> ops.contains(operation.op())).toList();
  }

  private static Object values(Set<Model> states) {
    List<String> values =
        states.stream().map(state -> show(((Register) state).value())).sorted().toList();
    return Conditions.names(values);
  }

  private static String show(Object value) {
    return value == null ? "nothing" : Values.show(value);
  }
}
