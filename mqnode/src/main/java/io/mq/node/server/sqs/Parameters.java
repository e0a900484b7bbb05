package io.mq.node.server.sqs;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The parameters of an operation by their names in the JSON protocol. Numbers and booleans may be
 * texts, which is all that the query protocol has.
 */
record Parameters(Map<String, Object> fields) {

  /** The most values of a request. A batch of ten with all attributes has about 500. */
  static final int MAX_VALUES = 2_000;

  /** Returns a text, or empty if it is missing or empty. */
  Optional<String> text(String name) throws SqsException {
    return given(name).filter(text -> !text.isEmpty());
  }

  /** Returns a text, which may be empty. */
  Optional<String> given(String name) throws SqsException {
    return scalar(name, fields.get(name));
  }

  private static Optional<String> scalar(String name, Object value) throws SqsException {
    if (value instanceof Map || value instanceof List) {
      throw malformed(name, "a string");
    }
    return Optional.ofNullable(value).map(Object::toString);
  }

  String requiredText(String name) throws SqsException {
    return text(name).orElseThrow(() -> missing(name));
  }

  OptionalInt number(String name, int min, int max) throws SqsException {
    Optional<String> text = text(name);
    if (text.isEmpty()) {
      return OptionalInt.empty();
    }
    try {
      int number = Integer.parseInt(text.get());
      if (number >= min && number <= max) {
        return OptionalInt.of(number);
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    // The words of AWS.
    String range = min == 0 ? ">= 0 and <= " + max : "between " + min + " and " + max;
    throw SqsException.invalid(name, text.get(), "Must be " + range + ", if provided.");
  }

  int requiredNumber(String name, int min, int max) throws SqsException {
    return number(name, min, max).orElseThrow(() -> missing(name));
  }

  /** Returns a list of texts; empty if it is missing. */
  List<String> texts(String name) throws SqsException {
    List<String> texts = new ArrayList<>();
    for (Object element : list(name)) {
      texts.add(scalar(name + ".N", element).orElse(""));
    }
    return texts;
  }

  /** Returns a list of structures; empty if it is missing. */
  List<Parameters> structures(String name) throws SqsException {
    List<Parameters> structures = new ArrayList<>();
    for (Object element : list(name)) {
      structures.add(structure(name, element));
    }
    return structures;
  }

  /** Returns a map from names to texts; empty if it is missing. */
  Map<String, String> textMap(String name) throws SqsException {
    Map<String, String> texts = new LinkedHashMap<>();
    for (Map.Entry<String, Object> entry : structure(name, fields.get(name)).fields.entrySet()) {
      texts.put(entry.getKey(), scalar(name + "." + entry.getKey(), entry.getValue()).orElse(""));
    }
    return texts;
  }

  /** Returns a map from names to structures; empty if it is missing. */
  Map<String, Parameters> structureMap(String name) throws SqsException {
    Map<String, Parameters> structures = new LinkedHashMap<>();
    for (Map.Entry<String, Object> entry : structure(name, fields.get(name)).fields.entrySet()) {
      structures.put(entry.getKey(), structure(name, entry.getValue()));
    }
    return structures;
  }

  static SqsException missing(String name) {
    return new SqsException(
        SqsError.MISSING_PARAMETER, "The request must contain the parameter " + name + ".");
  }

  private List<?> list(String name) throws SqsException {
    return switch (fields.get(name)) {
      // The query protocol writes an empty list as an empty text.
      case null -> List.of();
      case String text when text.isEmpty() -> List.of();
      case List<?> list -> list;
      default -> throw malformed(name, "a list");
    };
  }

  @SuppressWarnings("unchecked") // Both protocols create maps of no other kind.
  private static Parameters structure(String name, Object value) throws SqsException {
    return switch (value) {
      case null -> new Parameters(Map.of());
      case Map<?, ?> map -> new Parameters((Map<String, Object>) map);
      default -> throw malformed(name, "a structure");
    };
  }

  private static SqsException malformed(String name, String expected) {
    return new SqsException(SqsError.MALFORMED, name + " must be " + expected + ".");
  }
}
