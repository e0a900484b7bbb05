package io.mq.ctl.cli.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Fits a table into a terminal. Leaves out optional columns first, and then wraps the widest cells
 * at their spaces. Never cuts a word, because the user may want to copy it: as in {@code df}, a
 * word that is too long for its column gets a line of its own.
 */
final class Columns {

  static final String GAP = "  ";

  private static final int HIDDEN = -1;
  private static final Pattern UNIT = Pattern.compile("(?<=\\d) (?=(ms|s|[KMG]iB)\\b)");

  /** From the name of the program to the end of its clause. */
  private static final Pattern COMMAND = Pattern.compile("\\bmqctl .*?(?=[,;.?] |$)");

  private Columns() {}

  /** Returns the width of each column, or a negative number for one that is left out. */
  static int[] fit(List<List<String>> lines, List<Integer> optional, int screen) {
    int[] widths = new int[lines.getFirst().size()];
    int[] least = new int[widths.length];
    for (List<String> line : lines) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], TextWidth.of(line.get(i)));
        for (String word : words(line.get(i)).split(" ", -1)) {
          least[i] = Math.max(least[i], TextWidth.of(word));
        }
      }
    }
    for (int column : optional) {
      if (total(widths) > screen) {
        widths[column] = HIDDEN;
      }
    }
    narrow(widths, least, screen);
    if (total(widths) > screen) {
      int[] headings = lines.getFirst().stream().mapToInt(TextWidth::of).toArray();
      int[] narrower = widths.clone();
      narrow(narrower, headings, screen);
      return total(narrower) <= screen ? tightened(narrower, lines) : widths;
    }
    return widths;
  }

  /** Takes the room from each column that only its overlong words would use. */
  private static int[] tightened(int[] widths, List<List<String>> lines) {
    int[] used = Arrays.stream(widths).map(width -> Math.min(width, 0)).toArray();
    for (List<String> line : lines) {
      for (int i = 0; i < widths.length; i++) {
        for (String part : widths[i] < 0 ? List.<String>of() : wrap(line.get(i), widths[i])) {
          int width = TextWidth.of(part);
          used[i] = Math.max(used[i], width <= widths[i] ? width : 0);
        }
      }
    }
    return used;
  }

  /** Narrows the widest columns until all fit, but none below its least width. */
  private static void narrow(int[] widths, int[] least, int screen) {
    for (int excess = total(widths) - screen; excess > 0; excess--) {
      int widest =
          IntStream.range(0, widths.length)
              .filter(i -> widths[i] > least[i])
              .reduce((a, b) -> widths[b] >= widths[a] ? b : a)
              .orElse(HIDDEN);
      if (widest == HIDDEN) {
        break;
      }
      widths[widest]--;
    }
  }

  private static int total(int[] widths) {
    return Arrays.stream(widths).filter(width -> width >= 0).map(w -> w + GAP.length()).sum()
        - GAP.length();
  }

  /** Breaks a text at spaces into lines of at most this width, unless a word is wider. */
  static List<String> wrap(String text, int width) {
    return wrap(text, TextWidth.of(text) > width ? words(text) : text, width);
  }

  /** Breaks a text where {@code words}, which has the same length, has spaces. */
  private static List<String> wrap(String text, String words, int width) {
    List<String> lines = new ArrayList<>();
    int start = 0;
    for (int end = TextWidth.end(text, 0, width);
        end < text.length();
        end = TextWidth.end(text, start, width)) {
      int space = words.lastIndexOf(' ', end);
      space = space >= start ? space : words.indexOf(' ', start);
      if (space < 0) {
        break;
      }
      lines.add(text.substring(start, space));
      start = space + 1;
    }
    lines.add(text.substring(start));
    return lines;
  }

  /** Like {@link #wrap}, but keeps a suggested command on one line, so that it can be copied. */
  static List<String> wrapSentence(String text, int width) {
    String words =
        COMMAND
            .matcher(words(text))
            .replaceAll(found ->
                isProse(found.group(), width)
                    ? Matcher.quoteReplacement(found.group())
                    : "_".repeat(found.group().length()));
    return wrap(text, words, width);
  }

  /** A clause that fills a line without any option is a sentence about mqctl, not a command. */
  private static boolean isProse(String clause, int width) {
    return clause.length() >= width && !clause.contains(" -");
  }

  /** Returns a text of the same length in which a number and its unit are one word. */
  private static String words(String text) {
    return UNIT.matcher(text).replaceAll("_");
  }
}
