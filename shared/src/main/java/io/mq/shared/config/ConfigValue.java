package io.mq.shared.config;

import io.mq.shared.json.JsonObject;
import io.mq.shared.text.Suggestions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A value in a YAML or JSON file, with its line number for errors.
 *
 * @param path such as {@code nodes[2].port}; empty at the top
 * @param value a map, a list, a string, a number, a boolean or null
 * @param written the value as the file spells it, such as {@code 1.10}; empty for a map or list
 */
public record ConfigValue(String path, int line, Object value, String written) {

  /** More names than these would not help in one sentence. */
  private static final int MAX_LISTED = 20;

  /**
   * Returns the text of a file in UTF-8, or in UTF-16 with a byte order mark.
   *
   * @throws ConfigException if it is too large, or in another encoding
   */
  public static String read(Path file) throws IOException, ConfigException {
    return ConfigParser.read(file);
  }

  /**
   * Parses a file of mq's own format, which must contain one object and nothing else.
   *
   * @param ifEmpty the advice for an empty file
   */
  public static ConfigValue parse(String text, boolean json, String ifEmpty)
      throws ConfigException {
    return object(ConfigParser.parse(text, json, true), ifEmpty);
  }

  /** Parses the first object of another program's YAML, which may have tags. */
  public static ConfigValue parseForeign(String text, String ifEmpty) throws ConfigException {
    return object(ConfigParser.parse(text, false, false), ifEmpty);
  }

  private static ConfigValue object(Optional<ConfigValue> found, String ifEmpty)
      throws ConfigException {
    ConfigValue root =
        found.orElseThrow(() -> new ConfigException("line 1: the file is empty; " + ifEmpty));
    root.fields();
    return root;
  }

  /** Parses a YAML file that is one list, or has only comments. */
  public static List<ConfigValue> parseList(String text) throws ConfigException {
    Optional<ConfigValue> root = ConfigParser.parse(text, false, true);
    if (root.isEmpty() || root.get().isBlank()) {
      return List.of();
    }
    if (!(root.get().value instanceof List)) {
      throw root.get().wrong("expected a list, in which each entry begins with \"- \"");
    }
    return root.get().elements();
  }

  /** Returns true if no value is written here, or null. */
  public boolean isBlank() {
    return value == null || value.equals("");
  }

  /** Returns a field of this object, if present and not null. */
  public Optional<ConfigValue> field(String name) throws ConfigException {
    return Optional.ofNullable(fields().get(name)).filter(found -> found.value() != null);
  }

  /** Returns the fields of this object, in the order written. */
  @SuppressWarnings("unchecked") // Only map() creates maps.
  public Map<String, ConfigValue> fields() throws ConfigException {
    if (value instanceof Map<?, ?> map) {
      return (Map<String, ConfigValue>) map;
    }
    throw wrong("expected an object");
  }

  /** Returns the fields of this object as maps, lists and scalars, without their places. */
  public Map<String, Object> plainFields() throws ConfigException {
    Map<String, Object> plain = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> field : fields().entrySet()) {
      plain.put(field.getKey(), field.getValue().plain());
    }
    return plain;
  }

  private Object plain() throws ConfigException {
    if (!(value instanceof List)) {
      return value instanceof Map ? plainFields() : value;
    }
    List<Object> plain = new ArrayList<>();
    for (ConfigValue element : elements()) {
      plain.add(element.plain());
    }
    return plain;
  }

  /** Returns the elements of this list. */
  @SuppressWarnings("unchecked") // Only list() creates lists.
  public List<ConfigValue> elements() throws ConfigException {
    if (value instanceof List<?> list) {
      return (List<ConfigValue>) list;
    }
    throw wrong("expected a list");
  }

  /** Returns this string. */
  public String text() throws ConfigException {
    if (value instanceof String text) {
      return text;
    }
    throw wrong("expected a string");
  }

  /** Returns this string, or a number or boolean as it is written. */
  public String scalar() throws ConfigException {
    return value instanceof Number || value instanceof Boolean ? written : text();
  }

  /** Returns this whole number, which may be in quotes; empty for any other value. */
  public Optional<Long> wholeNumber() {
    if (value instanceof String text && text.matches("-?[0-9]{1,18}")) {
      return Optional.of(Long.valueOf(text));
    }
    return value instanceof Long number ? Optional.of(number) : Optional.empty();
  }

  /** Returns this whole number from {@code min} to {@code max}. */
  public int number(int min, int max) throws ConfigException {
    Optional<Long> number = wholeNumber().filter(found -> found >= min && found <= max);
    if (number.isPresent()) {
      return number.get().intValue();
    }
    throw wrong("expected a whole number from " + min + " to " + max);
  }

  /** Returns a number field of this object, or {@code defaultValue} if it is missing. */
  int number(String name, int min, int max, int defaultValue) throws ConfigException {
    Optional<ConfigValue> field = field(name);
    if (field.isPresent()) {
      return field.get().number(min, max);
    }
    if (defaultValue < min || defaultValue > max) {
      throw new ConfigException(
          place()
              + "set "
              + name
              + " to a value from "
              + min
              + " to "
              + max
              + "; its default "
              + defaultValue
              + " conflicts with the other settings");
    }
    return defaultValue;
  }

  /** Refuses any field of this object but the {@code known} ones, since it would have no effect. */
  public void requireOnly(List<String> known) throws ConfigException {
    for (Map.Entry<String, ConfigValue> field : fields().entrySet()) {
      if (!known.contains(field.getKey())) {
        throw new ConfigException(field.getValue().place() + unknown(field.getKey(), known));
      }
    }
  }

  private static String unknown(String name, List<String> known) {
    List<String> near = Suggestions.of(name, known);
    if (!near.isEmpty()) {
      return "unknown field" + Suggestions.ending(near);
    }
    return known.size() > MAX_LISTED
        ? "unknown field; remove it"
        : "unknown field; remove it, or write one of " + String.join(", ", known);
  }

  /** Returns an error about this value. */
  public ConfigException wrong(String expected) {
    String got =
        switch (value) {
          case null -> "nothing";
          case Map<?, ?> _ -> "an object";
          case List<?> _ -> "a list";
          default -> JsonObject.describe(value.toString());
        };
    String cause =
        ConfigParser.NO_BREAK_SPACE.matcher(written).find() ? ", with a no-break space" : "";
    return new ConfigException(place() + expected + "; got " + got + cause);
  }

  /** Returns the location of this value, to start an error message. */
  public String place() {
    return "line " + line + (path.isEmpty() ? ": " : ", field " + path + ": ");
  }

  /** Returns a value that is true or false. */
  public boolean flag() throws ConfigException {
    return switch (String.valueOf(value)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw wrong("expected true or false");
    };
  }
}
