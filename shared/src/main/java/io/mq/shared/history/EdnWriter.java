package io.mq.shared.history;

import static io.mq.shared.history.HistoryEvent.Type.INVOKE;
import static io.mq.shared.history.HistoryEvent.Type.OK;

import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Writes a history as Jepsen does. What else decides the verdict goes into fields that Jepsen's
 * checkers ignore: {@code :topic} and {@code :client}, and in the first entry {@code :workload} and
 * {@code :options}.
 */
final class EdnWriter {

  /** Jepsen's checkers take the argument of these from their completion. */
  private static final Set<String> REPEAT_ARGUMENT = Set.of("write", "cas", "add", "enqueue");

  /** The clients of the load, whose names mean nothing to a check. */
  private static final Pattern ORDINARY_CLIENT = Pattern.compile("c?[0-9.]+");

  private static final Pattern KEYWORD = Pattern.compile("[a-zA-Z][\\w-]*");

  private final History.Header header;
  private final Appendable out;
  private final Map<String, Integer> processes = new HashMap<>();
  private final Map<Long, Object> arguments = new HashMap<>();

  EdnWriter(History.Header header, Appendable out) {
    this.header = header;
    this.out = out;
  }

  void write(HistoryReader events) throws IOException {
    boolean needsHeader = !header.workload().equals("queue") || !header.options().isEmpty();
    for (Optional<HistoryEvent> next = events.next(); next.isPresent(); next = events.next()) {
      HistoryEvent event = next.get();
      out.append("{:index " + event.index() + ", :time " + event.timeNanos());
      switch (event) {
        case OperationEvent operation -> write(operation);
        case FaultEvent fault -> {
          out.append(", :process :nemesis, :type :info");
          field(":f", fault.action()); // Not a keyword, because it may contain any character.
          out.append(", :value ").append(edn(fault.detail()));
          field(":node", fault.node());
        }
      }
      if (needsHeader) {
        field(":workload", header.workload());
        field(":options", header.options());
        needsHeader = false;
      }
      out.append("}\n");
    }
  }

  private void write(OperationEvent event) throws IOException {
    int process = processes.computeIfAbsent(event.process(), _ -> processes.size());
    boolean isFinal = event.f().equals("final-read") && !header.workload().endsWith("queue");
    // The registers of Knossos know a delete only as the write of nil.
    boolean isDelete = event.f().equals("delete") && header.workload().equals("lin-kv");
    String f = isDelete ? "write" : event.f();
    out.append(", :process " + process + ", :type :" + event.type())
        .append(", :f " + keyword(isFinal ? "read" : f))
        .append(", :value " + value(event));
    field(":final?", isFinal ? true : null);
    field(":topic", event.topic());
    field(":client", ORDINARY_CLIENT.matcher(event.process()).matches() ? null : event.process());
    field(":node", event.node());
    field(":error", event.error());
  }

  private String value(OperationEvent event) {
    Object value = event.value();
    if (event.type() == INVOKE) {
      arguments.put(event.op(), value);
    } else {
      Object argument = arguments.remove(event.op());
      value = event.type() != OK || REPEAT_ARGUMENT.contains(event.f()) ? argument : value;
    }
    return switch (header.workload()) {
      case "lin-kv", "lock" -> edn(Arrays.asList(event.topic(), value));
      case "txn-list-append", "txn-rw-register" ->
          value instanceof List<?> steps ? transaction(steps) : edn(value);
      default -> edn(value);
    };
  }

  private static String transaction(List<?> steps) {
    StringJoiner vector = new StringJoiner(" ", "[", "]");
    for (Object step : steps) {
      vector.add(
          step instanceof List<?> parts && parts.size() == 3 && parts.get(0) instanceof String f
              ? "[" + keyword(f) + " " + edn(parts.get(1)) + " " + edn(parts.get(2)) + "]"
              : edn(step));
    }
    return vector.toString();
  }

  private static String keyword(String name) {
    return KEYWORD.matcher(name).matches() ? ":" + name : edn(name);
  }

  /** Writes a field unless its value is null. */
  private void field(String key, Object value) throws IOException {
    if (value != null) {
      out.append(", ").append(key).append(' ').append(edn(value));
    }
  }

  /** EDN writes strings, numbers and booleans as JSON does. */
  private static String edn(Object value) {
    return switch (value) {
      case null -> "nil";
      case List<?> list -> {
        StringJoiner vector = new StringJoiner(" ", "[", "]");
        for (Object element : list) {
          vector.add(edn(element));
        }
        yield vector.toString();
      }
      case Map<?, ?> map -> {
        StringJoiner fields = new StringJoiner(", ", "{", "}");
        for (Map.Entry<?, ?> field : map.entrySet()) {
          fields.add(edn(field.getKey()) + " " + edn(field.getValue()));
        }
        yield fields.toString();
      }
      default -> Values.json(value);
    };
  }
}
