package io.mq.ctl.checker.jepsen;

import static io.mq.shared.history.HistoryEvent.Type.INFO;
import static io.mq.shared.history.HistoryEvent.Type.INVOKE;
import static io.mq.shared.history.HistoryEvent.Type.OK;

import io.mq.ctl.checker.workload.Options;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Turns the entries of a Jepsen history into events. Their order is that of the file. An operation
 * has the index of its invocation as its number, and an entry without a time is at as many
 * milliseconds as its index says.
 */
final class Translation {

  private static final long NANOS_PER_ENTRY = 1_000_000;

  /** Errors may be whole stack traces. */
  private static final int MAX_ERROR_CHARS = 200;

  private static final Set<String> WITH_FINAL_READS =
      Set.of("g-set", "broadcast", "g-counter", "pn-counter");

  /** An operation that has been invoked, and the steps into which it was split, if any. */
  private record Running(List<OperationEvent> invocations, List<Step> steps) {}

  private final String workload;
  private final Consumer<HistoryEvent> events;
  private final Survey survey;
  private final boolean isOfTransactions;
  private final boolean hasOnlyCompletions;
  private final boolean hasKeys;
  private final Set<Entry> finalReads;
  private final Optional<Step.Splitter> splitter;

  /** By process. A process that invokes again leaves its last operation without an end. */
  private final Map<Object, Running> running = new HashMap<>();

  private long index;
  private long number = -1;

  /** Steps after the first of an operation get numbers that no entry has. */
  private long spareNumber = Integer.MAX_VALUE;

  Translation(History.Header header, Survey survey, Consumer<HistoryEvent> events) {
    this.workload = header.workload();
    this.events = events;
    this.survey = survey;
    this.isOfTransactions = workload.startsWith("txn-");
    this.hasOnlyCompletions = header.options().containsKey(Options.COMPLETIONS_ONLY);
    this.hasKeys = !isOfTransactions && !workload.equals("kafka") && survey.hasKeys();
    this.finalReads =
        WITH_FINAL_READS.contains(workload) || survey.isOurs() ? survey.finalReads() : Set.of();
    this.splitter = survey.isOurs() ? Optional.empty() : splitter();
  }

  private Optional<Step.Splitter> splitter() {
    return switch (workload) {
      case "kafka" -> Optional.of(new KafkaSteps(survey));
      case "queue" -> Optional.of(new DrainSteps(survey, true));
      case "at-least-once-queue" -> Optional.of(new DrainSteps(survey, false));
      default -> Optional.empty();
    };
  }

  /**
   * Translates the next entry.
   *
   * @throws IllegalArgumentException if it does not fit
   */
  void accept(Entry entry) {
    number = Math.max(number + 1, entry.number("index", 0));
    long time = entry.number("time", number * NANOS_PER_ENTRY);
    if (entry.isFault()) {
      events.accept(
          new FaultEvent(index++, time, -1, entry.f(), entry.text("value"), entry.text("node")));
      return;
    }
    if (splitter.isPresent() && splitter.get().absorbs(entry)) {
      return;
    }
    HistoryEvent.Type type = entry.type();
    if (type == INVOKE && hasOnlyCompletions) {
      throw new IllegalArgumentException(
          "the first operation has no invocation, so no other may have one");
    }
    if (type == INVOKE && !entry.hasProcess() && running.containsKey(entry.process())) {
      throw new IllegalArgumentException("an entry needs a process if operations overlap");
    }
    if (type == INVOKE || hasOnlyCompletions) {
      running.put(entry.process(), invoke(entry, time));
    }
    if (type != INVOKE) {
      complete(entry, type, time);
    }
  }

  private Running invoke(Entry entry, long time) {
    Optional<List<Step>> split = splitter.flatMap(each -> each.split(survey.exchange(entry)));
    if (split.isEmpty()) {
      Object argument = isOfTransactions ? withPlacesForReads(entry.value()) : value(entry);
      return new Running(List.of(begin(entry, time, number, name(entry), argument)), List.of());
    }
    Running open = new Running(new ArrayList<>(), new ArrayList<>());
    long op = number;
    for (Step step : split.get()) {
      OperationEvent invocation = begin(entry, time, op, step.f(), step.argument());
      op = ++spareNumber;
      if (step.endsBeforeNext()) {
        end(invocation, OK, time, step.result(), entry);
      } else {
        open.invocations().add(invocation);
        open.steps().add(step);
      }
    }
    return open;
  }

