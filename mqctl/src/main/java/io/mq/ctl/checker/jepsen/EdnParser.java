package io.mq.ctl.checker.jepsen;

import io.mq.shared.history.Values;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Parses what Clojure prints, which is more than EDN, into {@link Values}. As in elle-cli's JSON,
 * keywords and symbols are strings, sets are lists, and tags are dropped. What JSON lacks, such as
 * a ratio or a regular expression, is its text. For one thread.
 */
public final class EdnParser {

  private static final int MAX_NESTING = 200;
  private static final int MAX_NUMBER_CHARS = 1_000;

  /** So many digits always fit into a long. */
  private static final int SAFE_DIGITS = 18;

  private static final int MAX_SHARED_CHARS = 40;

  private static final boolean[] BLANK = table(" ,\t\n\r\f");
  private static final boolean[] ENDS_TOKEN = table(" ,\t\n\r\f()[]{}\";");
  private static final boolean[] ENDS_PLAIN_TEXT = table("\"\\\n");
  private static final boolean[] ENDS_LINE = table("\n");

  private static final Pattern WHOLE = Pattern.compile("[-+]?\\d+N?");
  private static final Pattern DECIMAL = Pattern.compile("[-+]?\\d+(\\.\\d*)?([eE][-+]?\\d+)?M?");

  /** A line that begins an operation. A string that contains one has lost its closing quote. */
  static final Pattern OPERATION_LINE =
      Pattern.compile("\\n[ \\t]*(#[\\w.]+ ?)?\\{[^\\n]*:type[ ,]+:(invoke|ok|fail|info)\\b");

  /** Entries repeat their keywords, and reads of a set its elements, so equal ones are shared. */
  private final String[] names = new String[1 << 10];

  private final Long[] numbers = new Long[1 << 16];

  private Text text;

