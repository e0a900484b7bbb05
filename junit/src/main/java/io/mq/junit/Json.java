package io.mq.junit;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the JSON that mqctl writes, and writes JSON for it. A library for this could clash with the
 * version that a user's project has. Throws {@link IllegalArgumentException} for invalid input.
 */
final class Json {

  private static final int MAX_DEPTH = 16;
  private static final Pattern WORD =
      Pattern.compile("true|false|null|-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

  /** A value that is JSON already. */
  record Written(String json) {}

  private final String text;
  private int position;

  private Json(String text) {
    this.text = text;
  }

  /** Parses an object. Whole numbers become {@code Long}, and all others {@code Double}. */
  static Map<String, Object> parse(String text) {
    Json reader = new Json(text);
    reader.expect('{');
    return reader.readObject();
  }

  /** Casts a parsed value. */
  @SuppressWarnings("unchecked") // The parser creates maps of no other type.
  static Map<String, Object> object(Object value) {
    return (Map<String, Object>) value;
  }

  /** Casts a parsed value. */
  static List<?> list(Object value) {
    return (List<?>) value;
  }

  /** Returns a value as one line of ASCII. */
  static String write(Object value) {
    return write(value, 0);
  }

  private static String write(Object value, int depth) {
    if (depth > MAX_DEPTH) {
      throw new IllegalArgumentException("it is nested more than " + MAX_DEPTH + " levels deep");
    } else if (value == null || value instanceof Boolean) {
      return String.valueOf(value);
    } else if (value instanceof Number && WORD.matcher(value.toString()).matches()) {
      return value.toString();
    } else if (value instanceof CharSequence || value instanceof UUID) {
      return quoted(value.toString());
    } else if (value instanceof Written written) {
      return written.json();
    } else if (value instanceof Optional<?> optional) {
      return write(optional.orElse(null), depth + 1);
    } else if (value instanceof Map<?, ?> map) {
      StringJoiner fields = new StringJoiner(",", "{", "}");
      map.forEach((key, each) -> fields.add(quoted("" + key) + ":" + write(each, depth + 1)));
      return fields.toString();
    } else if (value instanceof Collection<?> collection) {
      return write(collection.toArray(), depth);
    } else if (value.getClass().isArray() && !(value instanceof byte[])) {
      StringJoiner elements = new StringJoiner(",", "[", "]");
      for (int i = 0; i < Array.getLength(value); i++) {
        elements.add(write(Array.get(value, i), depth + 1));
      }
      return elements.toString();
    }
    // Bytes are refused because they are far more likely an undecoded text than a list of numbers.
    throw new IllegalArgumentException(
        "expected null, a number, a string, a collection or a map; got a "
            + value.getClass().getTypeName());
  }

  private static String quoted(String plain) {
    StringBuilder json = new StringBuilder("\"");
    for (int i = 0; i < plain.length(); i++) {
      char c = plain.charAt(i);
      if (c == '"' || c == '\\') {
        json.append('\\').append(c);
      } else if (c < ' ' || c > '~') {
        json.append("\\u%04x".formatted((int) c));
      } else {
        json.append(c);
      }
    }
    return json.append('"').toString();
  }

  private Object readValue() {
    if (skip('{')) {
      return readObject();
    } else if (skip('[')) {
      List<Object> elements = new ArrayList<>();
      while (hasMore(']', elements.isEmpty())) {
        elements.add(readValue());
      }
      return elements;
    } else if (skip('"')) {
      return readString();
    }
    Matcher word = WORD.matcher(text).region(position, text.length());
    if (!word.lookingAt()) {
      throw expected("a value");
    }
    position = word.end();
    return switch (word.group()) {
      case "null" -> null;
      case "true", "false" -> Boolean.valueOf(word.group());
      default ->
          word.group(1) == null && word.group(2) == null
              ? (Object) Long.valueOf(word.group())
              : (Object) Double.valueOf(word.group());
    };
  }

  private Map<String, Object> readObject() {
    Map<String, Object> fields = new LinkedHashMap<>();
    while (hasMore('}', fields.isEmpty())) {
      expect('"');
      String name = readString();
      expect(':');
      fields.put(name, readValue());
    }
    return fields;
  }

  /** Reads the end of a list or an object, or else the comma before its next member. */
  private boolean hasMore(char end, boolean isFirst) {
    if (skip(end)) {
      return false;
    }
    if (!isFirst) {
      expect(',');
    }
    return true;
  }

  private String readString() {
    StringBuilder plain = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      plain.append(c == '\\' ? readEscape() : c);
    }
    return plain.toString();
  }

  private char readEscape() {
    char c = next();
    return switch (c) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> (char) Integer.parseInt("" + next() + next() + next() + next(), 16);
      default -> c;
    };
  }

  private char next() {
    if (position == text.length()) {
      throw expected("more");
    }
    return text.charAt(position++);
  }

  /** Skips white space, and then the character if that comes next. */
  private boolean skip(char c) {
    while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
      position++;
    }
    boolean isNext = position < text.length() && text.charAt(position) == c;
    position += isNext ? 1 : 0;
    return isNext;
  }

  private void expect(char c) {
    if (!skip(c)) {
      throw expected(String.valueOf(c));
    }
  }

  private IllegalArgumentException expected(String what) {
    return new IllegalArgumentException("expected " + what + " at position " + position);
  }
}
