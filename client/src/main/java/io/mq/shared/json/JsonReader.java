package io.mq.shared.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads one JSON text into maps and lists. Stops as soon as it exceeds a limit. */
final class JsonReader {

  /** Memory is reserved for so many values at a time. The first of them need no reservation. */
  private static final int VALUES_PER_STEP = 128;

  private final JsonParser in;
  private final JsonLimits limits;
  private long values;

  JsonReader(JsonParser in, JsonLimits limits) {
    this.in = in;
    this.limits = limits;
  }

  Object document() throws JsonException {
    if (in.nextToken() == null) {
      throw new JsonException("invalid JSON: the text is empty");
    }
    Object value = value();
    if (in.nextToken() != null) {
      throw new JsonException("invalid JSON: unexpected text after the end");
    }
    return value;
  }

  /** Reads the value that begins with the current token. */
  Object value() throws JsonException {
    if (++values > limits.maxValues()) {
      throw new JsonException(
          JsonException.Kind.TOO_LARGE, "the JSON has more than " + limits.maxValues() + " values");
    }
    if (values % VALUES_PER_STEP == 0
        && !limits.reserve().test((long) VALUES_PER_STEP * JsonLimits.VALUE_BYTES)) {
      throw new JsonException(
          JsonException.Kind.NO_MEMORY, "no memory for more request bodies; try again");
    }
    return switch (in.currentToken()) {
      case START_OBJECT -> object();
      case START_ARRAY -> list();
      case VALUE_NUMBER_INT ->
          in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? in.getBigIntegerValue()
              : in.getLongValue();
      case VALUE_NUMBER_FLOAT -> in.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      default -> in.getString();
    };
  }

  private Map<String, Object> object() throws JsonException {
    Map<String, Object> object = new LinkedHashMap<>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      if (object.containsKey(name)) {
        throw new JsonException("invalid JSON: duplicate field " + name);
      }
      in.nextToken();
      object.put(name, value());
    }
    return object;
  }

  private List<Object> list() throws JsonException {
    List<Object> list = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      list.add(value());
    }
    return list;
  }
}
