package io.mq.ctl.cluster.config;

import io.mq.ctl.cluster.config.Field.Syntax;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** A regular expression of the field {@code fail_on_log}, whose work on one line is limited. */
public final class LogPattern {

  /** Only a match within so many characters of the start of a line is found. */
  public static final int MAX_LINE_CHARS = 4_000;

  private static final int MAX_PATTERNS = 20;
  private static final int MAX_CHARS = 500;

  /** A pattern such as {@code .*panic.*} reads the longest line less than half as often. */
  private static final int MAX_READS = 4 * MAX_LINE_CHARS * MAX_LINE_CHARS;

  /**
   * Some patterns take forever without reading a character, so that only a timeout ends the wait.
   */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

  static final Syntax<List<String>> SYNTAX = LogPattern::read;

  /** The pattern needs too much work for a line, so it is not known whether the line matches. */
  public static final class TooSlowException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private TooSlowException() {
      super(null, null, false, false);
    }
  }

  private final Pattern pattern;

  /** Takes a pattern that a cluster file has accepted. */
  public LogPattern(String text) {
    pattern = Pattern.compile(text);
  }

  public String text() {
    return pattern.pattern();
  }

  /**
   * Returns where the first match in a line begins.
   *
   * @throws TooSlowException if that cannot be found out
   */
  public OptionalInt find(String line) {
    // With these bounds, the place at which a long line is cut is not taken for its end.
    Matcher matcher =
        pattern
            .matcher(new CountedText(line))
            .region(0, Math.min(line.length(), MAX_LINE_CHARS))
            .useAnchoringBounds(false)
            .useTransparentBounds(true);
    try {
      return matcher.find() ? OptionalInt.of(matcher.start()) : OptionalInt.empty();
    } catch (StackOverflowError e) {
      throw new TooSlowException();
    }
  }

  private static final class CountedText implements CharSequence {
    private final String text;
    private int reads;

    CountedText(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      if (++reads > MAX_READS) {
        throw new TooSlowException();
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private static List<String> read(ConfigValue value) throws ConfigException {
    List<ConfigValue> elements = value.value() instanceof List ? value.elements() : List.of(value);
    if (elements.size() > MAX_PATTERNS) {
      throw new ConfigException(
          "%sexpected at most %d patterns; got %d, so join some with |"
              .formatted(value.place(), MAX_PATTERNS, elements.size()));
    }
    List<String> patterns = new ArrayList<>();
    for (ConfigValue each : elements) {
      patterns.add(checked(each));
    }
    return List.copyOf(patterns);
  }

  private static String checked(ConfigValue value) throws ConfigException {
    if (!(value.value() instanceof String text)) {
      throw value.wrong("expected a regular expression in quotes, such as 'panic: '");
    }
    if (text.length() > MAX_CHARS) {
      throw value.wrong("expected a regular expression of at most " + MAX_CHARS + " characters");
    }
    if (text.contains("\n")) {
      throw value.wrong(
          "expected a pattern without a line break, since each line is matched alone");
    }
    try {
      if (matchesAnyLine(new LogPattern(text))) {
        throw value.wrong(
            "expected a pattern that matches neither an empty line nor every line, such as 'panic:"
                + " '");
      }
    } catch (PatternSyntaxException e) {
      throw value.wrong("expected a regular expression (" + e.getDescription() + ")");
    } catch (ExecutionException | TimeoutException e) {
      throw value.wrong("expected a simpler pattern, since this one takes too long on any line");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return text;
  }

  private static boolean matchesAnyLine(LogPattern pattern)
      throws ExecutionException, InterruptedException, TimeoutException {
    FutureTask<Boolean> probe =
        new FutureTask<>(() ->
            pattern.find("").isPresent()
                || (pattern.find("a").isPresent() && pattern.find("0").isPresent()));
    Thread.ofPlatform().daemon().name("pattern").start(probe);
    return probe.get(PROBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