  private OperationEvent begin(Entry entry, long time, long op, String f, Object argument) {
    OperationEvent invocation =
        new OperationEvent(
            index++,
            time,
            client(entry),
            op,
            INVOKE,
            f,
            topic(entry),
            argument,
            entry.text("node"),
            0,
            null);
    events.accept(invocation);
    return invocation;
  }

  private static String client(Entry entry) {
    if (entry.text("client") != null) {
      return entry.text("client");
    }
    return entry.process() instanceof String name && !name.chars().allMatch(Character::isDigit)
        ? name
        : "p" + entry.process();
  }

  private String topic(Entry entry) {
    if (entry.isOurs()) {
      return entry.text("topic");
    }
    if (hasKeys) {
      return "key " + Values.json(((List<?>) entry.value()).getFirst());
    }
    return workload.equals("lin-kv") ? "the register" : workload;
  }

  private String name(Entry invoke) {
    if (isOfTransactions) {
      // Some tests name their transactions after what is in them.
      return invoke.hasStep("r") || invoke.hasStep("append") || invoke.hasStep("w")
          ? "txn"
          : invoke.f();
    }
    if (invoke.isRead() && !workload.endsWith("queue")) {
      return finalReads.contains(invoke) ? "final-read" : "read";
    }
    return switch (invoke.f()) {
      case "drain" -> "final-read";
      case "broadcast" -> "add";
      default -> invoke.f();
    };
  }

  /** Turns each {@code [:r k]} of a transaction into {@code [:r k nil]}, as Elle reads it. */
  private static Object withPlacesForReads(Object value) {
    if (value instanceof List<?> steps) {
      for (Object step : steps) {
        if (isShortRead(step)) {
          return steps.stream()
              .map(s -> isShortRead(s) ? Arrays.asList("r", ((List<?>) s).getLast(), null) : s)
              .toList();
        }
      }
    }
    return value;
  }

  private static boolean isShortRead(Object step) {
    return step instanceof List<?> parts && parts.size() == 2 && "r".equals(parts.getFirst());
  }

  private Object value(Entry entry) {
    if (hasKeys && !Entry.isPair(entry.value())) {
      throw new IllegalArgumentException(
          "the value must be [key value], like the others; got " + Values.show(entry.value()));
    }
    return hasKeys ? ((List<?>) entry.value()).getLast() : entry.value();
  }

  private void complete(Entry entry, HistoryEvent.Type type, long time) {
    Running open = running.remove(entry.process());
    if (open == null) {
      if (type == INFO) {
        return; // A remark, which Jepsen allows.
      }
      throw new IllegalArgumentException(
          "process %s ends an operation that it has not invoked".formatted(entry.process()));
    }
    for (int i = 0; i < open.invocations().size(); i++) {
      Object result = null;
      if (type == OK) {
        result = open.steps().isEmpty() ? result(entry) : open.steps().get(i).result();
      }
      end(open.invocations().get(i), type, time, result, entry);
    }
  }

  private void end(
      OperationEvent invoke, HistoryEvent.Type type, long time, Object result, Entry entry) {
    String error = entry.text("error");
    events.accept(
        new OperationEvent(
            index++,
            time,
            invoke.process(),
            invoke.op(),
            type,
            invoke.f(),
            invoke.topic(),
            result,
            entry.text("node"),
            0,
            error == null ? null : error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS))));
  }

  private Object result(Entry ok) {
    if (isOfTransactions) {
      return withPlacesForReads(ok.value());
    }
    Object value = value(ok);
    if (ok.isOurs()) {
      return value;
    }
    return switch (workload) {
      // Maelstrom records the whole answer to an echo.
      case "echo" -> value instanceof Map<?, ?> answer ? answer.get("echo") : value;
      // Jepsen turns each read into a set, so it may list an element twice.
      case "g-set", "broadcast" -> distinct(value);

      default -> value;
    };
  }

  private static Object distinct(Object value) {
    return value instanceof List<?> all ? new ArrayList<>(new LinkedHashSet<>(all)) : value;
  }
}
