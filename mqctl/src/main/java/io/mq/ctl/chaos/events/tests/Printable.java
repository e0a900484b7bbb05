package io.mq.ctl.chaos.events.tests;

import java.util.regex.Pattern;

/** Turns what a command has printed into plain text of a limited length. */
public final class Printable {

  private static final int MAX_LINE_CHARS = 500;
  private static final int MAX_NAME_CHARS = 200;

  private static final Pattern COLORS = Pattern.compile("\u001b\\[[0-9;?]*[A-Za-z]");

  /** What a terminal would obey, or what would reorder or break the text around it. */
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}\\x{FFFE}\\x{FFFF}&&[^\\t]]");

  private Printable() {}

  public static String line(String text) {
    return of(text, MAX_LINE_CHARS);
  }

  /** Returns a user's text as one printable line that is short enough for a headline. */
  public static String name(String text) {
    return of(text.replaceAll("\\s+", " "), MAX_NAME_CHARS);
  }

  /** Drops colors, escapes other control characters, and cuts the middle out of a long text. */
  public static String of(String text, int maxChars) {
    String plain = COLORS.matcher(text).replaceAll("");
    String cut =
        plain.length() <= maxChars
            ? plain
            : plain.substring(0, maxChars / 2)
                + "..."
                + plain.substring(plain.length() - maxChars / 2);
    return UNPRINTABLE
        .matcher(cut)
        .replaceAll(found -> "\\\\u%04x".formatted(found.group().codePointAt(0)));
  }
}
