package io.mq.node.queue.command;

/** Texts that XML can contain, which are those that SQS accepts. */
public final class XmlText {

  private static final int REPLACEMENT = 0xFFFD;

  private XmlText() {}

  /** Returns true if XML allows all characters of a text. */
  public static boolean isValid(String text) {
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      if (!isValid(text.codePointAt(i))) {
        return false;
      }
    }
    return true;
  }

  /** Returns the text with U+FFFD in place of characters that are not allowed. */
  public static String valid(String text) {
    if (isValid(text)) {
      return text;
    }
    StringBuilder valid = new StringBuilder(text.length());
    text.codePoints().forEach(c -> valid.appendCodePoint(isValid(c) ? c : REPLACEMENT));
    return valid.toString();
  }

  private static boolean isValid(int c) {
    return c >= 0x20
        ? c < 0xD800 || (c > 0xDFFF && c != 0xFFFE && c != 0xFFFF)
        : c == '\t' || c == '\n' || c == '\r';
  }
}
