package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.check.LinearizationSearch.newValue;
import static io.mq.shared.check.LinearizationSearch.seenValue;

import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Findings;
import io.mq.shared.check.LinearizationSearch;
import io.mq.shared.check.LinearizationSearch.Result;
import io.mq.shared.check.Model.Register;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that a register is linearizable.
 *
 * @param start the register before the first operation
 * @param isStartKnown false if its value is a guess, so that a proof need not go back to it
 */
record RegisterChecker(CheckSettings settings, Register start, boolean isStartKnown) {

  private static final List<Operation.Kind> KINDS =
      List.of(Operation.Kind.READ, Operation.Kind.WRITE, Operation.Kind.CAS);

  /** Checks the operations on one key, which must be in the order of their calls. */
  void check(String key, List<Operation> operations, Findings findings) {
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
    switch (new LinearizationSearch(effective, start, settings).run()) {
      case Result.Linearizable _ -> {}
      case Result.Impossible found ->
          findings.violation(explain(key, effective, found.operation()));
      case Result.GaveUp _ ->
          findings.undecided(
              "the search for a valid order of the operations on "
                  + key
                  + " reached its limit; use more keys or fewer clients");
    }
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
    Sentence although =
        writer
            .map(write ->
                write.outcome() == Outcome.FAIL
                    ? Sentence.of("although its write was refused %s", at(write.returnNanos()))
                    : Sentence.of("before its write began %s", at(write.callNanos())))
            .orElse(Sentence.of("but it was never written"));
    return new Violation(
        Kind.PHANTOM,
        key,
        Sentence.of(
            "%s found %s in %s %s, %s.",
            reader.process(), show(value), key, at(reader.returnNanos()), although),
        Stream.concat(writer.stream(), Stream.of(reader)).toList());
  }

  private Violation explain(String key, List<Operation> operations, Operation failed) {
    RegisterProof proof = new RegisterProof(operations, start, failed, settings);
    List<Operation> conflict = proof.conflict();
    List<Operation> shown = proof.operations(isStartKnown ? start : Register.ANY);
    List<Operation> suspects = proof.suspects().stream().filter(shown::contains).toList();
    suspects = suspects.isEmpty() ? List.of(failed) : suspects;
    Operation first = suspects.getFirst();
    String held = seenValue(first) == null ? "been empty" : "contained " + show(seenValue(first));
    String impossible = key + " cannot have " + held + " then";
    Sentence contradiction;
    if (suspects.size() > 1) {
      contradiction =
          Sentence.of(
              "no order of the operations allows %s", suspects.size() == 2 ? "both" : "all that");
    } else if (first.equals(failed)) {
      contradiction = Sentence.of("%s%s", impossible, reason(first, shown));
    } else {
      contradiction =
          Sentence.of(
              "the later answers, from the one %s on, show that %s",
              at(failed.returnNanos()), impossible);
    }
    Sentence deeds = Sentence.join(", and ", suspects.stream().map(o -> did(o, key)).toList());
    // A stale read can fix an order of concurrent writes that only a later compare-and-set
    // contradicts. So an update is lost only if the updates contradict each other.
    boolean hasRead = conflict.stream().anyMatch(o -> o.kind() == Operation.Kind.READ);
    Kind ofUpdate = hasRead ? Kind.NOT_LINEARIZABLE : Kind.LOST_UPDATE;
    return new Violation(
        failed.kind() == Operation.Kind.READ ? Kind.STALE_READ : ofUpdate,
        key,
        Sentence.of("%s, but %s.", deeds, contradiction),
        suspects,
        shown);
  }

  private static Sentence did(Operation finder, String key) {
    String found = show(seenValue(finder));
    return Sentence.of(
        "%s %s %s",
        finder.process(),
        finder.kind() == Operation.Kind.READ
            ? "read " + found + " from " + key
            : Sentence.of("changed %s from %s to %s", key, found, show(newValue(finder))),
        at(finder.returnNanos()));
  }

  /** Names the operation that contradicts the suspect most directly. */
  private static Sentence reason(Operation suspect, List<Operation> proof) {
    return proof.stream()
        .filter(o -> o.returnIndex() < suspect.callIndex())
        .max(Comparator.comparingLong(Operation::callIndex))
        .filter(o -> !Objects.equals(leftBehind(o), seenValue(suspect)))
        .map(o -> Sentence.of(": %s had ended %s", noun(o), at(o.returnNanos())))
        .orElse(Sentence.of(", in any order of the operations"));
  }

  private static String noun(Operation operation) {
    Object value = leftBehind(operation);
    return switch (operation.kind()) {
      case READ -> "a read of " + show(value);
      case CAS -> "the change to " + show(value);
      default -> value == null ? "its deletion" : "the write of " + show(value);
    };
  }

  private static Object leftBehind(Operation operation) {
    return operation.kind() == Operation.Kind.READ ? seenValue(operation) : newValue(operation);
  }

  private static String show(Object value) {
    return value == null ? "nothing" : Values.show(value);
  }
}
