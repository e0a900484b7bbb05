package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.LoggedError;
import io.mq.ctl.chaos.events.TimedLine;
import io.mq.ctl.chaos.judge.Story.Event;
import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the few lines of the logs that a story quotes. All others are in its merged log. */
record LogQuotes(Facts facts, Map<String, List<TimedLine>> logs, Predicate<String> isSource) {
  private static final int MAX_PROOF_LINES = 4;

  /** A line is seen a moment after the answer that it belongs to. */
  private static final long LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * Returns the first new error of each of these nodes, and its last one. Replicas share a quote.
   */
  List<Event> errors(List<String> nodes, List<Event> proof) {
    Map<String, List<LoggedError>> byKind = new LinkedHashMap<>();
    for (String node : nodes) {
      List<LoggedError> all =
          LoggedError.all(logs.getOrDefault(node, List.of())).stream()
              .filter(it -> it.nanos() - LAG_NANOS <= exitNanos(node, proof))
              .toList();
      // The error may have come one fault before the node was seen to fail.
      List<LoggedError> fresh =
          Stream.of(
                  faultNanos(node, proof),
                  facts.spans().stream().mapToLong(FaultSpan::fromNanos).min().orElse(0))
              .map(nanos -> newSince(nanos, all))
              .filter(it -> !it.isEmpty())
              .findFirst()
              .orElse(List.of());
      if (!fresh.isEmpty()) {
        Stream.of(fresh.getFirst(), fresh.getLast())
            .forEach(
                it ->
                    byKind
                        .computeIfAbsent(it.kind().replace(node, ""), _ -> new ArrayList<>())
                        .add(it));
      }
    }
    List<Event> events = new ArrayList<>();
    for (List<LoggedError> alike : byKind.values()) {
      LoggedError first = Collections.min(alike, Comparator.comparingLong(LoggedError::nanos));
      List<String> others =
          alike.stream()
              .map(LoggedError::node)
              .filter(it -> !it.equals(first.node()))
              .distinct()
              .sorted()
              .toList();
      events.add(
          new Story.Logged(
              Math.min(first.nanos(), exitNanos(first.node(), proof) - 1),
              first.node(),
              first.shrunk(isSource),
              others));
    }
    return events;
  }

  private static List<LoggedError> newSince(long nanos, List<LoggedError> errors) {
    Set<String> usual =
        errors.stream()
            .filter(it -> it.nanos() < nanos)
            .map(LoggedError::kind)
            .collect(Collectors.toSet());
    return errors.stream().filter(it -> it.nanos() >= nanos && !usual.contains(it.kind())).toList();
  }

  /** Returns when the last fault began before a node was seen to fail; 0 if there was none. */
  private long faultNanos(String node, List<Event> proof) {
    long failedNanos =
        proof.stream()
            .mapToLong(
                event ->
                    switch (event) {
                      case Story.Missing it when it.node().equals(node) -> it.sinceNanos();
                      case Story.LastServed it when it.node().equals(node) -> it.nanos();
                      default -> Long.MAX_VALUE;
                    })
            .reduce(exitNanos(node, proof), Math::min);
    List<FaultSpan> faults = FaultSpan.withoutTwins(facts.spans());
    return faults.stream()
        .mapToLong(FaultSpan::fromNanos)
        .filter(nanos -> nanos <= failedNanos)
        .max()
        .orElse(faults.isEmpty() ? 0 : faults.getFirst().fromNanos());
  }

  private static long exitNanos(String node, List<Event> proof) {
    return proof.stream()
        .filter(event -> event instanceof Story.Exited it && it.exit().node().equals(node))
        .mapToLong(Event::nanos)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Returns the lines that have the key or the message of a proof, and are nearest to its
   * operations.
   */
  List<Event> mentions(List<Event> proof) {
    List<Operation> operations =
        proof.stream()
            .flatMap(
                event ->
                    event instanceof Story.Answered it ? Stream.of(it.operation()) : Stream.empty())
            .toList();
    List<String> words = operations.stream().flatMap(it -> word(it).stream()).distinct().toList();
    if (words.isEmpty()) {
      return List.of();
    }
    Pattern whole =
        Pattern.compile(
            words.stream()
                .map(Pattern::quote)
                .collect(Collectors.joining("|", "(?<![\\w-])(", ")(?![\\w-])")));
    long from = operations.stream().mapToLong(Operation::callNanos).min().orElseThrow();
    long to = operations.stream().mapToLong(Operation::endNanos).max().orElseThrow() + LAG_NANOS;
    return logs.values().stream()
        .flatMap(List::stream)
        .filter(
            line -> line.nanos() >= from && line.nanos() <= to && whole.matcher(line.text()).find())
        .sorted(
            Comparator.comparingLong(
                line ->
                    operations.stream()
                        .mapToLong(it -> Math.abs(it.endNanos() - line.nanos()))
                        .min()
                        .orElseThrow()))
        .limit(MAX_PROOF_LINES)
        .<Event>map(
            line ->
                new Story.Logged(
                    line.nanos(), line.node(), List.of(line.text().strip()), List.of()))
        .toList();
  }

  /** Each request to a queue names its topic, so only a message sets the lines of a proof apart. */
  private static Optional<String> word(Operation operation) {
    return switch (operation.kind()) {
      case ENQUEUE, DEQUEUE ->
          operation.value() instanceof String message && !message.isBlank()
              ? Optional.of(message)
              : Optional.empty();
      case READ, WRITE, CAS, CREATE_TOPIC, OTHER ->
          Optional.of(operation.topic()).filter(key -> key.matches(".*[a-z][0-9]+"));
    };
  }
}
