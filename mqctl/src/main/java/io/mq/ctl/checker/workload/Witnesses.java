package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.txn.Transactions;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Findings;
import io.mq.shared.check.Shrinker;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks each proof alone, and adds the operations that it lacks to show its violation again: the
 * read that tells the order of two appends, say, or shows that a transaction of unknown outcome has
 * committed. Only adds operations, so the proof stays true of the whole history.
 */
final class Witnesses {

  /** In operations that are checked, for all violations of a history. */
  private static final long BUDGET = 100_000;

  private static final long MAX_STEPS_OF_A_TEST = 50_000;

  /** In events from an operation of the proof, or from either end of the history. */
  private static final long MAX_DISTANCE = 2_000;

  private static final int MAX_WITNESSES = 12;
  private static final int MAX_NAMED = 3;

  private final Workload workload;
  private final History history;
  private final CheckSettings settings;
  private final Shrinker shrinker = new Shrinker(BUDGET);

  Witnesses(Workload workload, History history, CheckSettings settings) {
    this.workload = workload;
    this.history = history;
    this.settings = new CheckSettings(0, MAX_STEPS_OF_A_TEST, settings.searchMemory());
  }

  /** Returns the violation with its witnesses, or as it is if no few of them suffice. */
  Violation addTo(Violation violation) {
    List<Operation> proof = violation.subHistory();
    if (proof.size() > Violation.MAX_SHOWN || shrinker.isSpent() || shows(violation, proof)) {
      return violation;
    }
    return shrinker
        .find(nearestLast(proof), some -> shows(violation, both(proof, some)))
        .filter(found -> found.size() <= MAX_WITNESSES)
        .map(found -> with(violation, found))
        .orElse(violation);
  }

  /** The one wrong read may be a witness of a cycle, and not on it, so the sentence names them. */
  private static Violation with(Violation violation, List<Operation> witnesses) {
    boolean isCycle = !violation.cycle().isEmpty();
    String names = Excerpt.some(witnesses.stream().map(Transactions::name).toList(), MAX_NAMED);
    return new Violation(
        violation.kind(),
        violation.topic(),
        isCycle
            ? violation.sentence().plus(" The cycle also depends on %s.", names)
            : violation.sentence(),
        both(violation.operations(), isCycle ? witnesses : List.of()),
        both(violation.subHistory(), witnesses),
        violation.cycle());
  }

  private List<Operation> nearestLast(List<Operation> proof) {
    List<Operation> all = history.operations();
    Set<Long> own = proof.stream().map(Operation::op).collect(Collectors.toSet());
    long[] places =
        Stream.concat(proof.stream(), Stream.of(all.getFirst(), all.getLast()))
            .mapToLong(Operation::callIndex)
            .toArray();
    return all.stream()
        .filter(o -> distance(o, places) <= MAX_DISTANCE && !own.contains(o.op()))
        .sorted(Comparator.comparingLong(o -> -distance(o, places)))
        .toList();
  }

  private static long distance(Operation operation, long[] places) {
    return LongStream.of(places).map(at -> Math.abs(at - operation.callIndex())).min().orElse(0);
  }

  private boolean shows(Violation violation, List<Operation> operations) {
    Findings findings = new Findings(settings);
    workload.check(new History(history.header(), operations, List.of(), false), findings);
    return findings.report(operations, "").violations().stream()
        .filter(again -> again.kind().name().equals(violation.kind().name()))
        .anyMatch(again -> again.operations().containsAll(violation.operations()));
  }

  private static List<Operation> both(List<Operation> some, List<Operation> more) {
    return Stream.concat(some.stream(), more.stream())
        .sorted(Comparator.comparingLong(Operation::callIndex))
        .toList();
  }
}
