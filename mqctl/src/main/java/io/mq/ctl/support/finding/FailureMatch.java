package io.mq.ctl.support.finding;

import io.mq.ctl.support.ErrorLine;
import io.mq.ctl.support.FailureMessage;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares a line of an accepted entry with a failure. Any release may have printed the line, so
 * this also knows how earlier ones wrote the same failure.
 */
final class FailureMatch {

  /**
   * The other labels that an entry accepts with the same words. Which label a failed test gets
   * depends on the release, and on whether it has failed during the outage or after it.
   */
  private static final Map<String, Set<String>> ALSO_ACCEPTED =
      Map.of(
          "doubt", Set.of("TEST FAILS", "wrong answer"),
          "TEST FAILS", Set.of("doubt", "wrong answer"),
          "NOT BACK", Set.of("wrong answer"));

  private static final Set<String> OF_TESTS =
      Set.of("doubt", "TEST FAILS", "NOT BACK", "wrong answer");

  /** Release 0.8.0 cut lines there. */
  private static final int OLD_MAX_CHARS = 240;

  private static final Pattern CUT = Pattern.compile(": .{239,240}$");

  /** Small numbers that 0.8.0 kept, and that now count as a part of an id, a path or a date. */
  private static final Pattern NOW_MASKED =
      Pattern.compile(
          "(?<=[#/]|#[,"
              + " ]|(?i:(?:[\\W_]id|pid|\\b(?:port|line|mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))\\W{1,3}))[0-9]{1,3}\\b"
              + "|\\b[0-9]{1,3}(?=-[\\w#]|]:)");

  /** Masked numbers that stand together become a single #. */
  private static final Pattern NUMBERS =
      Pattern.compile("(?:#|[0-9]+)(?:[-:.,_ ]{1,2}(?:#|[0-9]+))*");

  /** A compared number that every release has spelled out in its entries. */
  private static final Pattern COMPARED =
      Pattern.compile(
          "(?<=(?i:expected|got|was|status|code|error|returned|received|want|actual|to"
              + " be|equal|[=!]=):?[ <])[0-9]{1,3}(?![\\w]|[-.:,/][0-9#])|(?<= )[0-9]{1,3}(?="
              + " [=!]=)");

  private FailureMatch() {}

  static boolean accepts(String written, String failure) {
    boolean isRelabelled =
        ALSO_ACCEPTED.getOrDefault(label(written), Set.of()).contains(label(failure));
    String line = isRelabelled ? withLabelOf(failure, written) : written;
    return !quotesLibraryFrame(written)
        && (hasSameWords(line, failure) || acceptsByRunnersLine(line, failure));
  }

  /**
   * Releases up to 0.10.0 could quote a frame of JUnit as the words of a test. Such a line would
   * accept every failed assertion.
   */
  static boolean quotesLibraryFrame(String written) {
    return OF_TESTS.contains(label(written)) && FailureMessage.isLibraryFrame(lastPart(written));
  }

  /**
   * Those releases quoted the legend of a diff for a failed comparison, and the totals of a runner
   * for a failure without any of the words that they looked for. Such a line still accepts these
   * failures of its test.
   */
  private static boolean acceptsByRunnersLine(String written, String failure) {
    String quoted = lastPart(written);
    boolean isLegend = FailureMessage.isDiffLegend(quoted);
    if (!isLegend && !FailureMessage.isTotals(quoted)) {
      return false;
    }
    String start = written.substring(0, written.length() - quoted.length());
    Matcher test = Pattern.compile(FindingKey.pattern(start, "\\S*")).matcher(failure);
    if (!test.lookingAt()) {
      return false;
    }
    String words = failure.substring(test.end());
    return isLegend
        ? words.startsWith("AssertionError") || words.startsWith("expect(")
        : !ErrorLine.hasWordOfFailure(words);
  }

  private static String lastPart(String line) {
    return line.substring(line.contains(": ") ? line.lastIndexOf(": ") + 2 : 0);
  }

  /** Says how a line that does not accept a failure differs from it, if that is only a little. */
  static Optional<String> difference(String written, String failure) {
    if (written.contains(":") && hasSameWords(withLabelOf(failure, written), failure)) {
      return Optional.of("it accepts these words only as \"" + label(written) + "\"");
    }
    return Optional.of("it has other numbers, \"" + written + "\", so this may be another bug")
        .filter(_ -> accepts(written.replaceAll("[0-9]+([.,][0-9]+)*", "#"), failure));
  }

  /**
   * Returns true unless a wildcard of the line stands for a small number that a test has compared.
   */
  static boolean spellsOutValues(String written, String failure) {
    // A line that also accepts another value in that place has a wildcard there.
    return CUT.matcher(written).find()
        || COMPARED
            .matcher(failure)
            .results()
            .noneMatch(
                value ->
                    accepts(
                        written,
                        failure.substring(0, value.start())
                            + (value.group().startsWith("1") ? "2" : "1")
                            + failure.substring(value.start())));
  }

  private static String label(String line) {
    return line.split(":", 2)[0];
  }

  private static String withLabelOf(String failure, String written) {
    return label(failure) + written.substring(label(written).length());
  }

  /**
   * Release 0.8.0 cut long lines sooner, quoted only the class of an error of Node.js, told unclear
   * trials apart by its sentences, and kept other numbers.
   */
  private static boolean hasSameWords(String written, String failure) {
    if (FindingKey.matches(written, failure)) {
      return true;
    }
    String start =
        written.replaceFirst("name: '(\\w+)'$", "$1: ").replaceFirst("^(unclear): .* .*", "$1");
    if (CUT.matcher(start).find()) {
      start = start.replaceFirst("[-#0-9:.,_ \\]]+$", ""); // The cut may have split a number.
    }
    boolean isCut = !start.equals(written) || written.length() >= OLD_MAX_CHARS;
    return failure.startsWith(start.split("[#*0-9]", 2)[0])
        && failure.matches(withOlderNumbers(start) + (isCut ? ".*" : ""));
  }

  /**
   * Returns the pattern of a line in which each {@link #NOW_MASKED} number may also be hidden by a
   * #. Another visible number does not match in its place.
   */
  private static String withOlderNumbers(String written) {
    StringBuilder pattern = new StringBuilder();
    int end = 0;
    for (MatchResult run : NUMBERS.matcher(written).results().toList()) {
      StringBuilder masked = new StringBuilder(run.group());
      Matcher numbers =
          NOW_MASKED.matcher(written).region(run.start(), run.end()).useTransparentBounds(true);
      pattern.append(FindingKey.pattern(written.substring(end, run.start()), "\\S*"));
      pattern.append("(?:").append(FindingKey.pattern(run.group(), ""));
      while (numbers.find()) {
        masked.replace(
            numbers.start() - run.start(),
            numbers.end() - run.start(),
            "#".repeat(numbers.group().length()));
        pattern
            .append('|')
            .append(Pattern.quote(masked.toString().replaceAll("#([-:.,_ ]{0,2}#)+", "#")));
      }
      pattern.append(')');
      end = run.end();
    }
    return pattern + FindingKey.pattern(written.substring(end), "\\S*");
  }
}
