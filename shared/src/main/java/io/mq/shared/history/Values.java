package io.mq.shared.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The arguments and results of operations. They are JSON values: {@code Map}, {@code List}, {@code
 * String}, {@code Long} or {@code BigInteger}, {@code Double}, {@code Boolean} or null. So {@code
 * equals} compares them as JSON: 1, 1.0 and "1" differ, and the order of an object's keys does not
 * matter.
 */
public final class Values {

  private static final int MAX_SHOWN = 60;

  private Values() {}

  /** Returns the elements of a list. Null has none, and any other value is its only element. */
  public static List<?> elements(Object value) {
    if (value instanceof List<?> list) {
      return list;
    }
    return value == null ? List.of() : Collections.singletonList(value);
  }

  /**
   * Returns the whole number that a text spells in the usual way, or else the text. Different texts
   * give different values.
   */
  public static Object ofText(String text) {
    try {
      Long number = Long.valueOf(text);
      return number.toString().equals(text) ? number : text;
    } catch (NumberFormatException e) {
      return text;
    }
  }

  /** Splits a text at its spaces, and converts each part with {@link #ofText}. */
  public static List<Object> ofWords(String text) {
    List<Object> values = new ArrayList<>();
    for (String word : text.isEmpty() ? new String[0] : text.split(" ", 0)) {
      values.add(ofText(word));
    }
    return values;
  }

  /**
   * Formats a value for a sentence: as JSON, shortened if it is long. A word that cannot be
   * mistaken for another value has no quotes.
   */
  public static String show(Object value) {
    String shown = value instanceof String text && isPlainWord(text) ? text : json(value);
    return shown.length() > MAX_SHOWN ? shown.substring(0, MAX_SHOWN) + "..." : shown;
  }

  private static boolean isPlainWord(String text) {
    return !text.isEmpty()
        && Character.isLetter(text.charAt(0))
        && !List.of("true", "false", "null").contains(text)
        && text.chars().allMatch(c -> Character.isLetterOrDigit(c) || c == '-' || c == '_');
  }

  /** Formats a value as JSON, without Jackson, which the playground's simulator does not have. */
  public static String json(Object value) {
    if (value instanceof String text) {
      return quote(text);
    }
    if (value instanceof List<?> list) {
      StringJoiner elements = new StringJoiner(",", "[", "]");
      for (Object element : list) {
        elements.add(json(element));
      }
      return elements.toString();
    }
    if (value instanceof Map<?, ?> map) {
      StringJoiner fields = new StringJoiner(",", "{", "}");
      for (Map.Entry<?, ?> field : map.entrySet()) {
        fields.add(quote(field.getKey().toString()) + ":" + json(field.getValue()));
      }
      return fields.toString();
    }
    if (value instanceof Double number && number.isInfinite()) {
      return number > 0 ? "1e999" : "-1e999"; // JSON has no word for it, but this overflows again.
    }
    return String.valueOf(value);
  }

  private static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"' -> quoted.append("\\\"");
        case '\\' -> quoted.append("\\\\");
        case '\n' -> quoted.append("\\n");
        case '\r' -> quoted.append("\\r");
        case '\t' -> quoted.append("\\t");
        default -> {
          // A surrogate may lack its other half, and would then have no encoding in UTF-8.
          if (c < ' ' || Character.isSurrogate(c)) {
            quoted.append("\\u").append(Integer.toHexString(0x10000 + c).substring(1));
          } else {
            quoted.append(c);
          }
        }
      }
    }
    return quoted.append('"').toString();
  }
}
