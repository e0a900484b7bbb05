package io.mq.ctl.checker.workload;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.LinearizationSearch;
import io.mq.shared.check.Model;
import io.mq.shared.check.QueueChecker;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Compares the checker with {@link BruteForceChecker} on random histories. The build compares a
 * few; run as a program for more.
 */
final class CheckerComparison {

  private static final CheckSettings SETTINGS =
      new CheckSettings(0, Long.MAX_VALUE, Long.MAX_VALUE);

  /** Counts histories, linearizable ones, and violations by kind. */
  record Result(long compared, long linearizable, Map<Violation.Kind, Long> violations) {}

  private CheckerComparison() {}

  /**
   * Compares {@code count} histories of at most {@code largest} operations.
   *
   * @throws AssertionError at the first disagreement, with the history
   */
  static Result compare(long seed, long count, int largest, boolean unique) {
    RandomHistories histories = new RandomHistories(new SplittableRandom(seed), largest, unique);
    QueueChecker checker = new QueueChecker(SETTINGS);
    long linearizable = 0;
    Map<Violation.Kind, Long> violations = new LinkedHashMap<>();
    for (long i = 0; i < count; i++) {
      List<Operation> history = histories.next();
      boolean right = BruteForceChecker.linearizable(history, Model.FifoQueue.EMPTY);
      CheckReport report = checker.check(history);
      compare(history, right, report);
      report.violations().forEach(found -> violations.merge(found.kind(), 1L, Long::sum));
      linearizable += right ? 1 : 0;
    }
    return new Result(count, linearizable, violations);
  }

  private static void compare(List<Operation> history, boolean right, CheckReport report) {
    boolean found = !(report.verdict() instanceof Verdict.Ok);
    require(
        found != right,
        "brute force says " + (right ? "linearizable" : "not linearizable"),
        history,
        report);
    for (Violation violation : report.violations()) {
      require(
          !BruteForceChecker.linearizable(violation.subHistory(), Model.FifoQueue.EMPTY),
          "the sub-history of " + violation.kind() + " is linearizable",
          history,
          report);
      require(
          violation.subHistory().containsAll(violation.operations()),
          "the sub-history lacks operations of the explanation",
          history,
          report);
    }
    require(
        report.accounting().lost() == 0 || found,
        "messages are lost, but the verdict is OK",
        history,
        report);
    require(
        new LinearizationSearch(history, Model.FifoQueue.EMPTY, SETTINGS).run()
                instanceof LinearizationSearch.Result.Linearizable
            == right,
        "the search disagrees with brute force",
        history,
        report);
  }

  private static void require(
      boolean condition, String complaint, List<Operation> history, CheckReport report) {
    if (!condition) {
      StringBuilder text = new StringBuilder(complaint);
      text.append("\nchecker: ").append(report.verdict().line());
      for (Operation operation : history) {
        text.append("\n  ").append(operation.describe()).append(" ").append(operation.outcome());
      }
      throw new AssertionError(text.toString());
    }
  }

  /** Arguments: the number of histories and the first seed. */
  public static void main(String[] arguments) {
    long count = Long.parseLong(arguments[0]);
    long seed = Long.parseLong(arguments[1]);
    for (int largest = 3; largest <= 9; largest++) {
      System.out.println(
          "unique, up to " + largest + ": " + compare(seed + largest, count / 7, largest, true));
    }
    System.out.println("duplicate values, up to 7: " + compare(seed, count / 7, 7, false));
  }
}
