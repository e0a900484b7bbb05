package io.mq.ctl.support;

import java.util.regex.Pattern;

/**
 * Knows the lines that runtimes, launchers and test runners print whatever has failed. Unrelated
 * bugs share them, so none can be the cause of a failure. The patterns also match the form that an
 * accepted entry has, with {@code #} for a number or a star.
 */
public final class Boilerplate {

  private static final String OF_RUNTIMES =
      """
      \\W*
      Node\\.js v.*
      \\(Use `node --trace-.*
      Emitted 'error' event.*
      at .*\\((<anonymous>|native|index [0-9#]+)\\)( \\{)?
      note: (run with|Some details are omitted).*
      stack backtrace:
      \\.\\.\\. [0-9#]+ (more|common frames omitted)
      exit status [0-9#]+
      (\\S+: (line )?[0-9#]+:? +([0-9#]+ +)?)?Aborted( +\\(core dumped\\).*| {2}.*)?
      (npm (ERR!|error)|g?make(\\[[0-9#]+])?: (\\*{3}|#)).*
      .*(Exiting JVM|ELIFECYCLE|Command failed with exit code).*
      (?i:.*\\b(see|visit|background on this error|more info|learn more)\\b.*https?://.*)
      """;

  /** Of pytest, unittest, Node.js, Mocha, Jest, Vitest, JUnit, Gradle, Maven, Go and Cargo. */
  private static final String OF_RUNNERS =
      """
      (=+ )?([0-9#]+ [a-z]+,? )+in [0-9#.]+ ?s\\b.*
      !+ stopping after .*
      FAILED \\(\\w+=[0-9#].*|Ran [0-9#]+ tests? in .*
      [#\\x{2139}] (tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) [0-9#.]+|1\\.\\.[0-9]+
      [0-9#]+ (passing|failing|pending)( \\(.*\\))?
      Ran all test suites.*|(Test Suites|Tests|Snapshots): +[0-9#].* total|Time: +[0-9#].*
      (Test Files|Tests|Start at|Duration) +[0-9#][0-9#.:]*(m?s| failed| passed|$).*
      \\x{23AF}+\\[[0-9#/]+]\\x{23AF}+
      \\[ *[0-9#]+ (tests|containers) \\w+ *]|Test run finished after .*|Tests run: .*
      BUILD FAILED in .*|[0-9#]+ actionable tasks?: .*
      \\[ERROR] *(|(Tests run:|Failed to execute|See |Please refer|->|To see|Re-run|For more|\\[Help).*)
      FAIL(\\s+\\S+\\s+[0-9#.]+s)?
      failures:|test result: FAILED.*|error: test failed, to rerun .*
      """;

  /** A comparison prints these above its values. */
  private static final String OF_COMPARISONS =
      """
      (?i:[-+] (expected|actual|received)( +[-+] (expected|actual|[0-9#]+))?)
      """;

  private static final Pattern LINE =
      Pattern.compile(
          String.join("|", (OF_RUNTIMES + OF_RUNNERS + OF_COMPARISONS).lines().toList()));

  private static final Pattern BANNER =
      Pattern.compile(
          "(?i)(?!.*(error|exception|fail|fatal|panic|unable|not|n't|stop)).*\\b(listening (on|at)"
              + "|running (on|at) https?|serving http on|ready to accept connections)\\b.*");

  private Boilerplate() {}

  /** Returns true for a server's greeting, which is still its last line if it dies in silence. */
  public static boolean isBanner(String line) {
    return BANNER.matcher(line).matches();
  }

  /** Returns true for such a line, and for a frame. */
  public static boolean matches(String line) {
    return LINE.matcher(line.strip()).matches() || Frame.isFrame(line);
  }
}
