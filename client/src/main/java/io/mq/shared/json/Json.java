package io.mq.shared.json;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Reads and writes JSON. Values are {@code Map<String, Object>} in the order written, {@code
 * List<Object>}, {@code String}, {@code Long} or {@code BigInteger}, {@code Double}, {@code
 * Boolean} and null. Values of other types are written as strings; {@link #fields} turns records
 * into objects.
 *
 * <p>Uses Jackson's streaming API: data binding would add a tenth of a second to the start of a
 * program.
 */
public final class Json {

  /** Of texts that come from mq's own programs and files. */
  private static final int MAX_DEPTH = 1_000;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          // Writes characters beyond U+FFFF as UTF-8, not as two escapes.
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          // By default each thread has buffers of its own: new ones for each virtual thread.
          .recyclerPool(JsonRecyclerPools.newConcurrentDequePool())
          .build();

  private static final JsonFactory LIMITED =
      FACTORY
          .rebuild()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(JsonLimits.MAX_DEPTH)
                  .maxNumberLength(JsonLimits.MAX_NUMBER_LENGTH)
                  .maxNameLength(JsonLimits.MAX_NAME_LENGTH)
                  .build())
          .recyclerPool(JsonRecyclerPools.newConcurrentDequePool())
          .build();

  private static final JsonLimits ANY_NUMBER_OF_VALUES = new JsonLimits(Integer.MAX_VALUE);

  private static final ClassValue<RecordComponent[]> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
          return type.getRecordComponents();
        }
      };

  /** Writes one value to a stream. */
  @FunctionalInterface
  public interface Writer {
    /** Calls the generator. */
    void write(JsonGenerator out) throws IOException;
  }

  private Json() {}

  /**
   * Parses an object.
   *
   * @throws JsonException if {@code text} is not exactly one valid object
   */
  public static JsonObject parse(String text) throws JsonException {
    return JsonObject.of(parseAny(text), "");
  }

  /** Parses an object in UTF-8; see {@link #parse(String)}. */
  public static JsonObject parse(byte[] utf8) throws JsonException {
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), utf8)) {
      return JsonObject.of(document(in), "");
    } catch (JacksonException e) {
      throw invalid(e);
    }
  }

  /**
   * Parses a value of any type.
   *
   * @throws JsonException if {@code text} is not exactly one valid value
   */
  public static Object parseAny(String text) throws JsonException {
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      return document(in);
    } catch (JacksonException e) {
      throw invalid(e);
    }
  }

  /** Parses an object in UTF-8 from a client; see {@link JsonLimits}. */
  public static JsonObject parse(byte[] utf8, JsonLimits limits) throws JsonException {
    try (JsonParser in = LIMITED.createParser(ObjectReadContext.empty(), utf8)) {
      return JsonObject.of(new JsonReader(in, limits).document(), "");
    } catch (JacksonException e) {
      throw invalid(e);
    }
  }

  /** Parses an object from a client; see {@link JsonLimits}. */
  public static JsonObject parse(String text, JsonLimits limits) throws JsonException {
    return parse(text.getBytes(StandardCharsets.UTF_8), limits);
  }

  private static Object document(JsonParser in) throws JsonException {
    return new JsonReader(in, ANY_NUMBER_OF_VALUES).document();
  }

  private static JsonException invalid(JacksonException e) {
    if (e instanceof StreamConstraintsException limit) {
      return new JsonException(JsonException.Kind.TOO_LARGE, describe(limit));
    }
    TokenStreamLocation at = e.getLocation();
    String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
    String what = e.getOriginalMessage().lines().findFirst().orElse("");
    return new JsonException("invalid JSON" + where + ": " + what);
  }

  /**
   * Returns Jackson's unchecked exception as a checked one: that of the stream, if it has failed.
   */
  public static IOException checked(JacksonException e) {
    return e instanceof JacksonIOException stream
        ? stream.getCause()
        : new IOException(e.getOriginalMessage(), e);
  }

  /** Returns which limit a text exceeds, without the name of Jackson's setting. */
  public static String describe(StreamConstraintsException e) {
    String sentence = e.getOriginalMessage().replaceFirst(", from `[^`]*`", "");
    return Character.toLowerCase(sentence.charAt(0)) + sentence.substring(1);
  }

  /** Returns an object with these names and values, in this order. */
  public static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      object.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return object;
  }

  /** Returns the components of a record by name, in order, and so on for records in it. */
  public static Map<String, Object> fields(Record record) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (RecordComponent component : COMPONENTS.get(record.getClass())) {
      try {
        fields.put(component.getName(), plain(component.getAccessor().invoke(record)));
      } catch (ReflectiveOperationException e) {
        throw new IllegalArgumentException("cannot read " + record.getClass(), e);
      }
    }
    return fields;
  }

  private static Object plain(Object value) {
    return switch (value) {
      case JsonText text -> text.toString();
      case Record record -> fields(record);
      case List<?> list -> list.stream().map(Json::plain).toList();
      case Map<?, ?> map -> {
        Map<Object, Object> values = new LinkedHashMap<>();
        map.forEach((key, each) -> values.put(plain(key), plain(each)));
        yield values;
      }
      case Optional<?> optional -> optional.map(Json::plain).orElse(null);
      case null, default -> value;
    };
  }

  /** Returns {@code value} as one line of JSON. */
  public static String write(Object value) {
    return write(value, ObjectWriteContext.empty());
  }

  /** Returns {@code value} as indented JSON. */
  public static String writePretty(Object value) {
    return write(
        value,
        new ObjectWriteContext.Base() {
          @Override
          public PrettyPrinter getPrettyPrinter() {
            return new DefaultPrettyPrinter();
          }
        });
  }

  private static String write(Object value, ObjectWriteContext layout) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(layout, text)) {
      write(out, value);
    }
    return text.toString();
  }

  /** Writes to a stream with a small buffer, for values too large to keep in memory as JSON. */
  public static void write(OutputStream stream, Writer writer) throws IOException {
    try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), stream)) {
      writer.write(out);
    } catch (JacksonException e) {
      throw checked(e);
    }
  }

  /** Writes fields into an object that has been started. */
  public static void writeFields(JsonGenerator out, Map<?, ?> fields) {
    for (Map.Entry<?, ?> entry : fields.entrySet()) {
      out.writeName(entry.getKey().toString());
      write(out, entry.getValue());
    }
  }

  /** Returns a text as JSON, like {@link #write(Object)} but without the cost of a generator. */
  public static String quote(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c == '"' || c == '\\') {
        return write(text);
      }
    }
    return '"' + text + '"';
  }

  /** Takes the objects of a list. */
  @FunctionalInterface
  public interface ElementReader {
    /** Takes one. */
    void accept(JsonObject element) throws IOException;
  }

  /**
   * Reads an object from a stream, and passes on each object in one of its lists as soon as it has
   * arrived. Skips all other fields.
   */
  public static void readEach(InputStream stream, String list, ElementReader reader)
      throws IOException {
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), stream)) {
      if (in.nextToken() != JsonToken.START_OBJECT) {
        throw new JsonException("expected a JSON object");
      }
      JsonReader values = new JsonReader(in, ANY_NUMBER_OF_VALUES);
      for (String name = in.nextName(); name != null; name = in.nextName()) {
        if (in.nextToken() == JsonToken.START_ARRAY && name.equals(list)) {
          while (in.nextToken() != JsonToken.END_ARRAY) {
            reader.accept(JsonObject.of(values.value(), ""));
          }
        } else {
          in.skipChildren();
        }
      }
      // Also reads the stream to its end, without which its connection cannot be used again.
      if (in.nextToken() != null) {
        throw new JsonException("invalid JSON: unexpected text after the end");
      }
    } catch (JacksonException e) {
      throw checked(e);
    }
  }

  private static void write(JsonGenerator out, Object value) {
    switch (value) {
      case null -> out.writeNull();
      case String text -> out.writeString(text);
      case Boolean bool -> out.writeBoolean(bool);
      case Integer number -> out.writeNumber(number);
      case Long number -> out.writeNumber(number);
      case Double number -> out.writeNumber(number);
      case BigInteger number -> out.writeNumber(number);
      case Map<?, ?> map -> {
        out.writeStartObject();
        writeFields(out, map);
        out.writeEndObject();
      }
      case List<?> list -> {
        out.writeStartArray();
        for (Object element : list) {
          write(out, element);
        }
        out.writeEndArray();
      }
      default -> out.writeString(value.toString());
    }
  }
}
