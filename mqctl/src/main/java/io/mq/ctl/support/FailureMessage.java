package io.mq.ctl.support;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Knows where common test runners print the message of a failure, and what they print around it.
 */
public final class FailureMessage {

  /** A message that announces its values, such as "Expected values to be equal:", has them here. */
  private static final int MAX_FURTHER_LINES = 3;

  /** The first line of a message in JUnit's console launcher, pytest, Jest, Go and most others. */
  private static final Pattern START =
      Pattern.compile(
          "\\s+=> [\\w$]+\\.[\\w.$]+(:.*)?|(FAILED|ERROR) \\S+ -"
              + " .*(?<!\\.{3})|\\s*expect\\(.*\\)\\..*|panic:"
              + " .*|\\s*[\\w.$]*(Assertion\\w*Error|ComparisonFailure)( \\[\\w+])?: .*");

  private static final Pattern JEST_HEADING = Pattern.compile("  \\x{25CF} (?!Console$).+");
  private static final String PYTEST_MARK = "E   ";

  /** Without the source between them, the exceptions of a chain follow each other directly. */
  private static final Pattern PYTEST_RAISED =
      Pattern.compile("E +(\\w*(Error|Exception)|[\\w.]+\\.[A-Z]\\w+): .*");

  /** Of the JVM, Node.js, Vitest, Python and Go. In a key, {@code #} stands for a number. */
  private static final Pattern FRAME =
      Pattern.compile(
          "\\s*(at )?[\\w.$/@#-]+\\.[\\w$<>#-]+\\(([\\w$#]+\\.\\w+(:[0-9#]+)?|Native Method|Unknown"
              + " Source)\\)( ~?\\[.*])?|\\s*(at |async |\\x{276F} )*(\\S+"
              + " \\(?)?(node:|file:|/)\\S+:[0-9]+:[0-9]+\\)?( \\{)?|\\s*(at|\\x{276F})"
              + " .*:[0-9]+:[0-9]+\\)?( \\{)?|\\s*File \".*\", line [0-9]+.*|\\s*\\S+\\.go:[0-9]+("
              + " \\+0x\\p{XDigit}+)?");

  private static final Pattern OF_LIBRARY =
      Pattern.compile(
          "(at )?(org\\.(junit|opentest.*|assertj|hamcrest|testng|awaitility|mockito)|junit"
              + "|com\\.google\\.common\\.truth|io\\.restassured|kotlin|java|jdk|sun)\\..*");

  /** The totals with which JUnit's console launcher and Jest end, whatever has failed. */
  private static final Pattern TOTALS =
      Pattern.compile(
          "\\[ *[0-9#]+ (tests|containers) \\w+ *]|Test run finished after .*|Ran all test suites.*"
              + "|(Test Suites|Tests|Snapshots): +[0-9#].* total|Time: +[0-9#].*");

  private static final Pattern DIFF_LEGEND =
      Pattern.compile("(?i)\\s*[-+] (expected|actual|received)( +[-+] (expected|actual|[0-9#]+))?");

  private FailureMessage() {}

  /** Returns true for a line of a stack trace. It says where a test has failed, but not why. */
  public static boolean isFrame(String line) {
    return FRAME.matcher(line).matches();
  }

  /** Returns true for a frame of the JVM or a test library, which unrelated failures share. */
  public static boolean isLibraryFrame(String line) {
    return isFrame(line) && OF_LIBRARY.matcher(line.strip()).matches();
  }

  /** Returns true for a line of a runner's totals. */
  public static boolean isTotals(String line) {
    return TOTALS.matcher(line).matches();
  }

  /** Returns true for the line that explains the signs of a diff, such as "+ expected - actual". */
  public static boolean isDiffLegend(String line) {
    return DIFF_LEGEND.matcher(line).matches();
  }

  /** Returns the position of the last line that a runner has marked as the start of a message. */
  static Optional<Integer> start(List<String> lines) {
    return IntStream.range(0, lines.size())
        .filter(index -> isStart(lines, index))
        .boxed()
        .reduce((_, later) -> later);
  }

  private static boolean isStart(List<String> lines, int index) {
    String line = lines.get(index);
    if (line.startsWith(PYTEST_MARK)) {
      return index == 0
          || !lines.get(index - 1).matches("E( .*)?")
          || PYTEST_RAISED.matcher(line).matches();
    }
    boolean isBelowHeading =
        !line.isBlank()
            && lines.subList(0, index).reversed().stream()
                .dropWhile(String::isBlank)
                .limit(1)
                .anyMatch(JEST_HEADING.asMatchPredicate());
    return (isBelowHeading || START.matcher(line).matches()) && !isFrame(line);
  }

  /** Returns the message that begins at a line, together with the values that it announces. */
  static String at(List<String> lines, int index) {
    String first = lines.get(index).replaceFirst("^(\\s+=> |E   )", "").strip();
    if (!first.endsWith(":") && !first.startsWith("expect(")) {
      return first;
    }
    Stream<String> values =
        lines.stream()
            .skip(index + 1L)
            .dropWhile(String::isBlank)
            .takeWhile(it -> !it.isBlank() && !isFrame(it) && !isDiffLegend(it))
            .limit(MAX_FURTHER_LINES);
    return values.map(String::strip).reduce(first, (text, line) -> text + " " + line);
  }
}
