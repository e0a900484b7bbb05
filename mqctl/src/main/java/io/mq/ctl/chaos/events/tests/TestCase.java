package io.mq.ctl.chaos.events.tests;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One test case of a report.
 *
 * @param message why it has failed, as the runner sums that up
 * @param details the lines that the runner has printed about the failure
 * @param window when it ran; empty if that may be any time of its command
 * @param passedLater whether the runner has repeated it after that failure, until it passed
 */
public record TestCase(
    String name,
    Status status,
    String message,
    List<String> details,
    Optional<Window> window,
    boolean passedLater) {

  public TestCase(
      String name, Status status, String message, List<String> details, Optional<Window> window) {
    this(name, status, message, details, window, false);
  }

  public static TestCase of(String name, Status status) {
    return new TestCase(name, status, "", List.of(), Optional.empty());
  }

  /**
   * Returns a failure without a report. Without details, all the output of its command is its own.
   */
  public static TestCase failed(String name, List<String> details) {
    return new TestCase(name, Status.FAILED, "", details, Optional.empty());
  }

  /** Returns the failure that stands for the cases which a report has announced and lacks. */
  public static TestCase missing(String message) {
    return new TestCase(MISSING, Status.FAILED, message, List.of(), Optional.empty());
  }

  /** The types and beginnings of messages with which runners mark a failed comparison. */
  private static final Pattern CHECK =
      Pattern.compile(
          "(?s)^\\s*(assert\\s|expect\\(|Error: expect\\(|([\\w.$:\\\\]*[.:\\\\])?\\w*"
              + "(Assertion|ComparisonFailure|Expectation|MultipleFailures)|ERR_ASSERTION"
              + "|Failed: DID NOT (RAISE|WARN))");

  private static final String MISSING = "missing results";

  /** How a case has ended. */
  public enum Status {
    PASSED,
    SKIPPED,
    /** The runner says that a comparison has failed. */
    FAILED_CHECK,
    /** It has failed in another way, or the runner does not say in which. */
    FAILED;

    public static Status ofFailure(String type, String message) {
      return CHECK.matcher(type).find() || CHECK.matcher(message).find() ? FAILED_CHECK : FAILED;
    }
  }

  /**
   * Reports give durations, and not times, so this has some slack. In milliseconds since the epoch.
   *
   * @param fromMillis the earliest time at which the case can have begun
   * @param earliestEndMillis until when it was certainly running
   * @param toMillis the latest time at which it can have ended
   */
  public record Window(long fromMillis, long earliestEndMillis, long toMillis) {}

  public boolean hasFailed() {
    return status == Status.FAILED || status == Status.FAILED_CHECK;
  }

  public boolean isMissing() {
    return status == Status.FAILED && name.equals(MISSING);
  }

  /** Returns true if its details have its error inside another, as in the JUnit XML of Node.js. */
  public boolean isWrapped() {
    return details.contains("  code: 'ERR_TEST_FAILURE',");
  }

  /** Returns true if its runner has cancelled it, as Node.js does when a hook has failed. */
  public boolean wasCancelled() {
    return status == Status.FAILED
        && details.stream().anyMatch(line -> line.contains("failureType: 'cancelledByParent'"));
  }

  public TestCase atAnyTime() {
    return new TestCase(name, status, message, details, Optional.empty(), passedLater);
  }

  public TestCase during(Window when) {
    return new TestCase(name, status, message, details, Optional.of(when), passedLater);
  }
}
