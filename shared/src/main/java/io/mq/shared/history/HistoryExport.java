package io.mq.shared.history;

import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;

/** Writes histories in the formats of other checkers. */
public final class HistoryExport {

  private HistoryExport() {}

  /** Writes the remaining events for Jepsen: an EDN map per line, with numbers as processes. */
  public static void jepsen(HistoryReader events, Appendable out) throws IOException {
    new EdnWriter(events.header(), out).write(events);
  }

  private record PorcupineEvent(long index, Operation operation, boolean isReturn) {}

  /**
   * Writes all operations for Porcupine: a JSON array of its events, with {@code ClientId}, {@code
   * Kind} (false for a call, true for a return), {@code Value} and {@code Id}. Omits refused
   * operations. Operations of unknown outcome return last, with {@code {"unknown":true}}: the model
   * must accept any effect, including none.
   */
  public static void porcupine(History history, Writer out) throws IOException {
    List<PorcupineEvent> events = new ArrayList<>();
    for (Operation operation : history.operations()) {
      if (operation.outcome() != Outcome.FAIL) {
        events.add(new PorcupineEvent(operation.callIndex(), operation, false));
        events.add(new PorcupineEvent(operation.returnIndex(), operation, true));
      }
    }
    events.sort(Comparator.comparingLong(PorcupineEvent::index));
    Map<String, Integer> clients = new HashMap<>();
    JsonFactory factory =
        JsonFactory.builder().disable(StreamWriteFeature.AUTO_CLOSE_TARGET).build();
    try (JsonGenerator json = factory.createGenerator(ObjectWriteContext.empty(), out)) {
      json.writeStartArray();
      json.writeRaw('\n');
      for (PorcupineEvent event : events) {
        Operation operation = event.operation();
        json.writeStartObject();
        json.writeNumberProperty(
            "ClientId", clients.computeIfAbsent(operation.process(), _ -> clients.size()));
        json.writeBooleanProperty("Kind", event.isReturn());
        json.writeObjectPropertyStart("Value");
        writeValue(event, json);
        json.writeEndObject();
        json.writeNumberProperty("Id", operation.op());
        json.writeEndObject();
        json.writeRaw('\n');
      }
      json.writeEndArray();
      json.writeRaw('\n');
    } catch (JacksonException e) {
      throw Json.checked(e);
    }
  }

  private static void writeValue(PorcupineEvent event, JsonGenerator json) {
    Operation operation = event.operation();
    if (!event.isReturn()) {
      json.writeStringProperty("f", operation.f());
      json.writeStringProperty("topic", operation.topic());
      if (operation.argument() != null) {
        json.writeName("value");
        json.writeRawValue(Values.json(operation.argument()));
      }
    } else if (operation.outcome() == Outcome.UNKNOWN) {
      json.writeBooleanProperty("unknown", true);
    } else if (operation.kind().mayHaveResult()) {
      json.writeName("value");
      json.writeRawValue(Values.json(operation.result()));
    }
  }
}
