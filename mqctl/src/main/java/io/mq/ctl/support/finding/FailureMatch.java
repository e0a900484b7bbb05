package io.mq.ctl.support.finding;

import io.mq.ctl.support.Boilerplate;
import io.mq.ctl.support.ErrorCause;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

  /** The label of a line, and the name of its test or of the process of a crash test. */
  private static final List<Pattern> BEFORE_WORDS =
      List.of(
          Pattern.compile("[^:]+: "),
          Pattern.compile("[^:]+: (--read: --read exited with [^:]+|\\S+): "));

  /** These are the same for each failed assertion, or each error of a class. */
  private static final Pattern VAGUE =
      Pattern.compile(
          "(E )?AssertionError( \\[\\w+]: Expected values to be [\\w -]+:)?|name: '\\w+'");

  /**
   * An assertion of Python that shows no value of the system, with at most its file and function.
   */
  private static final Pattern BARE =
      Pattern.compile(
          "(E |FAILED \\S+ - )?(AssertionError: )?"
              + "(assert(?: (?:not|is|[=!]=|True|False|None|\\[]|\\{}|\\(\\)|''))++"
              + "( \\+ where False = (all|any)\\(.*\\))?|assert 0"
              + "|(False|None) is not true|True is not false|unexpectedly None"
              + "|AssertionError(?= \\[in \\S+\\.py))( \\[in [^\\s,]+])?");

  /**
   * Releases up to 0.11.0 could quote a part of a message, or a runner's own line for it.
   *
   * @param written has that part as its group
   * @param before matches what the whole message has before it
   */
  private record OldQuote(Pattern written, String before, String after) {
    OldQuote(String written, String before, String after) {
      this(Pattern.compile(written), before, after);
    }
  }

  private static final List<OldQuote> OLD_QUOTES =
      List.of(
          new OldQuote("(?:E|=>) (.*)", "(FAILED \\S+ - )?", ""),
          new OldQuote("\\[ERROR] \\S+:#\\S* (.*)", "(\\S+: )?", ""),
          new OldQuote("((?:Expected|Received): .*)", "expect\\(.* ", "( .*)?"),
          new OldQuote("[-+] (.*)", "AssertionError.* ", "( .*)?"),
          new OldQuote("(.*:|assertion `left (?!.* left: ).*)", "", " .*"));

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

  private static final String EXIT = "exited with code ";

  private FailureMatch() {}

  static boolean accepts(String written, String failure) {
    // Releases up to 0.11.0 call a lost write a stale read.
    if (written.equals("STALE READ") && failure.equals("LOST WRITE")) {
      return true;
    }
    // Their crash tests added the word "code" to a program's own report of an exit, even twice.
    return acceptsWords(written, failure)
        || (written.contains(EXIT)
            && acceptsWords(
                written.replace(EXIT + "code ", EXIT),
                failure.replaceAll("exited with (?!code )", EXIT)));
  }

  private static boolean acceptsWords(String written, String failure) {
    boolean isRelabelled =
        ALSO_ACCEPTED.getOrDefault(label(written), Set.of()).contains(label(failure));
    String line = isRelabelled ? withLabelOf(failure, written) : written;
    // An entry may leave out the context, as those of releases up to 0.11.0 do, or its source.
    String message = ErrorCause.withoutContext(failure);
    boolean namesPart =
        hasSameWords(line, ErrorCause.withoutSource(failure))
            || hasSameWords(line, message)
            || isOldQuote(line, message);
    return hasSameWords(line, failure) || (namesPart && !namesNoCause(written));
  }

  /**
   * Returns true if a line quotes what unrelated failures print alike, as releases up to 0.12.0
   * could. It then accepts only a failure of which nothing else is known.
   */
  static boolean namesNoCause(String written) {
    return starts(written)
        .map(written::substring)
        .anyMatch(words ->
            Boilerplate.matches(words)
                || Boilerplate.isBanner(words)
                || VAGUE.matcher(words).matches()
                || BARE.matcher(words).matches());
  }

  /** Returns where the program's own words may begin. A name looks like their first word. */
  private static Stream<Integer> starts(String written) {
    return BEFORE_WORDS.stream()
        .map(it -> it.matcher(written))
        .filter(Matcher::lookingAt)
        .map(Matcher::end);
  }

  private static boolean isOldQuote(String written, String failure) {
    for (int start : starts(written).toList()) {
      for (OldQuote old : OLD_QUOTES) {
        Matcher part = old.written().matcher(written.substring(start));
        if (part.matches()
            && failure.matches(
                FindingKey.pattern(written.substring(0, start), "\\S*")
                    + old.before()
                    + FindingKey.pattern(part.group(1), "\\S*")
                    + old.after())) {
          return true;
        }
      }
    }
    return false;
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
            .noneMatch(value ->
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
   * Release 0.8.0 cut long lines sooner, told unclear trials apart by its sentences, and kept other
   * numbers.
   */
  private static boolean hasSameWords(String written, String failure) {
    if (FindingKey.matches(written, failure)) {
      return true;
    }
    String start = written.replaceFirst("^(unclear): .* .*", "$1");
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
