package io.mq.ctl.cluster.compose;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the optional fields of what Docker Compose and the engines print. */
final class Values {

  private static final Pattern DURATION_PART = Pattern.compile("([0-9.]+)(h|ms|m|s|[uµn]s)");

  private Values() {}

  /** Turns {@code $$} into {@code $}: Docker Compose prints a file that it could read again. */
  static ConfigValue unescaped(ConfigValue value) throws ConfigException {
    Object inner = value.value();
    if (inner instanceof String text) {
      if (text.contains("\0")) {
        throw new ConfigException(value.place() + "a NUL character cannot reach a container");
      }
      inner = text.replace("$$", "$");
    } else if (inner instanceof Map) {
      Map<String, ConfigValue> fields = new LinkedHashMap<>();
      for (Map.Entry<String, ConfigValue> field : value.fields().entrySet()) {
        fields.put(field.getKey(), unescaped(field.getValue()));
      }
      inner = fields;
    } else if (inner instanceof List) {
      List<ConfigValue> elements = new ArrayList<>();
      for (ConfigValue element : value.elements()) {
        elements.add(unescaped(element));
      }
      inner = elements;
    }
    return new ConfigValue(value.path(), value.line(), inner, value.written());
  }

  /** Returns an object, which is empty if the field is missing. */
  static ConfigValue object(ConfigValue parent, String name) throws ConfigException {
    return parent.field(name).orElse(new ConfigValue(name, 0, Map.of(), ""));
  }

  static String text(ConfigValue parent, String name, String otherwise) throws ConfigException {
    Optional<ConfigValue> field = parent.field(name);
    return field.isEmpty() || field.get().scalar().isEmpty() ? otherwise : field.get().scalar();
  }

  static boolean isTrue(ConfigValue parent, String name) throws ConfigException {
    return text(parent, name, "").equals("true");
  }

  /** Returns the elements of a list; a single value counts as a list of one. */
  static List<ConfigValue> list(ConfigValue parent, String name) throws ConfigException {
    Optional<ConfigValue> field = parent.field(name);
    return field.isPresent() && field.get().value() instanceof List
        ? field.get().elements()
        : field.stream().toList();
  }

  static List<String> texts(ConfigValue parent, String name) throws ConfigException {
    List<String> texts = new ArrayList<>();
    for (ConfigValue element : list(parent, name)) {
      texts.add(element.scalar());
    }
    return texts;
  }

  /** Returns the fields of an object as {@code name=value}, without those that have no value. */
  static List<String> assignments(ConfigValue parent, String name) throws ConfigException {
    List<String> assignments = new ArrayList<>();
    for (Map.Entry<String, ConfigValue> field : object(parent, name).fields().entrySet()) {
      if (field.getValue().value() != null) {
        assignments.add(field.getKey() + "=" + field.getValue().scalar());
      }
    }
    return assignments;
  }

  /** Returns a duration as Go prints it, such as {@code 1m30s}; 0 if the field is missing. */
  static long millis(ConfigValue parent, String name) throws ConfigException {
    double millis = 0;
    for (Matcher part = DURATION_PART.matcher(text(parent, name, "")); part.find(); ) {
      millis +=
          Double.parseDouble(part.group(1))
              * switch (part.group(2)) {
                case "h" -> 3_600_000;
                case "m" -> 60_000;
                case "s" -> 1_000;
                case "ms" -> 1;
                default -> 0;
              };
    }
    return Math.round(millis);
  }
}
