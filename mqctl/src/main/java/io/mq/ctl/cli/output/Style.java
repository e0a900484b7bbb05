package io.mq.ctl.cli.output;

import java.util.HexFormat;
import java.util.function.IntSupplier;

/**
 * How text is printed.
 *
 * @param colored whether to use colors
 * @param terminal whether the text goes to a terminal
 * @param columns returns the width into which tables must fit
 */
public record Style(boolean colored, boolean terminal, IntSupplier columns) {

  /**
   * Stands for ESC in our own colors, which tells them from escape sequences in the text of others.
   * Unicode reserves this noncharacter for such internal use.
   */
  private static final char OWN_ESCAPE = 0xFDD0;

  private static final char ESCAPE = 0x1B;

  /** Creates a style without a limit to the width. */
  public Style(boolean colored, boolean terminal) {
    this(colored, terminal, () -> Integer.MAX_VALUE);
  }

  /** Formats a report for people. Even through a pipe, it is likely to end up on a terminal. */
  public String text(String text) {
    return escaped(text);
  }

  /** Formats messages, logs and documents, which pipes and files get unchanged. */
  public String data(String text) {
    return terminal ? escaped(text) : text;
  }

  /** Escapes control characters, except tabs and line feeds, like \\u001b. */
  public static String escaped(String text) {
    return escaped(text, false);
  }

  private static String escaped(String text, boolean keepsColors) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == OWN_ESCAPE && keepsColors && isColor(text, i + 1)) {
        escaped.append(ESCAPE);
      } else if (c == OWN_ESCAPE || (Character.isISOControl(c) && c != '\n' && c != '\t')) {
        escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        escaped.append(c);
      }
    }
    return escaped.toString();
  }

  /**
   * Escapes all that could break or reorder a line of a table: also tabs, line breaks, and the
   * characters that override the direction of writing.
   */
  public static String inOneLine(String text) {
    return withoutOverrides(escaped(text.replace("\t", "\\t").replace("\n", "\\n")));
  }

  /** Escapes Unicode's line separators and its overrides of the direction of writing. */
  public static String withoutOverrides(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069)) {
        escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        escaped.append(c);
      }
    }
    return escaped.toString();
  }

  private static boolean isColor(String text, int start) {
    int end = start + 1;
    while (end < text.length() && "0123456789;".indexOf(text.charAt(end)) >= 0) {
      end++;
    }
    return text.startsWith("[", start) && text.startsWith("m", end);
  }

  /** Returns what a terminal gets: our own colors, and all other control characters escaped. */
  public static String shown(String text) {
    return escaped(text, true);
  }

  /** Marks the colors in a text as our own. The text must have no part that others wrote. */
  public static String ownColors(String text) {
    return text.replace(ESCAPE, OWN_ESCAPE);
  }

  /** Breaks a text at spaces so that it fits the terminal when it begins at {@code indent}. */
  public String wrapped(String text, int indent) {
    return String.join("\n" + " ".repeat(indent), Columns.wrap(text, columns.getAsInt() - indent));
  }

  /** Like {@link #wrapped}, but does not break a command that the text suggests. */
  public String sentence(String text, int indent) {
    return String.join(
        "\n" + " ".repeat(indent), Columns.wrapSentence(text, columns.getAsInt() - indent));
  }

  String heading(String text) {
    return color("[1m", text);
  }

  /** Formats the text of a script's {@code say}. */
  public String narration(String text) {
    return color("[36m", wrapped(text, 0));
  }

  /** Colors words that describe the state of a node or check, and cells with a leading star. */
  public String state(String word) {
    return switch (word) {
      case "leader", "ok", "passed" -> color("[32m", word);
      case "down", "silent", "unreachable", "problem", "failed" -> color("[31m", word);
      case "paused", "deposed", "candidate", "pre-candidate", "warning" -> color("[33m", word);
      default -> word.startsWith("*") ? color("[33m", word) : word;
    };
  }

  private String color(String code, String text) {
    return colored && !text.isEmpty() ? OWN_ESCAPE + code + text + OWN_ESCAPE + "[0m" : text;
  }
}
