package io.mq.ctl.cluster.doctor;

import java.util.List;
import java.util.Locale;

/**
 * The result of a check.
 *
 * @param found a sentence without a full stop
 * @param advice what to do; empty if nothing
 */
public record CheckResult(String check, Level level, String found, String advice) {

  /** The severity of a result. */
  public enum Level {
    OK,
    WARNING,
    PROBLEM;

    /** Returns the name in lower case. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static CheckResult ok(String check, String found) {
    return new CheckResult(check, Level.OK, found, "");
  }

  static CheckResult warning(String check, String found, String advice) {
    return new CheckResult(check, Level.WARNING, found, advice);
  }

  static CheckResult problem(String check, String found, String advice) {
    return new CheckResult(check, Level.PROBLEM, found, advice);
  }

  /** Returns the failures, or one good result if there are none. */
  static List<CheckResult> orOk(List<CheckResult> failures, String check, String found) {
    return failures.isEmpty() ? List.of(ok(check, found)) : failures;
  }
}
