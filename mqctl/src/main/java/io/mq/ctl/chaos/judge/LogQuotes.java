package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.LoggedError;
import io.mq.ctl.chaos.events.TimedLine;
import io.mq.ctl.chaos.judge.Story.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the few lines of the logs that a story quotes. All others are in its merged log. */
record LogQuotes(Facts facts, Map<String, List<TimedLine>> logs, Predicate<String> isSource) {

  /** A line may be seen a moment after the exit that it belongs to. */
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
      List<LoggedError> fresh = newSince(faultNanos(node, proof), all);
      // The error may have come one fault before the node was seen to fail.
      if (fresh.isEmpty() && !facts.spans().isEmpty()) {
        fresh = newSince(facts.spans().getFirst().fromNanos(), all);
      }
      if (!fresh.isEmpty()) {
        for (LoggedError it : List.of(fresh.getFirst(), fresh.getLast())) {
          byKind.computeIfAbsent(it.kind().replace(node, ""), _ -> new ArrayList<>()).add(it);
        }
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
      long nanos = Math.min(first.nanos(), exitNanos(first.node(), proof) - 1);
      events.add(new Story.Logged(nanos, first.node(), first.shrunk(isSource), others));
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
            .mapToLong(event ->
                event instanceof Story.Missing it && it.node().equals(node)
                    ? it.sinceNanos()
                    : Long.MAX_VALUE)
            .reduce(exitNanos(node, proof), Math::min);
    List<FaultSpan> faults = facts.spans();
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
}
