package io.mq.ctl.chaos.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.history.Values.show;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Violation;
import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that no element is lost or invented: of a set that only grows, or of a queue that may
 * deliver messages more than once. Reads may lag behind, but the final reads must be complete: each
 * contains what was acknowledged, or returned by another read, before it began. The final read of a
 * queue stands for all messages that were delivered until then.
 */
final class ElementChecker {

  private final String name;
  private final Findings findings;
  private final boolean isQueue;
  private final boolean getsAcknowledge;

  /** By element, the first attempt to add it that was not refused, or else a refused one. */
  private final Map<Object, Operation> added = new HashMap<>();

  /** By element, the operation that returned first of those that prove its existence. */
  private final Map<Object, Operation> proven = new HashMap<>();

  private final List<Operation> reads = new ArrayList<>();

  /** Each may have taken and acknowledged a message, which then does not come again. */
  private final List<Operation> unknownGets = new ArrayList<>();

  private ElementChecker(String name, Findings findings, boolean isQueue, boolean getsAcknowledge) {
    this.getsAcknowledge = getsAcknowledge;
    this.name = name;
    this.findings = findings;
    this.isQueue = isQueue;
  }

  static void checkSet(
      String name, List<Operation> operations, boolean mayRepeat, Findings findings) {
    new ElementChecker(name, findings, false, false).check(operations, mayRepeat);
  }

  static void checkQueue(
      String name, List<Operation> operations, boolean getsAcknowledge, Findings findings) {
    new ElementChecker(name, findings, true, getsAcknowledge).check(operations, false);
  }

  private void check(List<Operation> operations, boolean mayRepeat) {
    for (Operation operation : operations) {
      switch (operation.f()) {
        case "add", "enqueue" -> {
          added.merge(
              operation.argument(),
              operation,
              (first, second) -> first.outcome() == Outcome.FAIL ? second : first);
          if (operation.outcome() == Outcome.OK) {
            prove(operation.argument(), operation);
          }
        }
        case "read", "final-read", "dequeue" -> {
          if (operation.outcome() == Outcome.OK) {
            elements(operation).forEach(element -> prove(element, operation));
            reads.add(operation);
          } else if (getsAcknowledge && operation.outcome() == Outcome.UNKNOWN) {
            unknownGets.add(operation);
          }
        }
        default -> {}
      }
    }
    reads.stream().flatMap(this::phantom).findFirst().ifPresent(findings::violation);
    if (!mayRepeat) {
      reads.stream().flatMap(this::duplicate).findFirst().ifPresent(findings::violation);
    }
    List<Operation> finalReads = finalReads();
    finalReads.stream()
        .flatMap(read -> lost(read).stream())
        .findFirst()
        .ifPresent(findings::violation);
    if (finalReads.isEmpty()) {
      findings.undecided(name + " was not read after the run, so losses remain unseen");
    }
  }

  private List<Operation> finalReads() {
    Stream<Operation> all = reads.stream().filter(read -> read.f().equals("final-read"));
    if (!getsAcknowledge) {
      return all.toList();
    }
    // One that returned a single message has not found the queue empty. If several clients drain a
    // queue, only the last can know that it is.
    return all
        .filter(read -> read.result() == null || read.result() instanceof List)
        .max(Comparator.comparingLong(Operation::returnIndex))
        .stream()
        .toList();
  }

  private static List<?> elements(Operation read) {
    boolean isMessage = read.kind() == Operation.Kind.DEQUEUE && read.result() != null;
    return isMessage ? List.of(read.result()) : Values.elements(read.result());
  }

  private void prove(Object element, Operation operation) {
    proven.merge(element, operation, (a, b) -> a.returnIndex() <= b.returnIndex() ? a : b);
  }

  private Stream<Violation> phantom(Operation read) {
    return elements(read).stream()
        .filter(
            element -> {
              Operation add = added.get(element);
              return add == null
                  || add.outcome() == Outcome.FAIL
                  || add.callIndex() > read.returnIndex();
            })
        .map(
            element -> {
              Operation add = added.get(element);
              String although =
                  add == null
                      ? "but it was never added"
                      : add.outcome() == Outcome.FAIL
                          ? "although it was refused " + at(add.returnNanos())
                          : "before it was added " + at(add.callNanos());
              return new Violation(
                  Kind.PHANTOM,
                  name,
                  "%s found %s in %s %s, %s."
                      .formatted(
                          read.process(), show(element), name, at(read.returnNanos()), although),
                  add == null ? List.of(read) : List.of(add, read));
            });
  }

  private Stream<Violation> duplicate(Operation read) {
    Set<Object> seen = new HashSet<>();
    return elements(read).stream()
        .filter(element -> !seen.add(element))
        .map(
            element ->
                new Violation(
                    Kind.DUPLICATE,
                    name,
                    "%s found %s twice in %s %s."
                        .formatted(read.process(), show(element), name, at(read.returnNanos())),
                    List.of(read)));
  }

  private Optional<Violation> lost(Operation finalRead) {
    Set<Object> found = new HashSet<>(elements(finalRead));
    if (isQueue) {
      reads.stream()
          .filter(read -> read.callIndex() < finalRead.returnIndex())
          .forEach(read -> found.addAll(elements(read)));
    }
    List<Object> missing =
        proven.entrySet().stream()
            .filter(entry -> entry.getValue().returnIndex() < finalRead.callIndex())
            .filter(entry -> !found.contains(entry.getKey()))
            .sorted(Comparator.comparingLong(entry -> entry.getValue().callIndex()))
            .map(Map.Entry::getKey)
            .toList();
    int excused =
        (int) unknownGets.stream().filter(get -> get.callIndex() < finalRead.returnIndex()).count();
    if (missing.size() <= excused) {
      return Optional.empty();
    }
    findings.lost(missing.size() - excused);
    Operation proof = proven.get(missing.getFirst());
    boolean isAdd = !proof.f().endsWith("read");
    String explanation =
        "%s was %s %s, but %s%s."
            .formatted(
                show(missing.getFirst()),
                isAdd ? "acknowledged" : "read by " + proof.process(),
                at(proof.returnNanos()),
                isQueue
                    ? "not delivered before the queue was found empty "
                        + at(finalRead.returnNanos())
                    : "is missing in the final read by %s %s"
                        .formatted(finalRead.process(), at(finalRead.returnNanos())),
                missing.size() == 1 ? "" : ", like %d others".formatted(missing.size() - 1));
    if (excused > 0) {
      explanation += " Gets of unknown outcome can have taken only %d of them.".formatted(excused);
    }
    return Optional.of(new Violation(Kind.LOST, name, explanation, List.of(proof, finalRead)));
  }
}
