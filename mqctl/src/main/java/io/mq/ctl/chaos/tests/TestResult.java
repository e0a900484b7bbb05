package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.workload.TestEnd;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The result of one run of a command.
 *
 * @param detail such as {@code exit code 1}
 * @param output printable lines
 */
record TestResult(TestEnd end, String detail, List<String> output) {

  /** EX_TEMPFAIL of sysexits.h, with which a test says that it could not decide. */
  private static final int TEMPORARY_FAILURE = 75;

  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  /** The end of the output that is shown, and searched for a connection error. */
  static final int LAST_LINES = 40;

  /** How common clients say that they got no answer. */
  private static final String NO_ANSWER =
      "connection ?(refused|reset|closed|aborted|error|failed|lost)|closed (the )?connection"
          + "|(failed|unable|could ?n.t|could not|cannot|can't) (to )?connect|connectexception"
          + "|broken ?pipe|no route to host|(host|network) is unreachable|empty reply"
          + "|socket hang up|remotedisconnected|unexpected eof|timed out|i/o timeout"
          + "|timeout(error|exception)|(read|connect) ?timeout|deadline.?exceeded|unavailable"
          + "|no leader|clusterdown|econn(refused|reset)|etimedout|ehostunreach";

  /** How common test runners say that an answer was wrong. */
  private static final String FAILED_CHECK =
      "assertion|\\bassert\\b|\\bexpected\\b|\\bwant\\b|mismatch|not equal";

  /**
   * The last clue counts, since a test may log its retries before it fails a check. This is a
   * guess, so it never acquits by itself: it only turns a violation into an undecided run.
   */
  private static final Pattern CLUE = Pattern.compile("(?i)(" + NO_ANSWER + ")|" + FAILED_CHECK);

  /** Interprets the exit code and output of a command that has ended by itself. */
  static TestResult of(int exitCode, List<String> output, Optional<Pattern> tolerated) {
    return new TestResult(end(exitCode, output, tolerated), "exit code " + exitCode, output);
  }

  private static TestEnd end(int exitCode, List<String> output, Optional<Pattern> tolerated) {
    if (exitCode == 0) {
      return TestEnd.PASSED;
    }
    if (exitCode == NOT_EXECUTABLE || exitCode == NOT_FOUND) {
      return TestEnd.UNSTARTABLE;
    }
    if (exitCode == TEMPORARY_FAILURE
        || tolerated
            .filter(pattern -> output.stream().anyMatch(pattern.asPredicate()))
            .isPresent()) {
      return TestEnd.TOLERATED;
    }
    return CLUE.matcher(String.join("\n", last(output, LAST_LINES)))
        .results()
        .map(clue -> clue.group(1) == null ? TestEnd.FAILED : TestEnd.UNREACHABLE)
        .reduce(TestEnd.FAILED, (_, later) -> later);
  }

  static List<String> last(List<String> lines, int count) {
    return lines.subList(Math.max(0, lines.size() - count), lines.size());
  }
}
