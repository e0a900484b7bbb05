package io.mq.ctl.checker.workload;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The user's own commands and assertions. {@code chaos.drive.tests} runs and records them, and
 * {@link TestChecker} judges them.
 *
 * <p>The topic of a {@code test} is the command, and its argument is {@code before}, {@code during}
 * or {@code after} the faults. {@code fail} means only that it did not pass: its error is a line
 * such as {@code hung: killed after 2m}, followed by the end of its output. {@code info} means that
 * mqctl cancelled it. An {@code assert} is the first report of an assertion in a state: {@code
 * held}, {@code failed} or {@code open}. The topic of a {@code doubt} says why the run cannot be
 * OK, and that of a {@code skip} names a command that did not run to its end.
 */
public final class TestsWorkload extends Workload {

  public static final String NAME = "tests";

  /** A run of a command. Its key is the command, and its argument the {@link Phase}. */
  public static final Call TEST = Call.named("test");

  /** The first report of an assertion in a {@link State}. Its key is the assertion's id. */
  public static final Call ASSERT = Call.named("assert");

  /** Says in its key why the run cannot be OK. */
  public static final Call DOUBT = Call.named("doubt");

  /** Names in its key a command of a template that this seed did not run. */
  public static final Call SKIP = Call.named("skip");

  /**
   * The option with the time in which a system must be back after its faults. With it, tests may
   * fail in any way until then, as ordinary suites do while their database is away.
   */
  public static final String BACK_WITHIN = "back-within";

  /** The option with a pattern for the output of failures that are no violation. */
  public static final String TOLERATE = "tolerate";

  /**
   * The option with a pattern for the names of the cases that fail under any outage. With it, the
   * others must not fail on an answer, even before the system is back.
   */
  public static final String FRAGILE = "fragile";

  /**
   * The option for tests that pass only once on a cluster. They run a single time, so long after
   * the faults have ended.
   */
  public static final String ONCE_AFTER = "once-after";

  /** The field of a verdict with the output of the test that decided it, in lines. */
  public static final String OUTPUT = "test_output";

  /** The field of a verdict that counts the runs of the tests by their {@link TestEnd}. */
  public static final String COUNTS = "tests";

  /** The field of a verdict with the assertions that never held, and the skipped commands. */
  public static final String NOT_TESTED = "not_tested";

  /** When a command runs, relative to the faults. */
  public enum Phase {
    BEFORE,
    DURING,
    AFTER;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Returns true if a test of a history ran in this phase. */
    public boolean has(Operation test) {
      return TEST.is(test) && word().equals(test.argument());
    }
  }

  /** What a report says about an assertion. */
  public enum State {
    HELD,
    FAILED,
    /** It has to hold at least once, and has not done so yet. */
    OPEN;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    boolean has(Operation assertion) {
      return ASSERT.is(assertion) && word().equals(field(assertion, "state"));
    }
  }

  /** Returns true if a history is one of this workload. */
  public static boolean wrote(History history) {
    return history.header().workload().equals(NAME);
  }

  /** Returns true if the tests of a history were not meant to run during the faults. */
  public static boolean runsOnce(History history) {
    return history.header().options().containsKey(ONCE_AFTER);
  }

  TestsWorkload() {
    super(NAME, "no test failed", List.of(TEST, ASSERT, DOUBT, SKIP), Feature.COMPLETE_PROOFS);
  }

  /** Always throws: the commands make their own requests, and have a driver of their own. */
  @Override
  public Generator generator(Setup setup) {
    throw new IllegalStateException("tests have no clients");
  }

  @Override
  public void check(History history, Findings findings) {
    new TestChecker(history, findings).check();
  }

  /** Does nothing: only {@link TestChecker} knows which of the operations count. */
  @Override
  public void checkAvailability(History history, Findings findings) {}

  @Override
  public String describe(Operation operation) {
    return sentence(operation).toString();
  }

  /** Returns what {@link #describe} says, in parts. A node reports an assertion under its id. */
  public static Sentence sentence(Operation operation) {
    Sentence at = Sentence.time(operation.callNanos());
    if (TEST.is(operation)) {
      boolean hasEnd = operation.returnNanos() != Operation.NEVER;
      return Sentence.of(
          "%s ran %s from %s%s: %s",
          operation.process(),
          operation.topic(),
          at,
          hasEnd ? Sentence.of(" to %s", Sentence.time(operation.returnNanos())) : "",
          TestEnd.describe(operation));
    }
    if (ASSERT.is(operation)) {
      String location = field(operation, "location");
      String details = field(operation, "details");
      return Sentence.of(
          "%s reported %s as %s at %s%s%s",
          Sentence.node(operation.process()),
          assertion(operation),
          field(operation, "state"),
          at,
          location.isEmpty() ? "" : ", in " + location,
          details.isEmpty() ? "" : ": " + details);
    }
    return Sentence.of(
        SKIP.is(operation) ? "%s skipped %s" : "%s: %s", operation.process(), operation.topic());
  }

  /** Returns a text such as {@code always "balances add up"}. */
  static String assertion(Operation assertion) {
    return field(assertion, "type") + " \"" + field(assertion, "message") + '"';
  }

  /** Returns a field of an assertion as text, which is empty if the field is missing. */
  static String field(Operation assertion, String name) {
    return assertion.argument() instanceof Map<?, ?> fields && fields.get(name) != null
        ? fields.get(name).toString()
        : "";
  }
}
