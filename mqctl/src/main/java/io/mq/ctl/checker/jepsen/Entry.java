package io.mq.ctl.checker.jepsen;

import io.mq.shared.history.HistoryEvent;
import io.mq.shared.history.Values;
import java.util.List;
import java.util.Map;

/** An entry of a Jepsen history, with the line on which it is. */
record Entry(Map<?, ?> fields, long line) {

  /** Returns a field as text, or null. */
  String text(String name) {
    Object value = fields.get(name);
    return value == null || value instanceof String ? (String) value : Values.json(value);
  }

  long number(String name, long otherwise) {
    return fields.get(name) instanceof Long number ? number : otherwise;
  }

  boolean isTrue(String name) {
    return Boolean.TRUE.equals(fields.get(name));
  }

  /** Histories without concurrency may leave the process out. */
  Object process() {
    return hasProcess() ? fields.get("process") : 0L;
  }

  boolean hasProcess() {
    return fields.get("process") != null;
  }

  boolean isFault() {
    return HistoryEvent.NEMESIS.equals(process());
  }

  HistoryEvent.Type type() {
    return HistoryEvent.Type.of(String.valueOf(fields.get("type")));
  }

  /** Elle's own examples leave the name out. */
  String f() {
    return fields.get("f") == null ? "txn" : text("f");
  }

  Object value() {
    return fields.get("value");
  }

  boolean isRead() {
    return f().equals("read") || f().equals("final-read");
  }

  /** Returns true if {@code chaos export} wrote it. */
  boolean isOurs() {
    return fields.get("topic") instanceof String;
  }

  /** Returns true if the value is a list of steps of which one has this name. */
  boolean hasStep(String name) {
    for (Object step : Values.elements(value())) {
      if (step instanceof List<?> parts && parts.size() >= 2 && name.equals(parts.getFirst())) {
        return true;
      }
    }
    return false;
  }

  static boolean isPair(Object value) {
    return value instanceof List<?> list && list.size() == 2;
  }
}
