package io.mq.shared.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A JSON object with typed access to its fields. Errors name a field by its path, such as {@code
 * addresses[0].port}. Read-only.
 *
 * @param fields in the order written
 * @param path of this object, followed by a dot; empty at the top
 */
public record JsonObject(Map<String, Object> fields, String path) {

  /** What {@link #as} must know of a record. Looking that up costs far more than using it. */
  private record Shape(List<RecordComponent> components, Constructor<?> constructor) {

    static final ClassValue<Shape> OF_RECORD =
        new ClassValue<>() {
          @Override
          protected Shape computeValue(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            Class<?>[] types = new Class<?>[components.length];
            for (int i = 0; i < components.length; i++) {
              types[i] = components[i].getType();
            }
            try {
              return new Shape(List.of(components), type.getConstructor(types));
            } catch (NoSuchMethodException e) {
              throw new IllegalArgumentException("cannot create " + type, e);
            }
          }
        };
  }

  /** An object at the top. */
  public JsonObject(Map<String, Object> fields) {
    this(fields, "");
  }

  @SuppressWarnings("unchecked") // Json creates maps of no other kind.
  static JsonObject of(Object value, String path) throws JsonException {
    if (value instanceof Map<?, ?> map) {
      return new JsonObject((Map<String, Object>) map, path.isEmpty() ? "" : path + ".");
    }
    throw new JsonException(
        (path.isEmpty() ? "expected a JSON object" : path + " must be an object")
            + "; got "
            + describe(value));
  }

  /** Returns true if the field is present and not null. */
  public boolean has(String name) {
    return fields.get(name) != null;
  }

  /** Returns a string. */
  public String text(String name) throws JsonException {
    if (fields.get(name) instanceof String text) {
      return text;
    }
    throw wrong(name, "a string");
  }

  /** Returns a string, or {@code defaultValue} if the field is anything else. */
  public String text(String name, String defaultValue) {
    return fields.get(name) instanceof String text ? text : defaultValue;
  }

  /** Returns a whole number. */
  public long number(String name) throws JsonException {
    if (fields.get(name) instanceof Long number) {
      return number;
    }
    throw wrong(name, "a whole number");
  }

  /** Returns a whole number, or {@code defaultValue} if the field is anything else. */
  public long number(String name, long defaultValue) {
    return fields.get(name) instanceof Long number ? number : defaultValue;
  }

  /** Returns a whole number from {@code min} to {@code max}. */
  public long number(String name, long min, long max) throws JsonException {
    if (fields.get(name) instanceof Long number && number >= min && number <= max) {
      return number;
    }
    throw wrong(name, "a whole number from " + min + " to " + max);
  }

  /** Returns a boolean, or {@code defaultValue} if the field is anything else. */
  public boolean truth(String name, boolean defaultValue) {
    return fields.get(name) instanceof Boolean truth ? truth : defaultValue;
  }

  /** Returns an object. */
  public JsonObject object(String name) throws JsonException {
    if (fields.get(name) instanceof Map<?, ?> map) {
      return of(map, path + name);
    }
    throw wrong(name, "an object");
  }

  /** Returns a list of objects; empty if the field is missing or null. */
  public List<JsonObject> objects(String name) throws JsonException {
    List<JsonObject> objects = new ArrayList<>();
    for (Object element : list(name, "a list of objects")) {
      objects.add(of(element, path + name + "[" + objects.size() + "]"));
    }
    return objects;
  }

  /** Returns a list of strings; empty if the field is missing or null. */
  public List<String> texts(String name) throws JsonException {
    List<String> texts = new ArrayList<>();
    for (Object element : list(name, "a list of strings")) {
      if (!(element instanceof String text)) {
        throw wrong(name, "a list of strings");
      }
      texts.add(text);
    }
    return texts;
  }

  private List<?> list(String name, String expected) throws JsonException {
    // No switch over types: its bootstrap alone would take a good part of a quick command's time.
    Object value = fields.get(name);
    if (value == null) {
      return List.of();
    }
    if (value instanceof List<?> list) {
      return list;
    }
    throw wrong(name, expected);
  }

