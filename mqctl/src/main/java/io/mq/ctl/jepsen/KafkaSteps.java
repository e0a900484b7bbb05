package io.mq.ctl.jepsen;

import static io.mq.shared.history.HistoryEvent.Type.FAIL;
import static io.mq.shared.history.HistoryEvent.Type.INFO;
import static io.mq.shared.history.HistoryEvent.Type.OK;

import io.mq.shared.history.Values;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates the values of Jepsen's Kafka test, such as {@code [[:send "k" [offset message]]]}. Its
 * polls do not say where they began, but each continues the last one of its process.
 */
final class KafkaSteps {

  private static final Set<String> WITHOUT_MESSAGES =
      Set.of("assign", "subscribe", "crash", "debug-topic-partitions");

  private final Map<Object, Map<String, Object>> positions = new HashMap<>();

  /** A rebalance may move the positions of these processes at any time. */
  private final Set<Object> subscribers = new HashSet<>();

  /** Notes what an entry does to the positions, and returns true if that is all that it does. */
  boolean absorbs(Entry entry) {
    boolean isAbsorbed = WITHOUT_MESSAGES.contains(entry.f());
    if (isAbsorbed || entry.type() == FAIL || entry.type() == INFO) {
      positions.remove(entry.process());
    }
    if (entry.f().equals("subscribe")) {
      subscribers.add(entry.process());
    } else if (entry.type() == OK && entry.isTrue("seek-to-beginning?")) {
      Values.elements(entry.value()).forEach(key -> of(entry).put("" + key, 0L));
    }
    return isAbsorbed;
  }

  private Map<String, Object> of(Entry entry) {
    return positions.computeIfAbsent(entry.process(), _ -> new HashMap<>());
  }

  Object argument(Entry invoke) {
    return switch (invoke.f()) {
      case "send" -> Arrays.asList("" + part(invoke, 1), part(invoke, 2));
      case "poll" -> new HashMap<>(of(invoke));
      default -> invoke.value();
    };
  }

  Object result(Entry ok) {
    if (ok.f().equals("send")) {
      return part(ok, 2) instanceof List<?> pair && pair.size() == 2 ? pair.getFirst() : null;
    }
    if (!ok.f().equals("poll")) {
      return ok.value();
    }
    if (part(ok, 1) instanceof Map<?, ?> logs && !subscribers.contains(ok.process())) {
      logs.forEach(
          (log, messages) -> {
            for (Object message : Values.elements(messages)) {
              if (Entry.isPair(message) && ((List<?>) message).getFirst() instanceof Long offset) {
                of(ok).put("" + log, offset + 1);
              }
            }
          });
    }
    return part(ok, 1);
  }

  private static Object part(Entry entry, int index) {
    if (entry.value() instanceof List<?> steps
        && steps.size() == 1
        && steps.getFirst() instanceof List<?> parts
        && parts.size() > index) {
      return parts.get(index);
    }
    throw new IllegalArgumentException(
        "the value of %s must be one step, such as [[:send \"k\" 7]]; got %s"
            .formatted(entry.f(), Values.show(entry.value())));
  }
}
