package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.judge.Symptom.Kind;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.support.ErrorCause;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Optional;

/** How one of the user's tests has failed, for people and for a search. */
public final class TestSymptom {
  private TestSymptom() {}

  static Failure of(Violation violation, Facts facts) {
    Operation test = violation.operations().getLast();
    Kind kind = kind(violation, facts);
    long nanos =
        switch (kind) {
          case HANG -> Math.max(test.callNanos(), facts.clearedNanos());
          case LOST_WORK -> facts.clearedNanos();
          // Such a test may have begun to fail long before its last run.
          case KEEPS_FAILING, NOT_BACK ->
              facts.operations().stream()
                  .filter(TestEnd.PASSED::has)
                  .mapToLong(Operation::endNanos)
                  .reduce(facts.clearedNanos(), Math::max);
          default -> test.endNanos();
        };
    return new Failure.OfTest(kind, nanos, violation, quote(test, facts), facts.limit());
  }

  private static Kind kind(Violation violation, Facts facts) {
    if (violation.operations().stream().anyMatch(TestsWorkload.ASSERT::is)) {
      return Kind.ASSERTION;
    }
    Operation test = violation.operations().getLast();
    TestEnd end = TestEnd.of(test);
    if (end == TestEnd.HUNG) {
      return Kind.HANG;
    }
    boolean isFragile = facts.options().containsKey(TestsWorkload.FRAGILE);
    if (facts.limit().isEmpty() || (end == TestEnd.FAILED && isFragile)) {
      return Kind.TEST_FAILS;
    }
    if (end == TestEnd.LOST) {
      return Kind.LOST_WORK;
    }
    if (!Phase.AFTER.has(test)) {
      return Kind.UNAVAILABLE;
    }
    return end == TestEnd.FAILED || end == TestEnd.REJECTED || end == TestEnd.UNCONFIRMED
        ? Kind.KEEPS_FAILING
        : Kind.NOT_BACK;
  }

  /** Returns the label of a test's failure. Accepted entries have it, so it must not change. */
  static String label(Kind kind) {
    return switch (kind) {
      case ASSERTION -> "ASSERTION FAILS";
      case HANG -> "HANGS";
      case TEST_FAILS -> "TEST FAILS";
      case LOST_WORK -> "LOSES WORK";
      case UNAVAILABLE -> "UNAVAILABLE";
      default -> "NOT BACK";
    };
  }

  /** Returns the identity of the cause of a failed test. */
  public static Optional<String> quote(Operation test, Facts facts) {
    return facts.evidence().all(Course.TestQuote.class).stream()
        .filter(it -> it.op() == test.op())
        .map(Course.TestQuote::key)
        .findFirst()
        .or(() ->
            ErrorCause.ofTest(test.error() == null ? List.of() : TestEnd.output(test))
                .map(ErrorCause::identity));
  }
}
