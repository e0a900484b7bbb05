package io.mq.ctl.chaos.judge.tests;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the words of a failed test suggest. They never convict, and never excuse a test that was not
 * seen to lose a connection.
 */
enum Clue {
  NO_ANSWER,
  WRONG_ANSWER,
  NONE;

  /** How common clients say that they got no answer. */
  private static final String SILENCE =
      "connection ?(refused|reset|closed|aborted|error|failed|lost|terminated)|closed (the"
          + " )?connection|(failed|unable|could ?n.t|could not|cannot|can't) (to"
          + " )?connect|connectexception|broken ?pipe|no route to host|(host|network) is"
          + " unreachable|empty reply|socket hang up|remotedisconnected|unexpected eof|: eof$|timed"
          + " out|i/o timeout|timeout(error|exception)|(read|connect)"
          + " ?timeout|deadline.?exceeded|unavailable|no"
          + " leader|clusterdown|econn(refused|reset)|etimedout|ehostunreach|other side"
          + " closed|fetch failed|incompleteread|socketexception|bad address|(could ?n.t|could"
          + " not|unable to) (resolve|translate) host|name or service not known|failure in name"
          + " resolution|no such host|unknownhost|enotfound|eai_again|getaddrinfo";

  /** How common test runners say that an answer was wrong. */
  private static final String FAILED_CHECK =
      "assertion|\\bassert\\b|\\bexpected\\b|\\bwant\\b|mismatch|not equal";

  private static final Pattern ANY = Pattern.compile("(?i)(" + SILENCE + ")|" + FAILED_CHECK);

  /**
   * Returns the last clue in some lines, since a test may log its retries before it fails a check.
   */
  static Clue last(List<String> lines) {
    return all(TestResult.last(lines, TestResult.LAST_LINES)).reduce(NONE, (_, later) -> later);
  }

  /** Returns true if any line mentions a failed check. */
  static boolean mentionCheck(List<String> lines) {
    return all(lines).anyMatch(WRONG_ANSWER::equals);
  }

  private static Stream<Clue> all(List<String> lines) {
    return lines.stream()
        .flatMap(line -> ANY.matcher(line).results())
        .map(found -> found.group(1) == null ? WRONG_ANSWER : NO_ANSWER);
  }
}
