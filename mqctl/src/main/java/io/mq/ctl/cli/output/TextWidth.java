package io.mq.ctl.cli.output;

import org.jline.utils.WCWidth;

/** Measures text in the columns of a terminal, of which a character takes none, one or two. */
public final class TextWidth {

  private static final String ELLIPSIS = "…";

  private TextWidth() {}

  /** Returns the number of columns that a text takes. */
  public static int of(String text) {
    int width = 0;
    for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
      width += of(text.codePointAt(i));
    }
    return width;
  }

  private static int of(int character) {
    return character < 0x80 ? 1 : Math.max(0, WCWidth.wcwidth(character));
  }

  /** Returns the end of the longest part of a text that begins at {@code start} and fits. */
  static int end(String text, int start, int width) {
    int end = start;
    for (int left = width; end < text.length(); end = text.offsetByCodePoints(end, 1)) {
      left -= of(text.codePointAt(end));
      if (left < 0) {
        break;
      }
    }
    return end;
  }

  /** Returns a text if it fits, or else its beginning and an ellipsis. */
  public static String cut(String text, int width) {
    return of(text) <= width ? text : text.substring(0, end(text, 0, width - 1)) + ELLIPSIS;
  }
}
