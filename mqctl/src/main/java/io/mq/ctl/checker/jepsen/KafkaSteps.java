package io.mq.ctl.checker.jepsen;

import static io.mq.shared.history.HistoryEvent.Type.FAIL;
import static io.mq.shared.history.HistoryEvent.Type.INFO;
import static io.mq.shared.history.HistoryEvent.Type.INVOKE;
import static io.mq.shared.history.HistoryEvent.Type.OK;

import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Translates the values of Jepsen's Kafka test, such as {@code [[:send "k" [offset message]] [:poll
 * {"k" [[offset message]]}]]}. Its polls do not say where they began, but each continues the last
 * one of its process, for as long as the log stays assigned to it.
 */
final class KafkaSteps implements Step.Splitter {

  static final Set<String> WITH_MESSAGES = Set.of("send", "poll", "txn");
  static final Set<String> WITHOUT_MESSAGES =
      Set.of("assign", "subscribe", "crash", "debug-topic-partitions");

  /** By process and log. A position in a list is only presumed, as the checker of logs reads it. */
  private final Map<Object, Map<String, Object>> positions = new HashMap<>();

  /** A rebalance may then move the positions between any two operations. */
  private final boolean hasSubscribers;

  KafkaSteps(Survey survey) {
    hasSubscribers = survey.names().contains("subscribe");
  }

  @Override
  public boolean absorbs(Entry entry) {
    if (entry.f().equals("crash") || entry.type() == INFO) {
      positions.remove(entry.process());
    } else if (entry.f().equals("assign") && entry.type() != INVOKE && entry.type() != FAIL) {
      List<String> logs = Values.elements(entry.value()).stream().map(KafkaSteps::log).toList();
      of(entry).keySet().retainAll(logs);
      if (entry.isTrue("seek-to-beginning?")) {
        logs.forEach(log -> of(entry).put(log, 0L));
      }
    }
    return WITHOUT_MESSAGES.contains(entry.f());
  }

  private Map<String, Object> of(Entry entry) {
    return positions.computeIfAbsent(entry.process(), _ -> new HashMap<>());
  }

  /** Spells a log as the key of a map is spelled. */
  private static String log(Object key) {
    return key instanceof String name ? name : Values.json(key);
  }

  @Override
  public Optional<List<Step>> split(Survey.Exchange operation) {
    if (!WITH_MESSAGES.contains(operation.f())) {
      return Optional.empty();
    }
    List<List<?>> asked = parts(operation.invoke());
    List<List<?>> answered = operation.isOk() ? parts(operation.end()) : asked;
    if (!isSame(asked, answered)) {
      throw new IllegalArgumentException(
          "the answer on line %d has other steps than this invocation"
              .formatted(operation.end().line()));
    }
    Map<String, Object> next = of(operation.invoke());
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      List<?> answer = answered.get(i);
      if (isSend(answer)) {
        Object offset = Entry.isPair(answer.get(2)) ? ((List<?>) answer.get(2)).getFirst() : null;
        steps.add(new Step("send", Arrays.asList(log(answer.get(1)), asked.get(i).get(2)), offset));
      } else {
        steps.add(poll(operation, answer.size() == 1 ? null : answer.get(1), next));
      }
    }
    if (hasSubscribers) {
      next.clear();
    }
    return Optional.of(steps);
  }

  private static Step poll(Survey.Exchange operation, Object messages, Map<String, Object> next) {
    if (operation.outcome() != OK) {
      Step failed = new Step("poll", new HashMap<>(next), null);
      // The consumer may have moved on before the operation failed.
      next.replaceAll((_, position) -> Values.elements(position));
      return failed;
    }
    for (Object rebalance : Values.elements(operation.end().fields().get("rebalance-log"))) {
      if (rebalance instanceof Map<?, ?> event) {
        Values.elements(event.get("keys")).forEach(key -> next.remove(log(key)));
      }
    }
    Step poll = new Step("poll", new HashMap<>(next), messages);
    if (messages instanceof Map<?, ?> logs) {
      logs.forEach((log, pairs) -> {
        for (Object pair : Values.elements(pairs)) {
          if (Entry.isPair(pair) && ((List<?>) pair).getFirst() instanceof Long offset) {
            next.put(log(log), offset + 1);
          }
        }
      });
    }
    return poll;
  }

  private static boolean isSame(List<List<?>> asked, List<List<?>> answered) {
    return asked.stream()
        .map(KafkaSteps::isSend)
        .toList()
        .equals(answered.stream().map(KafkaSteps::isSend).toList());
  }

  private static boolean isSend(List<?> step) {
    return step.size() == 3 && "send".equals(step.getFirst());
  }

  private static boolean isPoll(List<?> step) {
    return (step.size() == 1 || step.size() == 2) && "poll".equals(step.getFirst());
  }

  /** Returns true if a value is a list of sends and polls. */
  static boolean areSteps(Object value) {
    return value instanceof List<?> steps
        && steps.stream()
            .allMatch(s -> s instanceof List<?> step && (isSend(step) || isPoll(step)));
  }

  private static List<List<?>> parts(Entry entry) {
    if (!areSteps(entry.value())) {
      throw new IllegalArgumentException(
          "the value of %s must be a list of steps such as [:send \"k\" 7] and [:poll]; got %s"
              .formatted(entry.f(), Values.show(entry.value())));
    }
    return Values.elements(entry.value()).stream().<List<?>>map(step -> (List<?>) step).toList();
  }
}
