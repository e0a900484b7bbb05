package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;

import io.mq.shared.check.Findings;
import io.mq.shared.check.LinearizationSearch;
import io.mq.shared.check.LinearizationSearch.Result;
import io.mq.shared.check.Model.Register;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the mutex of Knossos, which has no owner: any client may release it, and a release that
 * was refused leaves it locked. That is a register which compare-and-sets switch on and off.
 */
final class MutexChecker {

  private static final Kind NOT_HELD =
      new Kind("NOT_HELD", "a lock was released while it was free");

  private MutexChecker() {}

  static void check(String key, List<Operation> operations, Findings findings) {
    List<Operation> switches =
        operations.stream()
            .filter(o -> o.outcome() != Outcome.FAIL)
            .map(MutexChecker::asSwitch)
            .toList();
    Register free = new Register(true, false);
    switch (new LinearizationSearch(switches, free, findings.settings()).run()) {
      case Result.Linearizable _ -> {}
      case Result.Impossible(Operation failed) -> {
        RegisterProof proof = new RegisterProof(switches, free, failed, findings.settings());
        Operation culprit = originals(List.of(failed), operations).getFirst();
        findings.violation(explain(key, culprit, originals(proof.operations(free), operations)));
      }
      case Result.GaveUp _ ->
          findings.undecided(
              "the search for a valid order of the operations on " + key + " reached its limit");
    }
  }

  private static Operation asSwitch(Operation o) {
    boolean locks = LockWorkload.ACQUIRE.is(o);
    return o.with("cas", List.of(!locks, locks), null);
  }

  private static List<Operation> originals(List<Operation> switches, List<Operation> operations) {
    Set<Long> ops = switches.stream().map(Operation::op).collect(Collectors.toSet());
    return operations.stream().filter(operation -> ops.contains(operation.op())).toList();
  }

  private static Violation explain(String key, Operation culprit, List<Operation> evidence) {
    boolean locks = LockWorkload.ACQUIRE.is(culprit);
    return new Violation(
        locks ? LockWorkload.HELD_TWICE : NOT_HELD,
        key,
        Sentence.of(
            "%s %s %s %s, but in every order of the operations it was %s then.",
            culprit.process(),
            locks ? "acquired" : "released",
            key,
            at(culprit.returnNanos()),
            locks ? "held" : "free"),
        List.of(culprit),
        evidence);
  }
}
