package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.evidence.Course;
import io.mq.ctl.chaos.verdict.Symptom.Kind;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.ErrorLine;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Gives the symptom of a violation that the checker of the user's tests has found. */
final class TestSymptom {

  private TestSymptom() {}

  static Symptom of(Violation violation, Facts facts) {
    Operation test = violation.operations().getLast();
    if (violation.operations().stream().anyMatch(TestsWorkload.ASSERT::is)) {
      return symptom(Kind.ASSERTION, "ASSERTION FAILS", violation.explanation(), test.endNanos());
    }
    Map<String, String> options = facts.history().history().header().options();
    String limit = options.get(TestsWorkload.BACK_WITHIN);
    TestEnd end = TestEnd.of(test);
    String says = "the test \"" + test.topic() + "\" " + TestEnd.describe(test);
    if (end == TestEnd.HUNG) {
      return symptom(Kind.HANG, "HANGS", says, Math.max(test.callNanos(), facts.clearedNanos()));
    }
    if (limit == null) {
      return symptom(Kind.TEST_FAILS, "TEST FAILS", violation.explanation(), test.endNanos());
    }
    if (end == TestEnd.LOST) {
      return symptom(
          Kind.LOST_WORK,
          "LOSES WORK",
          says
              + lastWords(test, facts)
              + ". Its last GET still got that answer after "
              + limit
              + ", although newer work was done",
          facts.clearedNanos());
    }
    if (end == TestEnd.FAILED && options.containsKey(TestsWorkload.FRAGILE)) {
      return symptom(Kind.TEST_FAILS, "TEST FAILS", says + lastWords(test, facts), test.endNanos());
    }
    if (!Phase.AFTER.has(test)) {
      return symptom(Kind.UNAVAILABLE, "UNAVAILABLE", violation.explanation(), test.endNanos());
    }
    // Such a test may have begun to fail long before its last run.
    long passedNanos =
        facts.history().history().operations().stream()
            .filter(each -> TestsWorkload.TEST.is(each) && TestEnd.of(each) == TestEnd.PASSED)
            .mapToLong(Operation::endNanos)
            .max()
            .orElse(0);
    String clause = says + " and did not pass again within " + limit;
    // What the last run happened to print is no part of the cause.
    return new Symptom(
        end == TestEnd.FAILED || end == TestEnd.REJECTED || end == TestEnd.UNCONFIRMED
            ? Kind.KEEPS_FAILING
            : Kind.NOT_BACK,
        StableText.of(clause),
        "NOT BACK",
        clause + lastWords(test, facts),
        Optional.empty(),
        TimeUnit.NANOSECONDS.toMillis(Math.max(passedNanos, facts.clearedNanos())));
  }

  private static Symptom symptom(Kind kind, String label, String clause, long nanos) {
    return Symptom.of(kind, label, clause, Optional.empty(), nanos);
  }

  /** Quotes the line of a test's output that most likely says what was wrong. */
  static String lastWords(Operation test, Facts facts) {
    return facts.evidence().all(Course.TestQuote.class).stream()
        .filter(it -> it.op() == test.op())
        .map(Course.TestQuote::quote)
        .findFirst()
        .or(() -> ErrorLine.ofTest(String.valueOf(test.error()).lines().skip(1).toList()))
        .map(line -> ": \"" + line.replace('"', '\'') + '"')
        .orElse("");
  }
}