  /**
   * Parses a text that is one value.
   *
   * @throws IllegalArgumentException if it is not
   */
  public static Object parseOne(String value) {
    try {

      Text text = new Text(value);
      Object parsed = new EdnParser().parse(text);
      if (skipBlanks(text) != Text.END) {
        throw invalid("there is more than one value");
      }
      return parsed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the next value.
   *
   * @throws IllegalArgumentException if it is missing or invalid
   */
  Object parse(Text source) throws IOException {
    text = source;
    return value(0);
  }

  /** Returns the next byte that is not part of a space, comma or comment, and leaves it unread. */
  static int skipBlanks(Text source) throws IOException {
    while (true) {
      int c = source.peek();
      if (c == ';') {
        source.skipTo(ENDS_LINE);
      } else if (c != Text.END && BLANK[c]) {
        source.read();
      } else {
        return c;
      }
    }
  }

  private Object value(int depth) throws IOException {
    Object value = form(depth);
    while (value == Nothing.DISCARDED) {
      value = form(depth);
    }
    return value;
  }

  /** What {@code #_} leaves of the value after it. */
  enum Nothing {
    DISCARDED
  }

  /** Like {@link #parse}, but may return {@link Nothing#DISCARDED}. */
  Object parseForm(Text source) throws IOException {
    text = source;
    return form(0);
  }

  private Object form(int depth) throws IOException {
    if (depth > MAX_NESTING) {
      throw new IllegalArgumentException(
          "too large: values may nest " + MAX_NESTING + " levels deep");
    }
    int c = skipBlanks(text);
    int from = text.position();
    text.read();
    return switch (c) {
      case '[' -> list(']', depth + 1);
      case '(' -> list(')', depth + 1);
      case '{' -> map("", depth + 1);
      case '"' -> string(false);
      case ':' -> name(from + 1);
      case '#' -> dispatch(depth + 1);
      case '\\' -> character();
      case '^' -> {
        value(depth + 1); // Metadata.
        yield value(depth + 1);
      }
      case ']', ')', '}' -> throw invalid("unexpected " + (char) c);
      case Text.END -> throw invalid("the text ends too early");
      default -> atom(from);
    };
  }

  private List<Object> list(int end, int depth) throws IOException {
    List<Object> elements = new ArrayList<>(4);
    while (skipBlanks(text) != end) {
      Object element = form(depth);
      if (element != Nothing.DISCARDED) {
        elements.add(element);
      }
    }
    text.read();
    return elements;
  }

  /**
   * Returns the elements in an order of their own, because Clojure may print equal sets in
   * different orders. Hash codes keep small numbers sorted, and ignore the order within maps.
   */
  private List<Object> set(int depth) throws IOException {
    List<Object> elements = list('}', depth);
    elements.sort(Comparator.comparingInt(Objects::hashCode).thenComparing(Values::json));
    return elements;
  }

  private Map<String, Object> map(String namespace, int depth) throws IOException {
    Map<String, Object> map = new LinkedHashMap<>();
    while (skipBlanks(text) != '}') {
      Object key = form(depth);
      if (key == Nothing.DISCARDED) {
        continue;
      }
      if (skipBlanks(text) == '}') {
        throw invalid("the key " + Values.show(key) + " has no value");
      }
      String name = key instanceof String word ? word : Values.json(key);
      int before = map.size();
      map.put(namespace.isEmpty() || name.contains("/") ? name : namespace + name, value(depth));
      // In an entry, this is what remains of two whose braces are missing. Within a value, it may
      // be a keyword and a string that are spelled alike.
      if (map.size() == before && depth == 1) {
        throw invalid("the key " + Values.show(key) + " occurs twice");
      }
    }
    text.read();
    return map;
  }

  /** Parses what follows a {@code #}. */
  private Object dispatch(int depth) throws IOException {
    int from = text.position();
    return switch (text.read()) {
      case '{' -> set(depth);
      case '"' -> string(true);
      case '_' -> {
        value(depth);
        yield Nothing.DISCARDED;
      }
      case '\'', '=' -> value(depth);
      case '#' ->
          switch (name(from + 1)) {
            case "Inf" -> Double.POSITIVE_INFINITY;
            case "-Inf" -> Double.NEGATIVE_INFINITY;
            default -> text.since(from + 1);
          };
      case ':' -> {
        String namespace = name(from + 1);
        if (skipBlanks(text) != '{') {
          throw invalid("#:" + namespace + " needs a map");
        }
        text.read();
        yield map(namespace + "/", depth);
      }
      case '<' -> unreadable(from);
      default -> {
        if (text.hasEnded() || ENDS_TOKEN[text.at(from)]) {
          throw invalid("# needs a tag");
        }
        text.skipTo(ENDS_TOKEN);
        yield value(depth);
      }
    };
  }

  /** Reads {@code #<Socket ...>}, as Clojure before 1.7 prints objects. */
  private String unreadable(int from) throws IOException {
    int previous = 0;
    for (int open = 1; open > 0; ) {
      int c = text.read();
      if (c == Text.END || c == '\n') {
        throw invalid("#< is not closed on its line");
      }
      open += c == '<' ? 1 : c == '>' && previous != '-' ? -1 : 0;
      previous = c;
    }
    return text.since(from);
  }

  private String string(boolean isRegex) throws IOException {
    int from = text.position();
    boolean isPlain = true;
    text.skipTo(ENDS_PLAIN_TEXT);
    while (text.peek() != '"') {
      int c = text.read();
      if (c == Text.END || (c == '\\' && text.read() == Text.END)) {
        throw invalid("a string is not closed");
      }
      isPlain = false;
      text.skipTo(ENDS_PLAIN_TEXT);
    }
    String raw = text.since(from);
    text.read();
    if (!isPlain && OPERATION_LINE.matcher(raw).find()) {
      throw invalid("a string is not closed before the next entry");
    }
    return isPlain || isRegex ? raw : unescape(raw);
  }

  private static String unescape(String raw) {
    StringBuilder result = new StringBuilder(raw.length());
    int i = 0;
    while (i < raw.length()) {
      char c = raw.charAt(i++);
      if (c != '\\') {
        result.append(c);
      } else if (raw.charAt(i) == 'u') {
        result.append(unicode(raw.substring(i + 1, Math.min(i + 5, raw.length()))));
        i += 5;
      } else {
        int known = "ntrbf\"\\/".indexOf(raw.charAt(i++));
        if (known < 0) {
          throw invalid("a string has the unknown escape \\" + raw.charAt(i - 1));
        }
        result.append("\n\t\r\b\f\"\\/".charAt(known));
      }
    }
    return result.toString();
  }

  private static char unicode(String digits) {
    if (digits.length() != 4 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      throw invalid("\\u needs four hexadecimal digits; got " + Values.show(digits));
    }
    return (char) HexFormat.fromHexDigits(digits);
  }

  private String character() throws IOException {
    int from = text.position();
    text.read(); // It may be one that ends a token.
    String name = name(from);
    return switch (name) {
      case "newline" -> "\n";
      case "space" -> " ";
      case "tab" -> "\t";
      case "return" -> "\r";
      case "backspace" -> "\b";
      case "formfeed" -> "\f";
      default -> name.length() > 1 && name.startsWith("u") ? "" + unicode(name.substring(1)) : name;
    };
  }

  /** Reads the rest of a token. */
  private String name(int from) throws IOException {
    text.skipTo(ENDS_TOKEN);
    int length = text.position() - from;
    if (length > MAX_SHARED_CHARS) {
      return text.since(from);
    }
    int hash = 0;
    for (int i = 0; i < length; i++) {
      hash = 31 * hash + text.at(from + i);
    }
    int slot = hash & (names.length - 1);
    String known = names[slot];
    boolean isKnown = known != null && known.length() == length;
    for (int i = 0; isKnown && i < length; i++) {
      isKnown = known.charAt(i) == text.at(from + i);
    }
    if (!isKnown) {
      names[slot] = text.since(from);
    }
    return names[slot];
  }

  /** Reads the rest of a number or symbol. */
  private Object atom(int from) throws IOException {
    text.skipTo(ENDS_TOKEN);
    int end = text.position();
    int at = from;
    long number = 0;
    for (; at < end && text.at(at) >= '0' && text.at(at) <= '9'; at++) {
      number = 10 * number + text.at(at) - '0';
    }
    if (at == end && end - from <= SAFE_DIGITS) {
      return shared(number);
    }
    String token = name(from);
    return switch (token) {
      case "nil" -> null;
      case "true" -> true;
      case "false" -> false;
      default -> numberOrSymbol(token);
    };
  }

  private Long shared(long number) {
    int slot = (int) number & (numbers.length - 1);
    if (numbers[slot] == null || numbers[slot] != number) {
      numbers[slot] = number;
    }
    return numbers[slot];
  }

  private static Object numberOrSymbol(String token) {
    boolean isWhole = WHOLE.matcher(token).matches();
    if (!isWhole && !DECIMAL.matcher(token).matches()) {
      return token;
    }
    if (token.length() > MAX_NUMBER_CHARS) {
      throw new IllegalArgumentException(
          "too large: a number may have " + MAX_NUMBER_CHARS + " digits");
    }
    if (!isWhole) {
      return Double.valueOf(token.replace("M", ""));
    }
    BigInteger number = new BigInteger(token.replace("N", ""));
    return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
  }

  private static boolean[] table(String marked) {
    boolean[] table = new boolean[256];
    marked.chars().forEach(c -> table[c] = true);
    return table;
  }

  private static IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException("not EDN: " + problem);
  }
}
