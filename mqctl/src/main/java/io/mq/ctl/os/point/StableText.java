package io.mq.ctl.os.point;

import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns a program's own text into the part of a name that stays the same from run to run. */
public final class StableText {

  private static final int MAX_CHARS = 160;
  private static final int MIN_RANDOM_CHARS = 6;
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9]+");
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern HEX = Pattern.compile("(0x)?(?=.*[0-9])\\p{XDigit}+");
  private static final Pattern NUMBERED = Pattern.compile("([0-9]*)([A-Za-z]+)([0-9]*)");
  private static final Pattern WORDS =
      Pattern.compile("[A-Z]+|([A-Z]{2,})?[A-Z]?[a-z]{2,}([A-Z][a-z]{2,})*([A-Z]{2,})?");
  private static final Pattern NUMBERS = Pattern.compile("#([-:.,_ ]{1,2}#)+");
  private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;?]*[A-Za-z]");
  private static final Pattern BLANKS = Pattern.compile("[\\p{C}\\p{Z}\"|]+");

  /** The short words in names such as {@code markAsPaid}, which {@link #WORDS} takes for chance. */
  private static final Pattern SHORT_WORD =
      Pattern.compile("(?<=[a-z])(As|At|By|Id|In|Is|Me|My|Of|On|Or|To|Up)(?=[A-Z]|$)");

  private static final int MAX_FAILURE_CHARS = 400;
  private static final String MONTHS = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec";

  /** A number that is no part of an id, an address, a date, a time or a size. */
  private static final Pattern VALUE =
      Pattern.compile(
          "(?<![\\w.#/]|\\w[-:]|[0-9],|(?i:["
              + " _]id|\\bid|pid|\\bport|\\bline)\\W{1,3}|\\b(?i:mon|tue|wed|thu|fri|sat|sun|"
              + MONTHS
              + ")\\W{1,3}|[0-9]:[0-9]{2} )"
              + "(?!(19|20)[0-9]{6}\\b)[0-9]{1,8}(,[0-9]{3})*([.][0-9]{1,2}|/[0-9]{1,8})?"
              + "(?!\\w|[-.:,/][0-9]|-\\w|]:| ?(?i:[mn]?s\\b|millis|sec(ond)?s?\\b|bytes))");

  /** The distance to the full-width digits, which {@link #of} does not take for numbers. */
  private static final int WIDE = 0xff10 - '0';

  private StableText() {}

  /**
   * Does what {@link #of} does, but keeps plain values, as in {@code status 503} or {@code expected
   * 1, got 2}.
   */
  public static String ofFailure(String text) {
    String start =
        COLOUR
            .matcher(text.substring(0, Math.min(text.length(), 4 * MAX_FAILURE_CHARS)))
            .replaceAll("");
    String hidden = VALUE.matcher(start).replaceAll(it -> shifted(it.group(), '0', WIDE));
    return shifted(of(hidden, MAX_FAILURE_CHARS), '0' + WIDE, -WIDE);
  }

  private static String shifted(String text, int zero, int distance) {
    StringBuilder out = new StringBuilder();
    text.codePoints()
        .forEach(c -> out.appendCodePoint(c >= zero && c < zero + 10 ? c + distance : c));
    return out.toString();
  }

  /**
   * Returns one short, printable line with {@code #} in the place of numbers, ids and the random
   * parts of temporary names. Quotes and bars become blanks, since sentences and patterns use them.
   */
  public static String of(String text) {
    return of(text, MAX_CHARS);
  }

  /** Does the same, for a line of up to so many characters. */
  public static String of(String text, int maxChars) {
    return of(text, maxChars, StableText::isWord);
  }

  /**
   * Does the same for the names of routes and tables, and keeps more of them. {@link #of} cannot,
   * because accepted findings depend on what it returns.
   */
  public static String ofName(String text, int maxChars) {
    return of(text, maxChars, StableText::isName);
  }

  private static String of(String text, int maxChars, Predicate<String> isWord) {
    String start = text.substring(0, Math.min(text.length(), 4 * maxChars));
    String line = BLANKS.matcher(COLOUR.matcher(start).replaceAll("")).replaceAll(" ").strip();
    String tokens =
        TOKEN
            .matcher(UUID.matcher(line).replaceAll("#"))
            .replaceAll(each -> token(each.group(), isWord));
    String name = NUMBERS.matcher(tokens).replaceAll("#");
    return name.codePointCount(0, name.length()) <= maxChars
        ? name
        : name.substring(0, name.offsetByCodePoints(0, maxChars)).strip();
  }

  /** Returns true for letters whose case changes as that of no word does. */
  public static boolean isRandom(String text) {
    return text.length() >= MIN_RANDOM_CHARS && TOKEN.matcher(text).matches() && !isName(text);
  }

  private static boolean isWord(String letters) {
    return WORDS.matcher(letters).matches();
  }

  private static boolean isName(String letters) {
    return isWord(SHORT_WORD.matcher(letters).replaceAll(""));
  }

  private static String token(String token, Predicate<String> isWord) {
    Matcher parts = NUMBERED.matcher(token);
    if (HEX.matcher(token).matches() || !parts.matches()) {
      return "#";
    }
    if (token.length() >= MIN_RANDOM_CHARS
        && parts.group(2).length() > 1
        && !isWord.test(parts.group(2))) {
      return "#";
    }
    return (parts.group(1).isEmpty() ? "" : "#")
        + parts.group(2)
        + (parts.group(3).isEmpty() ? "" : "#");
  }
}
