package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The figures by which Maelstrom compares correct programs.
 *
 * @param serverMessages those among nodes and services, including the ones that faults dropped
 * @param stableMillis sorted: for each element of a set, the time from when it was first known to
 *     exist until the last read without it began
 */
public record MaelstromFigures(long serverMessages, long operations, List<Long> stableMillis) {

  private static final String SERVER_MESSAGES = "server_messages";

  /** Returns the figures of a run, if its nodes were written for Maelstrom. */
  static Optional<MaelstromFigures> read(RunFolder folder, History history) throws IOException {
    Path file = folder.logs().resolve("network.json");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    boolean isOfSet = Set.of("broadcast", "g-set").contains(history.header().workload());
    return Optional.of(
        new MaelstromFigures(
            Json.parse(Files.readString(file)).number(SERVER_MESSAGES),
            history.operations().size(),
            isOfSet ? stableMillis(history.operations()) : List.of()));
  }

  static List<Long> stableMillis(List<Operation> operations) {
    Map<Object, Long> knownNanos = new HashMap<>();
    List<Operation> reads = new ArrayList<>();
    for (Operation operation : operations) {
      if (operation.outcome() == Outcome.OK) {
        boolean isAdd = operation.f().equals("add");
        for (Object element : Values.elements(isAdd ? operation.argument() : operation.result())) {
          knownNanos.merge(element, operation.returnNanos(), Math::min);
        }
        if (!isAdd) {
          reads.add(operation);
        }
      }
    }
    List<Long> millis = new ArrayList<>();
    boolean isLast = true;
    for (Operation read : reads.reversed()) {
      Set<Object> missing = new HashSet<>(knownNanos.keySet());
      Values.elements(read.result()).forEach(missing::remove);
      for (Object element : missing) {
        long nanos = read.callNanos() - knownNanos.remove(element);
        if (!isLast) { // What the last read lacks has never become stable.
          millis.add(TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos)));
        }
      }
      isLast = false;
    }
    if (!reads.isEmpty()) {
      knownNanos.forEach((_, _) -> millis.add(0L));
    }
    return millis.stream().sorted().toList();
  }

  private double perOperation() {
    return Math.round(100.0 * serverMessages / Math.max(1, operations)) / 100.0;
  }

  private long quantile(double share) {
    return stableMillis.get(Math.min(stableMillis.size() - 1, (int) (share * stableMillis.size())));
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "messages between servers: %d, per operation: %.2f",
            serverMessages,
            perOperation()));
    if (!stableMillis.isEmpty()) {
      lines.add(
          "stable latencies: median %d ms, 95%% %d ms, 99%% %d ms, maximum %d ms"
              .formatted(quantile(0.5), quantile(0.95), quantile(0.99), quantile(1)));
    }
    return lines;
  }

  Map<String, Object> asMap() {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put(SERVER_MESSAGES, serverMessages);
    map.put("messages_per_operation", perOperation());
    if (!stableMillis.isEmpty()) {
      map.put(
          "stable_latencies_ms",
          Json.object(
              "median",
              quantile(0.5),
              "p95",
              quantile(0.95),
              "p99",
              quantile(0.99),
              "max",
              quantile(1)));
    }
    return map;
  }
}
