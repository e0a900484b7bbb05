package io.mq.shared.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * Parses the {@link Values} of a history, and counts the memory that they take, so that a file that
 * is too large is refused before it exhausts the heap. For one thread.
 */
final class ValueParser {

  private static final int REFERENCE_BYTES = 8;
  private static final int OBJECT_BYTES = 40;
  private static final int MAP_BYTES = 140;

  /** Each read of a set repeats most of its elements, so equal numbers share one object. */
  private final Long[] numbers = new Long[1 << 16];

  private final JsonParser parser;
  private final long maxBytes;
  private long bytes;

  ValueParser(JsonParser parser, long maxBytes) {
    this.parser = parser;
    this.maxBytes = maxBytes;
  }

  /** Parses the value that begins with the current token. */
  Object parse() {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object();
      case START_ARRAY -> list();
      case VALUE_NUMBER_INT -> {
        if (parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
          yield number(parser.getLongValue());
        }
        reserve(OBJECT_BYTES + parser.getStringLength());
        yield parser.getBigIntegerValue();
      }
      case VALUE_NUMBER_FLOAT -> {
        reserve(2 * REFERENCE_BYTES);
        yield parser.getDoubleValue();
      }
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      default -> {
        reserve(OBJECT_BYTES + parser.getStringLength());
        yield parser.getString();
      }
    };
  }

  private Long number(long value) {
    int slot = (int) value & (numbers.length - 1);
    if (numbers[slot] == null || numbers[slot] != value) {
      reserve(2 * REFERENCE_BYTES);
      numbers[slot] = value;
    }
    return numbers[slot];
  }

  private List<Object> list() {
    reserve(OBJECT_BYTES);
    List<Object> list = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      reserve(REFERENCE_BYTES);
      list.add(parse());
    }
    return Arrays.asList(list.toArray()); // Without spare capacity. List.copyOf refuses nulls.
  }

  private Map<String, Object> object() {
    reserve(MAP_BYTES);
    Map<String, Object> object = new LinkedHashMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      reserve(OBJECT_BYTES + name.length());
      parser.nextToken();
      object.put(name, parse());
    }
    return object;
  }

  /** Counts memory that the history takes. */
  void reserve(long more) {
    bytes += more;
    if (bytes > maxBytes) {
      throw new StreamConstraintsException(
          "the history needs more than %d MiB of memory; raise the heap with MQ_JAVA_OPTS=-XmxSIZE"
              .formatted(maxBytes >> 20));
    }
  }

  /** Forgets what was counted, for callers that keep no events. */
  void release() {
    bytes = 0;
  }
}
