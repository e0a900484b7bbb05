package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.Violation;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckerComparisonIT {

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6})
  void checker_agrees_with_brute_force_if_values_are_unique(int largest) {
    assertCovers(CheckerComparison.compare(8471 + largest, 20_000, largest, true));
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 8, 9})
  void checker_agrees_with_brute_force_on_longer_histories(int largest) {
    checker_agrees_with_brute_force_if_values_are_unique(largest);
  }

  @Test
  void checker_agrees_with_brute_force_if_values_repeat() {
    assertCovers(CheckerComparison.compare(8471, 20_000, 7, false));
  }

  /** Requires all kinds of violations, and linearizable histories. */
  private static void assertCovers(CheckerComparison.Result result) {
    Set<Violation.Kind> needed =
        Set.of(
            Violation.Kind.PHANTOM,
            Violation.Kind.BEFORE_PUT,
            Violation.Kind.DUPLICATE,
            Violation.Kind.LOST,
            Violation.Kind.FALSE_EMPTY);
    assertTrue(result.violations().keySet().containsAll(needed), result::toString);
    assertTrue(result.linearizable() > result.compared() / 5, result::toString);
    assertTrue(result.linearizable() < result.compared() * 9 / 10, result::toString);
  }
}
