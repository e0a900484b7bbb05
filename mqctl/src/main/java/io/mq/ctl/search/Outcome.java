package io.mq.ctl.search;

import java.util.List;
import java.util.Map;

/**
 * What one trial has shown.
 *
 * @param text a few words for the table
 * @param reason one sentence
 * @param details the last lines of the logs and of the tests
 * @param folder of the run, within that of the search; empty if there was none
 * @param command repeats the run
 * @param failures runs of the tests, or requests, that failed until the system was back
 * @param millis until the system was back; of a finding, from the start of the run until it showed
 * @param failedCases counts the runs in which each test case failed although it may have got an
 *     answer
 */
public record Outcome(
    Kind kind,
    String text,
    String reason,
    List<String> details,
    String folder,
    String command,
    long failures,
    long millis,
    Map<String, Integer> failedCases) {

  static final Outcome UNTRIED = without(Kind.UNTRIED, "not tried", "It has not been tried.");

  public enum Kind {
    UNTRIED,
    BACK,
    /** The fault had nothing to act on: no traffic, or no data. */
    IDLE,
    /** The trial proves nothing. */
    DOUBT,
    /** The system is broken. Only new clusters can show that the fault is the cause. */
    BROKEN,
    /** An assertion or a checker has shown a wrong result, which is wrong whatever its cause. */
    WRONG
  }

  /** Returns the outcome of a cell that has no run. */
  static Outcome without(Kind kind, String text, String reason) {
    return new Outcome(kind, text, reason, List.of(), "", "", 0, 0, Map.of());
  }

  boolean isFinding() {
    return kind == Kind.BROKEN || kind == Kind.WRONG;
  }

  /** Returns the same run as one that proves nothing. */
  Outcome doubted(String why) {
    return new Outcome(
        Kind.DOUBT, "unclear", why, details, folder, command, failures, millis, failedCases);
  }
}
