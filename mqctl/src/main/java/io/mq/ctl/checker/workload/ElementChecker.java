package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.history.Values.show;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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

  /** A value was read while its addition was not acknowledged, and is in no final read. */
  private static final Kind VANISHED =
      new Kind("VANISHED", "values that were read but not acknowledged have vanished");

  /** A value is in one final read, but not in another. */
  private static final Kind MISSING = new Kind("MISSING", "values are missing on some nodes");

  private final String name;
  private final Findings findings;
  private final boolean isQueue;
  private final boolean getsAcknowledge;

  /** By element, the first attempt to add it that was not refused, or else a refused one. */
  private final Map<Object, Operation> added = new HashMap<>();

  /** By element, the operation that returned first of those that prove its existence. */
  private final Map<Object, Operation> proven = new HashMap<>();

  /** By element, the addition that was acknowledged first. */
  private final Map<Object, Operation> acknowledged = new HashMap<>();

  private final List<Operation> reads = new ArrayList<>();

  /** Each may have taken and acknowledged a message, which then does not come again. */
  private final List<Operation> unknownGets = new ArrayList<>();

  private ElementChecker(String name, Findings findings, boolean isQueue, boolean getsAcknowledge) {
    this.getsAcknowledge = getsAcknowledge;
    this.name = name;
    this.findings = findings;
    this.isQueue = isQueue;
  }

  /**
   * Checks a set, and returns for each element the first operation that proves its existence.
   *
   * @param endsWithLastRead whether the read that began last counts as final if no read is
   */
  static Map<Object, Operation> checkSet(
      String name,
      List<Operation> operations,
      boolean mayRepeat,
      boolean endsWithLastRead,
      Findings findings) {
    ElementChecker checker = new ElementChecker(name, findings, false, false);
    checker.checkReads(operations, mayRepeat);
    List<Operation> last = checker.finalReads();
    if (last.isEmpty() && endsWithLastRead && !checker.reads.isEmpty()) {
      last = List.of(checker.reads.getLast());
    }
    checker.checkEnd(last);
    return checker.proven;
  }

  static void checkQueue(
      String name, List<Operation> operations, boolean getsAcknowledge, Findings findings) {
    ElementChecker checker = new ElementChecker(name, findings, true, getsAcknowledge);
    checker.checkReads(operations, true);
    checker.checkEnd(checker.finalReads());
  }

  private void checkReads(List<Operation> operations, boolean mayRepeat) {
    for (Operation operation : operations) {
      switch (operation.f()) {
        case "add", "enqueue" -> {
          added.merge(
              operation.argument(),
              operation,
              (first, second) -> first.outcome() == Outcome.FAIL ? second : first);
          if (operation.outcome() == Outcome.OK) {
            prove(operation.argument(), operation);
            acknowledged.merge(operation.argument(), operation, ElementChecker::firstToReturn);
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
  }

  private void checkEnd(List<Operation> finalReads) {
    if (isQueue) {
      finalReads.stream()
          .flatMap(read -> undelivered(read).stream())
          .findFirst()
          .ifPresent(findings::violation);
    } else if (!finalReads.isEmpty()) {
      checkComplete(finalReads);
    }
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
    proven.merge(element, operation, ElementChecker::firstToReturn);
  }

  private static Operation firstToReturn(Operation a, Operation b) {
    return a.returnIndex() <= b.returnIndex() ? a : b;
  }

  private Stream<Violation> phantom(Operation read) {
    return elements(read).stream()
        .filter(element -> {
          Operation add = added.get(element);
          return add == null
              || add.outcome() == Outcome.FAIL
              || add.callIndex() > read.returnIndex();
        })
        .map(element -> {
          Operation add = added.get(element);
          Sentence although =
              add == null
                  ? Sentence.of("but it was never added")
                  : add.outcome() == Outcome.FAIL
                      ? Sentence.of("although it was refused %s", at(add.returnNanos()))
                      : Sentence.of("before it was added %s", at(add.callNanos()));
          return new Violation(
              Kind.PHANTOM,
              name,
              Sentence.of(
                  "%s found %s in %s %s, %s.",
                  read.process(), show(element), name, at(read.returnNanos()), although),
              add == null ? List.of(read) : List.of(add, read));
        });
  }

  private Stream<Violation> duplicate(Operation read) {
    Set<Object> seen = new HashSet<>();
    return elements(read).stream()
        .filter(element -> !seen.add(element))
        .map(element ->
            new Violation(
                Kind.DUPLICATE,
                name,
                Sentence.of(
                    "%s found %s twice in %s %s.",
                    read.process(), show(element), name, at(read.returnNanos())),
                List.of(read)));
  }

  /** Returns the elements that were known before a read began and are not among those found. */
  private List<Object> absent(Operation read, Set<Object> found) {
    return proven.entrySet().stream()
        .filter(entry -> entry.getValue().returnIndex() < read.callIndex())
        .filter(entry -> !found.contains(entry.getKey()))
        .sorted(Comparator.comparingLong(entry -> entry.getValue().callIndex()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void checkComplete(List<Operation> finalReads) {
    // A value is gone only if no read has it that was final or ended after the final ones began.
    Map<Object, Operation> survivors = new HashMap<>();
    reads.stream()
        .filter(read -> read.returnIndex() > finalReads.getFirst().callIndex())
        .forEach(read -> elements(read).forEach(element -> survivors.put(element, read)));
    Map<Kind, Map<Object, Operation>> misses = new HashMap<>();
    Set<Object> classified = new HashSet<>();
    for (Operation read : finalReads) {
      for (Object element : absent(read, new HashSet<>(elements(read)))) {
        if (classified.add(element)) {
          Kind kind =
              survivors.containsKey(element)
                  ? MISSING
                  : isAcknowledgedBefore(element, finalReads.getLast()) ? Kind.LOST : VANISHED;
          Operation miss =
              kind == Kind.LOST && !isAcknowledgedBefore(element, read)
                  ? finalReads.getLast()
                  : read;
          misses.computeIfAbsent(kind, _ -> new LinkedHashMap<>()).put(element, miss);
        }
      }
    }
    findings.lost(misses.getOrDefault(Kind.LOST, Map.of()).size());
    Stream.of(Kind.LOST, VANISHED, MISSING)
        .filter(misses::containsKey)
        .forEach(kind -> findings.violation(incomplete(kind, misses.get(kind), survivors)));
  }

  private boolean isAcknowledgedBefore(Object element, Operation read) {
    Operation add = acknowledged.get(element);
    return add != null && add.returnIndex() < read.callIndex();
  }

  /** Takes, by element, a final read that lacks it, and describes the first. */
  private Violation incomplete(
      Kind kind, Map<Object, Operation> misses, Map<Object, Operation> survivors) {
    Object element = misses.keySet().iterator().next();
    Operation read = misses.get(element);
    boolean isAcknowledged = isAcknowledgedBefore(element, read);
    Operation proof = (isAcknowledged ? acknowledged : proven).get(element);
    Sentence explanation =
        Sentence.of(
            "%s was %s %s, but is missing%s in the %s read by %s %s%s.",
            show(element),
            isAcknowledged ? "acknowledged" : "read by " + proof.process(),
            at(proof.returnNanos()),
            kind == MISSING ? on(read) : "",
            read.f().equals("read") ? "last" : "final",
            read.process(),
            at(read.returnNanos()),
            others(misses.size()));
    if (kind == VANISHED) {
      explanation = explanation.plus(" Its addition had not been acknowledged.");
    } else if (kind == MISSING) {
      Operation other = survivors.get(element);
      explanation =
          explanation.plus(
              " It is not lost everywhere: %s read it%s %s.",
              other.process(), on(other), at(other.returnNanos()));
    }
    return new Violation(kind, name, explanation, List.of(proof, read));
  }

  private static Sentence on(Operation read) {
    return read.node() == null ? Sentence.EMPTY : Sentence.of(" on %s", Sentence.node(read.node()));
  }

  private static String others(int count) {
    return count == 1 ? "" : ", like %d %s".formatted(count - 1, count == 2 ? "other" : "others");
  }

  private Optional<Violation> undelivered(Operation finalRead) {
    Set<Object> found = new HashSet<>();
    // Jepsen also counts a message that comes after the drain.
    reads.stream()
        .filter(read -> getsAcknowledge || read.callIndex() < finalRead.returnIndex())
        .forEach(read -> found.addAll(elements(read)));
    List<Object> missing = absent(finalRead, found);
    List<Operation> takers =
        unknownGets.stream().filter(get -> get.callIndex() < finalRead.returnIndex()).toList();
    int excused = takers.size();
    if (missing.size() <= excused) {
      return Optional.empty();
    }
    findings.lost(missing.size() - excused);
    Operation proof = proven.get(missing.getFirst());
    Sentence explanation =
        Sentence.of(
            "%s was acknowledged %s, but not delivered before the queue was found empty %s%s.",
            show(missing.getFirst()),
            at(proof.returnNanos()),
            at(finalRead.returnNanos()),
            others(missing.size()));
    if (excused > 0) {
      explanation =
          explanation.plus(" Gets of unknown outcome can have taken only %d of them.", excused);
    }
    List<Operation> named = new ArrayList<>(List.of(finalRead));
    missing.stream().limit(excused + 1L).map(proven::get).forEach(named::add);
    List<Operation> all = Stream.concat(named.stream(), takers.stream()).toList();
    return Optional.of(new Violation(Kind.LOST, name, explanation, named, all));
  }
}