  /** Returns the error of a field whose value is not as expected. */
  public JsonException wrong(String name, String expected) {
    Object value = fields.get(name);
    return new JsonException(
        value == null
            ? "field " + path + name + " is missing"
            : path + name + " must be " + expected + "; got " + describe(value));
  }

  /** Returns a value as JSON for an error message, shortened if it is long. */
  public static String describe(Object value) {
    String text = Json.write(value);
    return text.length() <= 60 ? text : text.substring(0, 60) + "...";
  }

  /**
   * Returns a public record with these fields: the inverse of {@link Json#fields}. Missing numbers
   * become 0, missing booleans false, missing lists, maps and optional values empty, and everything
   * else null.
   */
  public <R extends Record> R as(Class<R> type) throws JsonException {
    Shape shape = Shape.OF_RECORD.get(type);
    Object[] values = new Object[shape.components().size()];
    for (int i = 0; i < values.length; i++) {
      RecordComponent component = shape.components().get(i);
      values[i] = value(component.getName(), component.getGenericType());
    }
    try {
      return type.cast(shape.constructor().newInstance(values));
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot create " + type, e);
    }
  }

  /** Returns a field as a record, unless it is missing or null; see {@link #as}. */
  public <R extends Record> Optional<R> optional(String name, Class<R> type) throws JsonException {
    return has(name) ? Optional.of(object(name).as(type)) : Optional.empty();
  }

  /** Returns the objects of a list as records; see {@link #as}. */
  public <R extends Record> List<R> all(String name, Class<R> type) throws JsonException {
    List<R> records = new ArrayList<>();
    for (JsonObject each : objects(name)) {
      records.add(each.as(type));
    }
    return records;
  }

  private Object value(String name, Type type) throws JsonException {
    if (type instanceof ParameterizedType generic) {
      Type last = generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1];
      if (generic.getRawType() == Map.class) {
        Class<?> keyType = (Class<?>) generic.getActualTypeArguments()[0];
        Map<Object, Object> map = new LinkedHashMap<>();
        JsonObject entries = has(name) ? object(name) : new JsonObject(Map.of());
        for (String key : entries.fields.keySet()) {
          map.put(keyType == String.class ? key : parse(keyType, key), entries.value(key, last));
        }
        return map;
      }
      if (generic.getRawType() == Optional.class) {
        return has(name) ? Optional.of(value(name, last)) : Optional.empty();
      }
      if (!(last instanceof Class<?> element)
          || element.isEnum()
          || JsonText.class.isAssignableFrom(element)) {
        List<Object> records = new ArrayList<>();
        for (Object each : fields.get(name) instanceof List<?> lists ? lists : List.of()) {
          records.add(new JsonObject(Json.object(name, each), path).value(name, last));
        }
        return records;
      }
      return element == String.class ? texts(name) : all(name, element.asSubclass(Record.class));
    }
    Class<?> plain = (Class<?>) type;
    if (JsonText.class.isAssignableFrom(plain)) {
      return parse(plain, text(name));
    }
    if (plain.isRecord()) {
      return object(name).as(plain.asSubclass(Record.class));
    }
    if (plain == int.class || plain == Integer.class) {
      return Math.toIntExact(number(name, 0));
    }
    if (plain.isEnum()) {
      return Stream.of(plain.getEnumConstants())
          .filter(each -> each.toString().equals(fields.get(name)))
          .findFirst()
          .orElseThrow(() -> wrong(name, "another word"));
    }
    if (plain == boolean.class) {
      return truth(name, false);
    }
    if (plain == String.class) {
      return text(name, null);
    }
    return plain == long.class ? (Object) number(name, 0) : fields.get(name);
  }

  private static Object parse(Class<?> type, String text) {
    try {
      return type.getMethod("parse", String.class).invoke(null, text);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot read " + describe(text) + " as " + type, e);
    }
  }
}
