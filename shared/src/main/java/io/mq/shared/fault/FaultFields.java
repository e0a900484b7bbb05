package io.mq.shared.fault;

import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The fields of one fault in JSON. Throws {@link IllegalArgumentException} for fields of the wrong
 * type, and for fields that no reader has asked for.
 */
final class FaultFields {

  private final Map<String, Object> fields;
  private final TreeSet<String> unread;

  FaultFields(JsonObject object) {
    this.fields = object.fields();
    this.unread = new TreeSet<>(fields.keySet());
  }

  String text(String name) {
    return switch (take(name)) {
      case null -> null;
      case String text -> text;
      default -> throw wrong(name, "a string");
    };
  }

  long number(String name) {
    Long number = optionalNumber(name);
    if (number == null) {
      throw wrong(name, "a whole number");
    }
    return number;
  }

  long number(String name, long defaultValue) {
    Long number = optionalNumber(name);
    return number == null ? defaultValue : number;
  }

  /** Returns null if the field is missing. */
  Long optionalNumber(String name) {
    return switch (take(name)) {
      case null -> null;
      case Long number -> number;
      case Integer number -> number.longValue();
      default -> throw wrong(name, "a whole number");
    };
  }

  double decimal(String name) {
    return switch (take(name)) {
      case Number number -> number.doubleValue();
      case null, default -> throw wrong(name, "a number");
    };
  }

  /** Returns false if the field is missing. */
  boolean truth(String name) {
    return switch (take(name)) {
      case null -> false;
      case Boolean truth -> truth;
      default -> throw wrong(name, "true or false");
    };
  }

  double rate() {
    return fields.get("rate") == null ? 1 : decimal("rate");
  }

  /** Returns null if the field is missing. */
  List<String> texts(String name) {
    Object value = take(name);
    if (value == null) {
      return null;
    }
    List<String> texts = new ArrayList<>();
    if (!(value instanceof List<?> list)) {
      throw wrong(name, "a list of strings");
    }
    for (Object element : list) {
      if (!(element instanceof String text)) {
        throw wrong(name, "a list of strings");
      }
      texts.add(text);
    }
    return texts;
  }

  /** Rejects fields that have not been read. */
  void rejectUnread(String owner) {
    if (!unread.isEmpty()) {
      throw new IllegalArgumentException(owner + " has no field " + String.join(", ", unread));
    }
  }

  private Object take(String name) {
    unread.remove(name);
    return fields.get(name);
  }

  private IllegalArgumentException wrong(String name, String expected) {
    return new IllegalArgumentException(
        name + " must be " + expected + "; got " + fields.get(name));
  }

  static void checkRange(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be " + min + " to " + max + "; got " + value);
    }
  }
}
