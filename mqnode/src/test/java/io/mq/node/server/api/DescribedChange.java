package io.mq.node.server.api;

import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A route that changes something, with all that {@code openapi.yaml} lets its requests have. Each
 * kind of operation in a batch counts as a route of its own.
 *
 * @param required the parts without which no request is valid, with their values
 * @param parts all parts but those that choose the kind of operation
 */
record DescribedChange(
    String name, String method, String path, Map<Part, Object> required, List<Part> parts) {

  /** Where a part stands in a request. */
  enum Place {
    QUERY,
    HEADER,
    BODY
  }

  /**
   * A parameter, header or field.
   *
   * @param parents the lists of objects that a field is in, such as {@code messages}
   * @param value a valid value that is not the default
   * @param other another valid value
   */
  record Part(Place place, List<String> parents, String name, Object value, Object other) {

    Part named(String otherName) {
      return new Part(place, parents, otherName, value, other);
    }

    Part in(Place otherPlace, List<String> otherParents) {
      return new Part(otherPlace, otherParents, name, value, other);
    }

    @Override
    public String toString() {
      return place + " " + String.join("", parents.stream().map(it -> it + ".").toList()) + name;
    }
  }

  /** Returns the changes of a description, with values that the seed chooses. */
  static List<DescribedChange> all(JsonObject description, long seed) throws JsonException {
    Reader reader = new Reader(description.object("components").object("schemas"), seed);
    List<DescribedChange> changes = new ArrayList<>();
    JsonObject paths = description.object("paths");
    for (String path : paths.fields().keySet()) {
      for (String method : paths.object(path).fields().keySet()) {
        if (!method.equals("get") || path.matches(".*/subscribe|/message/.*")) {
          JsonObject operation = paths.object(path).object(method);
          changes.addAll(reader.changes(method.toUpperCase(Locale.ROOT), path, operation));
        }
      }
    }
    return changes;
  }

  boolean has(Part part) {
    return Stream.concat(parts.stream(), required.keySet().stream())
        .anyMatch(own -> own.toString().equalsIgnoreCase(part.toString()));
  }

  @Override
  public String toString() {
    return name;
  }

  private record Reader(JsonObject schemas, Random random) {

    Reader(JsonObject schemas, long seed) {
      this(schemas, new Random(seed));
    }

    List<DescribedChange> changes(String method, String path, JsonObject operation)
        throws JsonException {
      List<Part> parts = new ArrayList<>();
      for (JsonObject each : operation.objects("parameters")) {
        if (!each.text("in").equals("path")) {
          Place place = Place.valueOf(each.text("in").toUpperCase(Locale.ROOT));
          parts.add(part(place, List.of(), each.text("name"), each.object("schema")));
        }
      }
      if (operation.has("requestBody")) {
        JsonObject json = operation.object("requestBody").object("content");
        addFields(parts, List.of(), json.object("application/json").object("schema"));
      }
      String name = operation.text("operationId");
      Part op = parts.stream().filter(it -> it.name().equals("op")).findFirst().orElse(null);
      if (op == null) {
        return List.of(new DescribedChange(name, method, path, Map.of(), parts));
      }
      parts.remove(op);
      return schemas.object("Operation").object("properties").object("op").texts("enum").stream()
          .map(
              kind -> new DescribedChange(name + " " + kind, method, path, Map.of(op, kind), parts))
          .toList();
    }

    private void addFields(List<Part> parts, List<String> parents, JsonObject reference)
        throws JsonException {
      String schema = reference.text("$ref").replaceFirst(".*/", "");
      JsonObject fields = schemas.object(schema).object("properties");
      for (String name : fields.fields().keySet()) {
        JsonObject field = fields.object(name);
        JsonObject item = field.has("items") ? field.object("items") : field;
        item = item.has("oneOf") ? item.objects("oneOf").getLast() : item;
        if (item.has("$ref")) {
          addFields(parts, Stream.concat(parents.stream(), Stream.of(name)).toList(), item);
        } else {
          parts.add(part(Place.BODY, parents, name, field));
        }
      }
    }

    private Part part(Place place, List<String> parents, String name, JsonObject schema)
        throws JsonException {
      List<?> values = values(name, schema);
      return new Part(place, parents, name, values.getLast(), values.get(values.size() - 2));
    }

    /** Returns at least two values, of which the last is not the default. */
    private List<?> values(String name, JsonObject schema) throws JsonException {
      return switch (schema.text("type")) {
        case "boolean" -> List.of(false, true);
        case "integer" -> {
          // What a request confirms or follows must be below its own sequence number.
          long least = schema.number("minimum") + (name.matches("sequence|Mq-Sequence") ? 11 : 5);
          long value = least + random.nextInt(3);
          yield List.of(value + 1, value);
        }
        case "array" -> values(name, schema.object("items")).stream().map(List::of).toList();
        case "object" -> List.of(Map.of("k", "b"), Map.of("k", "c"));
        default -> texts(name, schema);
      };
    }

    private static List<String> texts(String name, JsonObject schema) throws JsonException {
      if (schema.has("enum")) {
        return schema.texts("enum");
      }
      if (schema.has("contentEncoding")) {
        Base64.Encoder encoder = Base64.getEncoder();
        return List.of(encoder.encodeToString(new byte[1]), encoder.encodeToString(new byte[2]));
      }
      return name.equals("receipts") ? List.of("1-1", "2-1") : List.of("b", "c");
    }
  }
}
