package io.mq.shared.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.mq.shared.history.Operation.Outcome;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
    try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
      json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
      json.writeStartArray();
      json.writeRaw('\n');
      for (PorcupineEvent event : events) {
        Operation operation = event.operation();
        json.writeStartObject();
        json.writeNumberField(
            "ClientId", clients.computeIfAbsent(operation.process(), _ -> clients.size()));
        json.writeBooleanField("Kind", event.isReturn());
        json.writeObjectFieldStart("Value");
        writeValue(event, json);
        json.writeEndObject();
        json.writeNumberField("Id", operation.op());
        json.writeEndObject();
        json.writeRaw('\n');
      }
      json.writeEndArray();
      json.writeRaw('\n');
    }
  }

  private static void writeValue(PorcupineEvent event, JsonGenerator json) throws IOException {
    Operation operation = event.operation();
    if (!event.isReturn()) {
      json.writeStringField("f", operation.f());
      json.writeStringField("topic", operation.topic());
      if (operation.argument() != null) {
        json.writeFieldName("value");
        json.writeRawValue(Values.json(operation.argument()));
      }
    } else if (operation.outcome() == Outcome.UNKNOWN) {
      json.writeBooleanField("unknown", true);
    } else if (operation.kind().mayHaveResult()) {
      json.writeFieldName("value");
      json.writeRawValue(Values.json(operation.result()));
    }
  }
}
