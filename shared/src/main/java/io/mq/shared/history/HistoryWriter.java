package io.mq.shared.history;

import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import io.mq.shared.json.Json;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes a history as JSON Lines, usually for a {@link HistoryRecorder}. For one thread. */
public final class HistoryWriter implements Consumer<HistoryEvent>, Closeable {

  private final JsonGenerator json;

  /** Writes the header. */
  public HistoryWriter(OutputStream out, History.Header header) throws IOException {
    JsonFactory lines = JsonFactory.builder().rootValueSeparator("\n").build();
    json = lines.createGenerator(ObjectWriteContext.empty(), out);
    try {
      write(header);
    } catch (JacksonException e) {
      throw Json.checked(e);
    }
  }

  private void write(History.Header header) {
    json.writeStartObject();
    json.writeNumberProperty("history", header.version());
    json.writeStringProperty("workload", header.workload());
    if (header.seed().isPresent()) {
      json.writeNumberProperty("seed", header.seed().getAsLong());
    }
    json.writeStringProperty("clock", header.clock());
    if (!header.options().isEmpty()) {
      json.writeName("options");
      json.writeRawValue(Values.json(header.options()));
    }
    json.writeEndObject();
  }

  /**
   * Writes one event.
   *
   * @throws UncheckedIOException if that fails
   */
  @Override
  public void accept(HistoryEvent event) {
    try {
      switch (event) {
        case OperationEvent operation -> write(operation);
        case FaultEvent fault -> write(fault);
      }
    } catch (JacksonException e) {
      throw new UncheckedIOException(
          "cannot write the history: " + e.getOriginalMessage(), Json.checked(e));
    }
  }

  private void write(OperationEvent event) {
    start(event, event.process(), event.type());
    json.writeStringProperty("f", event.f());
    json.writeStringProperty("topic", event.topic());
    json.writeName("value");
    json.writeRawValue(Values.json(event.value()));
    writeUnlessNull("node", event.node());
    if (event.status() != 0) {
      json.writeNumberProperty("status", event.status());
    }
    writeUnlessNull("error", event.error());
    json.writeEndObject();
  }

  private void write(FaultEvent event) {
    start(event, HistoryEvent.NEMESIS, HistoryEvent.Type.INFO);
    json.writeStringProperty("f", event.action());
    writeUnlessNull("value", event.detail());
    writeUnlessNull("node", event.node());
    json.writeEndObject();
  }

  private void start(HistoryEvent event, String process, HistoryEvent.Type type) {
    json.writeStartObject();
    json.writeNumberProperty("index", event.index());
    json.writeNumberProperty("time", event.timeNanos());
    json.writeStringProperty("process", process);
    if (event.op() >= 0) {
      json.writeNumberProperty("op", event.op());
    }
    json.writeStringProperty("type", type.toString());
  }

  private void writeUnlessNull(String field, String value) {
    if (value != null) {
      json.writeStringProperty(field, value);
    }
  }

  @Override
  public void close() throws IOException {
    try (json) {
      if (!json.isClosed()) {
        json.writeRaw('\n');
      }
    } catch (JacksonException e) {
      throw Json.checked(e);
    }
  }
}
