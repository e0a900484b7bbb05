package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.judge.Symptom.Kind;
import io.mq.ctl.chaos.words.Headline.Failure;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.ErrorCause;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** How one of the user's tests has failed, for people and for a search. */
record TestSymptom(Failure failure, Symptom symptom) {

  static TestSymptom of(Violation violation, Facts facts) {
    Operation test = violation.operations().getLast();
    Failure explained = new Failure.Broken(violation.sentence());
    if (violation.operations().stream().anyMatch(TestsWorkload.ASSERT::is)) {
      return of(Kind.ASSERTION, "ASSERTION FAILS", explained, test.endNanos(), facts);
    }
    Map<String, String> options = facts.history().history().header().options();
    String limit = options.get(TestsWorkload.BACK_WITHIN);
    TestEnd end = TestEnd.of(test);
    Optional<String> quote = quote(test, facts);
    if (end == TestEnd.HUNG) {
      Failure hung = limit == null ? explained : new Failure.TestFailed(test, Optional.empty());
      return of(Kind.HANG, "HANGS", hung, Math.max(test.callNanos(), facts.clearedNanos()), facts);
    }
    if (limit == null) {
      return of(Kind.TEST_FAILS, "TEST FAILS", explained, test.endNanos(), facts);
    }
    if (end == TestEnd.LOST) {
      return of(
          Kind.LOST_WORK,
          "LOSES WORK",
          new Failure.WorkLost(test, quote, limit),
          facts.clearedNanos(),
          facts);
    }
    if (end == TestEnd.FAILED && options.containsKey(TestsWorkload.FRAGILE)) {
      return of(
          Kind.TEST_FAILS,
          "TEST FAILS",
          new Failure.TestFailed(test, quote),
          test.endNanos(),
          facts);
    }
    return Phase.AFTER.has(test)
        ? keepsFailing(test, limit, facts)
        : of(Kind.UNAVAILABLE, "UNAVAILABLE", explained, test.endNanos(), facts);
  }

  private static TestSymptom of(Kind kind, String label, Failure failure, long nanos, Facts facts) {
    return new TestSymptom(
        failure, Symptom.of(kind, label, facts.words().clause(failure), Optional.empty(), nanos));
  }

  private static TestSymptom keepsFailing(Operation test, String limit, Facts facts) {
    // Such a test may have begun to fail long before its last run.
    long passedNanos =
        facts.history().history().operations().stream()
            .filter(each -> TestsWorkload.TEST.is(each) && TestEnd.of(each) == TestEnd.PASSED)
            .mapToLong(Operation::endNanos)
            .max()
            .orElse(0);
    TestEnd end = TestEnd.of(test);
    Failure failure = new Failure.TestKeepsFailing(test, quote(test, facts), limit);
    // What the last run happened to print is no part of the cause.
    String cause =
        facts.words().clause(new Failure.TestKeepsFailing(test, Optional.empty(), limit));
    return new TestSymptom(
        failure,
        new Symptom(
            end == TestEnd.FAILED || end == TestEnd.REJECTED || end == TestEnd.UNCONFIRMED
                ? Kind.KEEPS_FAILING
                : Kind.NOT_BACK,
            StableText.of(cause),
            "NOT BACK",
            facts.words().clause(failure),
            Optional.empty(),
            TimeUnit.NANOSECONDS.toMillis(Math.max(passedNanos, facts.clearedNanos()))));
  }

  /** Returns the identity of the cause of a failed test. */
  static Optional<String> quote(Operation test, Facts facts) {
    return facts.evidence().all(Course.TestQuote.class).stream()
        .filter(it -> it.op() == test.op())
        .map(Course.TestQuote::key)
        .findFirst()
        .or(
            () ->
                ErrorCause.ofTest(String.valueOf(test.error()).lines().skip(1).toList())
                    .map(ErrorCause::identity));
  }
}
