package io.mq.ctl.jepsen;

import static io.mq.shared.history.HistoryEvent.Type.INFO;
import static io.mq.shared.history.HistoryEvent.Type.INVOKE;
import static io.mq.shared.history.HistoryEvent.Type.OK;

import io.mq.ctl.chaos.workload.Options;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.HistoryEvent.OperationEvent;
import io.mq.shared.history.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  private final String workload;
  private final Consumer<HistoryEvent> events;
  private final boolean isOfTransactions;
  private final boolean hasOnlyCompletions;
  private final boolean hasKeys;
  private final Set<Long> finalReads;
  private final KafkaSteps kafka = new KafkaSteps();

  /** By process. A process that invokes again leaves its last operation without an end. */
  private final Map<Object, OperationEvent> running = new HashMap<>();

  private long index;
  private long number = -1;
  private long clientEntries = -1;

  Translation(History.Header header, Survey survey, Consumer<HistoryEvent> events) {
    this.workload = header.workload();
    this.events = events;
    this.isOfTransactions = workload.startsWith("txn-");
    this.hasOnlyCompletions = header.options().containsKey(Options.COMPLETIONS_ONLY);
    this.hasKeys = !isOfTransactions && !workload.equals("kafka") && survey.hasKeys();
    this.finalReads = WITH_FINAL_READS.contains(workload) ? survey.finalReads() : Set.of();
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
    clientEntries++;
    if (isOfKafka(entry) && kafka.absorbs(entry)) {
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
      OperationEvent invoke = invocation(entry, time);
      running.put(entry.process(), invoke);
      events.accept(invoke);
    }
    if (type != INVOKE) {
      complete(entry, type, time);
    }
  }

  private boolean isOfKafka(Entry entry) {
    return workload.equals("kafka") && !entry.isOurs();
  }

  private OperationEvent invocation(Entry entry, long time) {
    String process = entry.text("client");
    if (process == null) {
      String own = "" + entry.process();
      process = own.chars().allMatch(Character::isDigit) ? "p" + own : own;
    }
    String topic = workload.equals("lin-kv") ? "the register" : workload;
    if (entry.isOurs()) {
      topic = entry.text("topic");
    } else if (hasKeys) {
      topic = "key " + Values.json(((List<?>) entry.value()).getFirst());
    }
    Object argument = isOfKafka(entry) ? kafka.argument(entry) : value(entry);
    return new OperationEvent(
        index++,
        time,
        process,
        number,
        INVOKE,
        name(entry),
        topic,
        argument,
        entry.text("node"),
        0,
        null);
  }

  private String name(Entry invoke) {
    if (isOfTransactions) {
      // Some tests name their transactions after what is in them.
      return invoke.hasStep("r") || invoke.hasStep("append") || invoke.hasStep("w")
          ? "txn"
          : invoke.f();
    }
    return switch (invoke.f()) {
      case "read" -> finalReads.contains(clientEntries) ? "final-read" : "read";
      case "drain" -> "final-read";
      case "broadcast" -> "add";
      default -> invoke.f();
    };
  }

  private Object value(Entry entry) {
    if (!hasKeys) {
      return entry.value();
    }
    if (!Entry.isPair(entry.value())) {
      throw new IllegalArgumentException(
          "the value must be [key value], like the others; got " + Values.show(entry.value()));
    }
    return ((List<?>) entry.value()).getLast();
  }

  private void complete(Entry entry, HistoryEvent.Type type, long time) {
    OperationEvent invoke = running.remove(entry.process());
    if (invoke == null) {
      if (type == INFO) {
        return; // A remark, which Jepsen allows.
      }
      throw new IllegalArgumentException(
          "process %s ends an operation that it has not invoked".formatted(entry.process()));
    }
    events.accept(
        new OperationEvent(
            index++,
            time,
            invoke.process(),
            invoke.op(),
            type,
            invoke.f(),
            invoke.topic(),
            type == OK ? result(entry) : null,
            entry.text("node"),
            0,
            entry.fields().get("error") == null ? null : shorten(entry.text("error"))));
  }

  private static String shorten(String error) {
    return error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
  }

  private Object result(Entry ok) {
    if (isOfKafka(ok)) {
      return kafka.result(ok);
    }
    // Maelstrom records the whole answer to an echo.
    return workload.equals("echo") && !ok.isOurs() && ok.value() instanceof Map<?, ?> answer
        ? answer.get("echo")
        : value(ok);
  }
}
