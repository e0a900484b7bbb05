package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.SeenFailure.Absence;
import io.mq.ctl.chaos.events.SeenFailure.Sign;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.TestCase.Status;
import io.mq.ctl.checker.workload.TestEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of one run of a command.
 *
 * @param output printable lines
 * @param failures one for each failed case, also if it does not count
 * @param quote why the worst case has failed, in its own words; may be empty
 */
public record TestResult(
    TestEnd end, Detail detail, List<String> output, List<Failure> failures, Quote quote) {

  /**
   * How a case has failed.
   *
   * @param mayBeEarly whether the system may only have said that it is not ready
   */
  public record Failure(
      String name,
      Quote quote,
      Sign sign,
      Absence absence,
      boolean mayBeEarly,
      boolean wasCancelled) {

    Failure as(Sign other) {
      return new Failure(name, quote, other, absence, mayBeEarly, wasCancelled);
    }
  }

  /**
   * The failures that do not count against the system.
   *
   * @param isFragile tests whether a case fails under any outage
   * @param allowsOutages whether the system may answer with errors, or late, until it is back
   */
  record Leniency(Optional<Pattern> tolerated, Predicate<String> isFragile, boolean allowsOutages) {

    private TestEnd end(
        TestEnd plain, FailureSigns signs, TestCase failed, int index, Map<Integer, Quote> quotes) {
      TestEnd end = allowsOutages || signs.hasMetStandIn(index) ? signs.inOutage(plain) : plain;
      // A plain run has no later experiment, so the error of another case must not excuse this one.
      boolean mayBeOwn =
          end == TestEnd.REJECTED
              && failed.status() == Status.FAILED_CHECK
              && !allowsOutages
              && signs.outnumbersErrors(quotes.size(), quotes.get(index).message());
      return mayBeOwn || (end == TestEnd.FAILED && isFragile.test(failed.name()))
          ? TestEnd.UNCONFIRMED
          : end;
    }

    private boolean tolerates(List<String> lines) {
      return tolerated
          .filter(pattern -> lines.stream().anyMatch(pattern.asPredicate()))
          .isPresent();
    }
  }

  public TestResult(TestEnd end, Detail detail, List<String> output) {
    this(end, detail, output, List.of(), Quote.NONE);
  }

  /** EX_TEMPFAIL of sysexits.h, with which a test says that it could not decide. */
  private static final int TEMPORARY_FAILURE = 75;

  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  /** The end of the output that is shown. */
  public static final int LAST_LINES = 40;

  /** The ways in which a case can fail, from the least to the most telling. */
  private static final List<TestEnd> WEIGHTS =
      List.of(
          TestEnd.TOLERATED,
          TestEnd.UNREACHABLE,
          TestEnd.REJECTED,
          TestEnd.UNCLEAR,
          TestEnd.UNCONFIRMED,
          TestEnd.FAILED);

  /** Judges each failed case by itself. The command has the end of the worst one. */
  static TestResult of(CommandRun run, Leniency leniency, Baseline baseline) {
    Detail code = new Detail.Exited(run.exitCode());
    List<TestCase> ran =
        run.cases().stream().filter(each -> each.status() != Status.SKIPPED).toList();
    if (ran.stream().anyMatch(TestCase::hasFailed)) {
      return ofFailures(run, ran, leniency, baseline);
    }
    return switch (run.exitCode()) {
      case 0 ->
          ran.isEmpty() && !run.cases().isEmpty()
              ? new TestResult(
                  TestEnd.SKIPPED, new Detail.AllSkipped(run.cases().size()), run.output())
              : new TestResult(TestEnd.PASSED, code, run.output());
      case NOT_EXECUTABLE, NOT_FOUND -> new TestResult(TestEnd.UNSTARTABLE, code, run.output());
      default -> ofFailures(run, unreported(run), leniency, baseline);
    };
  }

  /** A single failure has no name, so several get none either, and are trusted as one command. */
  private static List<TestCase> unreported(CommandRun run) {
    List<TestCase> listed =
        PlainReport.failures(run.output()).stream()
            .map(it -> TestCase.failed("", it.details()))
            .toList();
    return listed.isEmpty() ? List.of(TestCase.failed("", List.of())) : listed;
  }

  private static TestResult ofFailures(
      CommandRun run, List<TestCase> cases, Leniency leniency, Baseline baseline) {
    Map<Integer, Quote> quotes = new TreeMap<>();
    for (int i = 0; i < cases.size(); i++) {
      if (cases.get(i).hasFailed()) {
        quotes.put(i, quote(cases.get(i), run));
      }
    }
    FailureSigns signs = new FailureSigns(run, cases, baseline);
    Detail code = new Detail.Exited(run.exitCode());
    List<Failure> failures = new ArrayList<>();
    TestEnd worst = TestEnd.PASSED;
    int blamed = -1;
    for (int i : quotes.keySet()) {
      TestCase each = cases.get(i);
      List<String> words = words(each, run.output());
      boolean isCheck = each.status() == Status.FAILED_CHECK;
      TestEnd plain = signs.end(i, words);
      Sign sign = signs.sign(i, plain);
      TestEnd end = leniency.end(plain, signs, each, i, quotes);
      // What the command has printed belongs to a case only if no other has failed.
      List<String> excuses =
          quotes.size() == 1 && !isCheck
              ? concat(words, ListedSource.without(run.output()))
              : words;
      if (leniency.tolerates(concat(excuses, List.of(quotes.get(i).message())))
          || (run.exitCode() == TEMPORARY_FAILURE && !(isCheck && plain == TestEnd.FAILED))) {
        end = TestEnd.TOLERATED;
        sign = Sign.TOLERATED;
      }
      // Reruns are how a suite rides out an outage. They excuse all but a wrong answer.
      boolean isExcused = WEIGHTS.indexOf(end) < WEIGHTS.indexOf(TestEnd.UNCLEAR);
      if (each.passedLater() && (isExcused || !mayBeWrong(each, words, signs))) {
        end = TestEnd.PASSED;
        sign = Sign.PASSED_LATER;
      } else if (each.passedLater() && !isCheck && Clue.last(words) != Clue.WRONG_ANSWER) {
        end = TestEnd.UNCONFIRMED;
      }
      boolean mayBeEarly =
          signs.wasTooEarly(i)
              || (!isCheck && !sign.isAnswered() && Clue.last(words) == Clue.NO_ANSWER);
      Quote quote = quotes.get(i).orExit(run.exitCode());
      failures.add(
          new Failure(each.name(), quote, sign, signs.absence(), mayBeEarly, each.wasCancelled()));
      if (WEIGHTS.indexOf(end) > WEIGHTS.indexOf(worst)) {
        worst = end;
        blamed = i;
      }
    }
    if (blamed < 0) {
      // Something else than these cases may have failed the command.
      return run.exitCode() == 0
          ? new TestResult(TestEnd.PASSED, code, run.output(), failures, Quote.NONE)
          : ofFailures(run, unreported(run), leniency, baseline);
    }
    String name = cases.get(blamed).name();
    Detail detail = name.isEmpty() ? code : new Detail.CaseFailed(name, quotes.size());
    return new TestResult(worst, detail, run.output(), failures, quotes.get(blamed));
  }

  private static boolean mayBeWrong(TestCase failed, List<String> words, FailureSigns signs) {
    return failed.status() == Status.FAILED_CHECK
        || Clue.last(words) == Clue.WRONG_ANSWER
        || signs.hasOnlyGoodAnswers();
  }

  static Quote quote(TestCase failed, CommandRun run) {
    // Accepted entries quote such an error from its details, whether or not it is an assertion.
    TestCase quoted =
        failed.isWrapped()
            ? new TestCase(
                failed.name(), Status.FAILED, failed.message(), failed.details(), failed.window())
            : failed;
    return Quote.of(quoted, words(quoted, run.output()), run.output());
  }

  /** A failed check is about its message, and not about the errors that the test has handled. */
  private static List<String> words(TestCase failed, List<String> output) {
    if (failed.name().isEmpty()) {
      return ListedSource.without(failed.details().isEmpty() ? output : failed.details());
    }
    List<String> message = failed.message().lines().toList();
    return failed.status() == Status.FAILED_CHECK && !message.isEmpty()
        ? message
        : concat(ListedSource.withoutInReport(failed.details()), message);
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  public static List<String> last(List<String> lines, int count) {
    return lines.subList(Math.max(0, lines.size() - count), lines.size());
  }
}
