package io.mq.shared.history;

import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import java.io.CharConversionException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads a history file. An incomplete last line, which remains when the writer is killed, ends the
 * history and sets {@link #truncated}. For one thread.
 */
public final class HistoryReader implements Closeable {

  private static final int MAX_NESTING = 1_000;
  private static final int MAX_DIGITS = 1_000;
  private static final int MAX_STRING_CHARS = 20_000_000;

  /** The memory of an operation without its values. */
  private static final int OPERATION_BYTES = 96;

  static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_NESTING)
                  .maxNumberLength(MAX_DIGITS)
                  .maxStringLength(MAX_STRING_CHARS)
                  .build())
          .build();

  /** Limits the cache of strings that repeat on every line, such as topics. */
  private static final int MAX_NAMES = 100_000;

  private final InputStream in;
  private final String name;
  private final JsonParser parser;
  private final ValueParser values;
  private final History.Header header;
  private final Map<String, String> names = new HashMap<>();
  private boolean truncated;

  private long index;
  private long time;
  private long op;
  private int status;
  private String process;
  private String type;
  private String function;
  private String topic;
  private Object value;
  private String node;
  private String error;

  /**
   * Reads the header.
   *
   * @param name the name of the file, for errors
   * @throws HistoryFormatException if the first line is not a valid header
   */
  public HistoryReader(InputStream in, String name) throws IOException {
    // The checkers need the other half.
    this(in, name, Runtime.getRuntime().maxMemory() / 2);
  }

  /** Reads the header of a history that may take this much memory. */
  HistoryReader(InputStream in, String name, long maxBytes) throws IOException {
    this.in = in;
    this.name = name;
    try {
      this.parser = FACTORY.createParser(ObjectReadContext.empty(), in);
    } catch (JacksonException e) {
      throw invalid(1, e);
    }
    this.values = new ValueParser(parser, maxBytes);
    this.header = readHeader();
  }

  /** Returns the first line. */
  public History.Header header() {
    return header;
  }

  /**
   * Reads a whole file.
   *
   * @throws HistoryFormatException if it is invalid
   */
  public static History read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file);
        HistoryReader reader = new HistoryReader(in, file.toString())) {
      return reader.readAll();
    }
  }

  /** Reads all remaining events. */
  public History readAll() throws IOException {
    return readAll(Optional.empty());
  }

  /**
   * Reads all remaining events.
   *
   * @param store keeps the operations for a {@link HistoryBuilder}, and limits its own memory
   */
  public History readAll(Optional<List<Operation>> store) throws IOException {
    HistoryBuilder builder = new HistoryBuilder(header, store.orElseGet(ArrayList::new));
    try {
      for (Optional<HistoryEvent> event = readEvent(); event.isPresent(); event = readEvent()) {
        builder.accept(event.get());
        if (store.isPresent() && event.get() instanceof OperationEvent) {
          values.release();
        }
      }
      return builder.finish(truncated);
    } catch (IllegalArgumentException e) {
      throw error(e.getMessage());
    }
  }

  /**
   * Returns the next event, or empty at the end.
   *
   * @throws HistoryFormatException if the line is invalid
   */
  public Optional<HistoryEvent> next() throws IOException {
    values.release();
    return readEvent();
  }

  private Optional<HistoryEvent> readEvent() throws IOException {
    if (truncated) {
      return Optional.empty();
    }
    try {
      JsonToken token = parser.nextToken();
      if (token == null) {
        return Optional.empty();
      }
      if (token != JsonToken.START_OBJECT) {
        throw error("expected one JSON object per line, got " + token);
      }
      readFields();
      values.reserve(OPERATION_BYTES / 2);
    } catch (StreamConstraintsException | JacksonIOException e) {
      throw invalid(parser.currentLocation().getLineNr(), e);
    } catch (JacksonException e) {
      if (atEndOfInput()) {
        truncated = true;
        return Optional.empty();
      }
      throw invalid(parser.currentLocation().getLineNr(), e);
    }
    return Optional.of(HistoryEvent.NEMESIS.equals(process) ? faultEvent() : operationEvent());
  }

  /** Returns what is wrong with the text, or the error of a stream that has failed. */
  private IOException invalid(long line, JacksonException cause) {
    if (cause instanceof JacksonIOException stream
        && !(stream.getCause() instanceof CharConversionException)) {
      return stream.getCause();
    }
    String problem = cause.getOriginalMessage();
    return new HistoryFormatException(
        at(line)
            + (cause instanceof StreamConstraintsException
                ? "too large: " + problem.replaceFirst(", from `[^`]*`", "")
                : "not JSON: " + problem),
        cause);
  }

  private boolean atEndOfInput() throws IOException {
    return parser.releaseBuffered(OutputStream.nullOutputStream()) <= 0 && in.read() < 0;
  }

  private History.Header readHeader() throws IOException {
    long version = 0;
    Map<String, String> options = new LinkedHashMap<>();
    String workload = "queue";
    String clock = "ns";
    OptionalLong seed = OptionalLong.empty();
    try {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new HistoryFormatException(
            at(1) + "expected a header such as {\"history\":2,\"workload\":\"queue\"}");
      }
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String field = parser.currentName();
        parser.nextToken();
        switch (field) {
          case "history" -> version = number(field);
          case "options" -> {
            if (values.parse() instanceof Map<?, ?> given) {
              given.forEach(
                  (option, value) -> options.put(option.toString(), String.valueOf(value)));
            }
          }
          case "workload" -> workload = Objects.requireNonNullElse(text(field), workload);
          case "clock" -> clock = Objects.requireNonNullElse(text(field), clock);
          case "seed" -> {
            if (parser.currentToken() != JsonToken.VALUE_NULL) {
              seed = OptionalLong.of(number(field));
            }
          }
          default -> parser.skipChildren();
        }
      }
    } catch (JacksonException e) {
      throw invalid(1, e);
    }
    if (version < 1 || version > History.Header.VERSION) {
      throw new HistoryFormatException(
          at(1) + "expected a header with \"history\":1 or 2, got " + version);
    }
    return new History.Header((int) version, workload, seed, clock, options);
  }

  private void readFields() throws IOException {
    index = -1;
    time = 0;
    op = -1;
    status = 0;
    process = null;
    type = null;
    function = null;
    topic = null;
    value = null;
    node = null;
    error = null;
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String field = parser.currentName();
      parser.nextToken();
      switch (field) {
        case "index" -> index = number(field);
        case "time" -> time = number(field);
        case "op" -> op = number(field);
        case "status" -> status = (int) number(field);
        case "process" -> process = cached(text(field));
        case "type" -> type = text(field);
        case "f" -> function = cached(text(field));
        case "topic" -> topic = cached(text(field));
        case "value" -> value = header.version() == 1 ? textOfFormatOne() : values.parse();
        case "node" -> node = cached(text(field));
        case "error" -> error = cached(text(field));
        default -> parser.skipChildren();
      }
    }
  }

  private FaultEvent faultEvent() throws IOException {
    require(index >= 0 && function != null, "a fault needs index and f");
    String detail = value == null || value instanceof String ? (String) value : Values.json(value);
    return new FaultEvent(index, time, op, function, detail, node);
  }

  private OperationEvent operationEvent() throws IOException {
    require(
        index >= 0
            && op >= 0
            && process != null
            && type != null
            && function != null
            && topic != null,
        "an event needs index, process, op, type, f and topic");
    try {
      HistoryEvent.Type known = HistoryEvent.Type.of(type);
      return new OperationEvent(
          index,
          time,
          process,
          op,
          known,
          function,
          topic,
          header.version() == 1
              ? FormatOne.value(header.workload(), known, function, topic, (String) value)
              : value,
          node,
          status,
          error);
    } catch (IllegalArgumentException e) {
      throw error(e.getMessage());
    }
  }

  private long number(String field) throws IOException {
    JsonToken token = parser.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return -1;
    }
    if (token != JsonToken.VALUE_NUMBER_INT) {
      throw error(field + " must be a whole number");
    }
    if (parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
      throw error(field + " must fit in 64 bits");
    }
    return parser.getLongValue();
  }

  private String textOfFormatOne() throws IOException {
    require(
        parser.currentToken().isScalarValue(),
        "value must be a string, unless the header says \"history\":2");
    String text = text("value");
    values.reserve(text == null ? 0 : text.length());
    return text;
  }

  /** Also accepts numbers, because other tools write processes as numbers. */
  private String text(String field) throws IOException {
    JsonToken token = parser.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return null;
    }
    if (!token.isScalarValue()) {
      throw error(field + " must be a string");
    }
    return parser.getString();
  }

  private String cached(String text) {
    if (text == null || names.size() >= MAX_NAMES) {
      return text;
    }
    String known = names.putIfAbsent(text, text);
    return known == null ? text : known;
  }

  private void require(boolean condition, String expectation) throws HistoryFormatException {
    if (!condition) {
      throw error(expectation);
    }
  }

  private HistoryFormatException error(String message) {
    return new HistoryFormatException(at(parser.currentLocation().getLineNr()) + message);
  }

  private String at(long line) {
    return name + ":" + line + ": ";
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
