package io.mq.ctl.checker.workload;

import io.mq.shared.history.Operation;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * How one run of a test command ended. In a history, the error of a test that did not pass is a
 * line such as {@code failed: exit code 1}, followed by the last lines of its output.
 */
public enum TestEnd {
  PASSED("passed"),

  /** It reported a failure, and nothing suggests that the system was merely unavailable. */
  FAILED("failed"),

  /** It failed in a way that the user has declared to be no violation. */
  TOLERATED("could not decide"),

  /** It failed after it had lost a connection, or had waited in vain for an answer. */
  UNREACHABLE("failed for lack of an answer"),

  /** It failed, and its connections do not tell whether it got a wrong answer or none. */
  UNCLEAR("failed, perhaps for lack of an answer"),

  /** It failed on what good answers said, but an outage alone may have caused that. */
  UNCONFIRMED("failed, and mqctl saw none of its requests fail"),
  /**
   * It had given up waiting for work, which was still not done at the limit. This is recorded then.
   */
  LOST("gave up waiting"),
  /** It exited with 0, but did not do what it does without faults. */
  IDLE("tested nothing"),
  /** It failed after an HTTP error that a fault has caused, in a run that allows for outages. */
  REJECTED("failed on an HTTP error"),
  /** It skipped all its cases, or after the faults one that had passed before them. */
  SKIPPED("was skipped"),

  /** It was killed at the time limit. */
  HUNG("did not end"),

  UNSTARTABLE("could not start"),

  /** It was killed because the run went on to an {@code eventually_} command, or was stopped. */
  CANCELLED("was cancelled");

  private final String phrase;

  TestEnd(String phrase) {
    this.phrase = phrase;
  }

  /** Returns how a test of a history ended. */
  public static TestEnd of(Operation test) {
    return switch (test.outcome()) {
      case OK -> PASSED;
      case UNKNOWN -> CANCELLED;
      case FAIL ->
          Arrays.stream(values())
              .filter(end -> end != PASSED && head(test).startsWith(end.tag()))
              .findFirst()
              .orElse(FAILED);
    };
  }

  /** Returns true for a test of a history that ended this way. */
  public boolean has(Operation test) {
    return TestsWorkload.TEST.is(test) && of(test) == this;
  }

  /** Returns true if the test did not pass, but is not known to have got a wrong answer. */
  public boolean isUnavailable() {
    return this == TOLERATED
        || this == UNREACHABLE
        || this == UNCLEAR
        || this == UNCONFIRMED
        || this == REJECTED
        || this == SKIPPED
        || this == HUNG;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the words with which a verdict says that a test has ended this way. */
  public String phrase() {
    return phrase;
  }

  /** Returns the error of a test for its history. */
  public String error(String detail, List<String> output) {
    return (tag() + detail + "\n" + String.join("\n", output)).stripTrailing();
  }

  /** Returns a text such as {@code failed (exit code 1)}. */
  public static String describe(Operation test) {
    String tag = of(test).tag();
    String detail = head(test).substring(head(test).startsWith(tag) ? tag.length() : 0);
    return of(test).phrase() + (detail.isEmpty() ? "" : " (" + detail + ")");
  }

  /** Returns the lines of output that a history has of a test. */
  public static List<String> output(Operation test) {
    if (test.result() instanceof String text) {
      return text.lines().toList();
    }
    return test.error() == null ? List.of() : test.error().lines().skip(1).toList();
  }

  /** The history has no field for an end, so this begins its error. The rest is for people. */
  private String tag() {
    return word() + ": ";
  }

  private static String head(Operation test) {
    return test.error() == null ? "" : test.error().lines().findFirst().orElse("");
  }
}
