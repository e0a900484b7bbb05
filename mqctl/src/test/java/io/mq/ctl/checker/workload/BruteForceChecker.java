package io.mq.ctl.checker.workload;

import io.mq.shared.check.Model;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;

/** Checks linearizability by trying every order. Handles about ten operations. */
final class BruteForceChecker {

  private BruteForceChecker() {}

  /** Returns true if the object can execute the operations in some valid order. */
  static boolean linearizable(List<Operation> operations, Model initial) {
    return orderExists(
        operations.stream().filter(o -> o.outcome() != Outcome.FAIL).toList(), initial);
  }

  private static boolean orderExists(List<Operation> remaining, Model state) {
    long firstReturn =
        remaining.stream().mapToLong(Operation::returnIndex).min().orElse(Operation.NEVER);
    // Operations of unknown outcome may not have happened.
    return firstReturn == Operation.NEVER
        || remaining.stream()
            .filter(operation -> operation.callIndex() < firstReturn)
            .anyMatch(operation ->
                state
                    .after(operation)
                    .filter(next -> orderExists(without(operation, remaining), next))
                    .isPresent());
  }

  private static List<Operation> without(Operation gone, List<Operation> operations) {
    List<Operation> rest = new ArrayList<>(operations);
    rest.remove(gone);
    return rest;
  }
}
