package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.tests.TestCase.Status;
import io.mq.ctl.chaos.workload.TestEnd;
import io.mq.ctl.support.ErrorLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of one run of a command.
 *
 * @param detail such as {@code exit code 1}
 * @param output printable lines
 * @param failures of the cases that failed although they may have got an answer
 * @param quote why the worst case has failed, in its own words; may be empty
 */
record TestResult(
    TestEnd end, String detail, List<String> output, List<Failure> failures, String quote) {

  /**
   * How a case has failed.
   *
   * @param quote the line that says why; empty if it says that there was no answer
   * @param wasAnswered whether each of its requests is known to have got a good answer
   */
  record Failure(String name, String quote, boolean wasAnswered) {}

  /**
   * The failures that do not count against the system.
   *
   * @param isFragile tests whether a case fails under any outage
   * @param allowsOutages whether the system may answer with errors, or late, until it is back
   */
  record Leniency(Optional<Pattern> tolerated, Predicate<String> isFragile, boolean allowsOutages) {

    private boolean tolerates(List<String> lines) {
      return tolerated
          .filter(pattern -> lines.stream().anyMatch(pattern.asPredicate()))
          .isPresent();
    }

    /** Takes the end of a case that may have got a wrong answer. */
    private TestEnd soften(TestEnd end, String name, HttpAnswers answers) {
      if (allowsOutages && answers == HttpAnswers.ERROR) {
        return TestEnd.REJECTED;
      }
      if (allowsOutages && answers == HttpAnswers.DOUBTFUL) {
        return TestEnd.UNCLEAR;
      }
      boolean mayBeOutage =
          isFragile.test(name) || (allowsOutages && answers == HttpAnswers.GAVE_UP);
      return end == TestEnd.FAILED && mayBeOutage ? TestEnd.UNCONFIRMED : end;
    }
  }

  TestResult(TestEnd end, String detail, List<String> output) {
    this(end, detail, output, List.of(), "");
  }

  /** EX_TEMPFAIL of sysexits.h, with which a test says that it could not decide. */
  private static final int TEMPORARY_FAILURE = 75;

  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  /** The end of the output that is shown. */
  static final int LAST_LINES = 40;

  /** The ways in which a case can fail, from the least to the most telling. */
  private static final List<TestEnd> WEIGHTS =
      List.of(
          TestEnd.TOLERATED,
          TestEnd.UNREACHABLE,
          TestEnd.REJECTED,
          TestEnd.UNCLEAR,
          TestEnd.UNCONFIRMED,
          TestEnd.FAILED);

  /**
   * All that is known of a command that has ended by itself.
   *
   * @param cases those of its report, if it has one
   * @param fromMillis its start, since the epoch
   */
  record Ended(
      int exitCode,
      List<String> output,
      List<TestCase> cases,
      Traffic traffic,
      List<Outage> outages,
      long fromMillis,
      long toMillis) {}

  /** Judges each failed case by itself. The command has the end of the worst one. */
  static TestResult of(Ended run, Leniency leniency, Baseline baseline) {
    String code = "exit code " + run.exitCode();
    List<TestCase> ran =
        run.cases().stream().filter(each -> each.status() != Status.SKIPPED).toList();
    if (ran.stream().anyMatch(TestCase::hasFailed)) {
      TestResult result = ofFailures(run, ran, leniency, baseline);
      // Reruns are how a suite rides out an outage. They excuse all but a wrong answer.
      boolean isExcused =
          run.exitCode() == 0
              && ran.stream().filter(TestCase::hasFailed).allMatch(TestCase::passedLater)
              && result.failures().isEmpty();
      return isExcused ? new TestResult(TestEnd.PASSED, code, run.output()) : result;
    }
    return switch (run.exitCode()) {
      case 0 ->
          ran.isEmpty() && !run.cases().isEmpty()
              ? new TestResult(
                  TestEnd.SKIPPED, "all " + run.cases().size() + " of its cases", run.output())
              : new TestResult(TestEnd.PASSED, code, run.output());
      case NOT_EXECUTABLE, NOT_FOUND -> new TestResult(TestEnd.UNSTARTABLE, code, run.output());
      default -> ofFailures(run, List.of(TestCase.of("", Status.FAILED)), leniency, baseline);
    };
  }

  private static TestResult ofFailures(
      Ended run, List<TestCase> cases, Leniency leniency, Baseline baseline) {
    Traffic traffic = baseline.withoutUsualLosses(run.traffic(), run.outages());
    FailureJudge judge =
        new FailureJudge(cases, traffic, run.outages(), run.fromMillis(), run.toMillis());
    long failures = cases.stream().filter(TestCase::hasFailed).count();
    TestEnd worst = null;
    TestCase blamed = null;
    List<Failure> failed = new ArrayList<>();
    for (int i = 0; i < cases.size(); i++) {
      TestCase each = cases.get(i);
      if (!each.hasFailed()) {
        continue;
      }
      List<String> words = words(each, run.output());
      boolean isCheck = each.status() == Status.FAILED_CHECK;
      boolean saysNoAnswer = !isCheck && Clue.last(words) == Clue.NO_ANSWER;
      HttpAnswers answers = HttpAnswers.of(traffic, run.outages(), judge.window(i), baseline);
      boolean hasPolled = answers == HttpAnswers.WAITED || answers == HttpAnswers.GAVE_UP;
      boolean waitedForResult = hasPolled && Clue.isTimeout(words) && judge.endsWithAnswer(i);
      TestEnd end = judge.judge(i, words);
      if (end != TestEnd.FAILED && waitedForResult) {
        end = TestEnd.UNCONFIRMED;
      } else if (end == TestEnd.FAILED && saysNoAnswer && !traffic.equals(run.traffic())) {
        end = TestEnd.UNCLEAR; // A loss that looks usual may have been a real one.
      }
      // What the command has printed belongs to a case only if no other has failed.
      List<String> excuses =
          failures == 1 && !isCheck ? concat(words, ListedSource.without(run.output())) : words;
      if (leniency.tolerates(excuses)
          || (run.exitCode() == TEMPORARY_FAILURE && !(isCheck && end == TestEnd.FAILED))) {
        end = TestEnd.TOLERATED;
      } else if (end != TestEnd.UNREACHABLE) {
        end = leniency.soften(end, each.name(), answers);
      }
      if (WEIGHTS.indexOf(end) >= WEIGHTS.indexOf(TestEnd.UNCLEAR)) {
        boolean wasAnswered =
            answers == HttpAnswers.GOOD
                || (answers == HttpAnswers.WAITED && HttpAnswers.areAllAnswered(traffic));
        failed.add(
            new Failure(
                each.name(),
                saysNoAnswer && !waitedForResult ? "" : quote(each, words),
                wasAnswered));
      }
      if (worst == null || WEIGHTS.indexOf(end) > WEIGHTS.indexOf(worst)) {
        worst = end;
        blamed = each;
      }
    }
    return new TestResult(
        worst,
        detail(run.exitCode(), blamed, failures),
        run.output(),
        failed,
        quote(blamed, words(blamed, run.output())));
  }

  /** A report has the whole assertion, which the summary of a runner cuts to fit a terminal. */
  private static String quote(TestCase failed, List<String> words) {
    return failed.status() == Status.FAILED_CHECK && !failed.message().isBlank()
        ? OutputTail.name(failed.message().strip())
        : ErrorLine.ofTest(words).map(OutputTail::line).orElse("");
  }

  static String quote(TestCase failed, Ended run) {
    return quote(failed, words(failed, run.output()));
  }

  /** A failed check is about its message, and not about the errors that the test has handled. */
  private static List<String> words(TestCase failed, List<String> output) {
    if (failed.name().isEmpty()) {
      return ListedSource.without(output);
    }
    List<String> message = failed.message().lines().toList();
    return failed.status() == Status.FAILED_CHECK && !message.isEmpty()
        ? message
        : concat(ListedSource.withoutInReport(failed.details()), message);
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static String detail(int exitCode, TestCase blamed, long failures) {
    if (blamed.name().isEmpty()) {
      return "exit code " + exitCode;
    }
    return blamed.name() + (failures > 1 ? ", one of " + failures + " failed cases" : "");
  }

  static List<String> last(List<String> lines, int count) {
    return lines.subList(Math.max(0, lines.size() - count), lines.size());
  }
}
