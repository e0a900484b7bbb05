package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.LoggedError;
import io.mq.ctl.chaos.events.TimedLine;
import io.mq.ctl.chaos.judge.Story.Event;
import io.mq.ctl.os.point.StableText;
import io.mq.shared.check.raft.RaftRule;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the errors of the logs that a story quotes. All other lines are in its merged log. */
record LogQuotes(Facts facts, Map<String, List<TimedLine>> logs, Predicate<String> isSource) {

  /** A line may be seen a moment after the exit that it belongs to. */
  private static final long LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** So many kinds of errors are quoted beside those of the nodes that have failed. */
  private static final int MAX_KINDS = 10;

  /** Limits on the log lines quoted from a failing node: how many, and how far back. */
  private static final int MAX_LAST_LINES = 4;

  private static final long LAST_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Returns the first new error of each node that has failed, and its last one. Replicas share a
   * quote.
   */
  List<Event> ofFailed(List<String> failed, List<Event> proof) {
    return firstAndLast(failed, proof).values().stream().map(it -> quote(it, proof)).toList();
  }

  /**
   * Returns each other kind of error that any node has logged in a period, and not before the
   * faults. Any of them may be the one that matters. So if there are too many, the nodes take
   * turns, each with its earliest and its latest, and a gap counts the rest.
   */
  List<Event> between(long fromNanos, long toNanos, List<String> failed, List<Event> proof) {
    Map<String, List<LoggedError>> byKind = new LinkedHashMap<>();
    logs.values().stream()
        .flatMap(
            log -> newSince(facts.spans().getFirst().fromNanos(), LoggedError.all(log)).stream())
        .filter(
            it -> it.nanos() >= fromNanos && it.nanos() - LAG_NANOS <= toNanos && !isBugLine(it))
        .sorted(Comparator.comparingLong(LoggedError::nanos))
        .forEach(it -> byKind.computeIfAbsent(sharedKind(it), _ -> new ArrayList<>()).add(it));
    byKind.keySet().removeAll(firstAndLast(failed, proof).keySet());
    Map<String, Deque<Event>> byNode = new TreeMap<>();
    for (List<LoggedError> alike : byKind.values()) {
      byNode
          .computeIfAbsent(alike.getFirst().node(), _ -> new ArrayDeque<>())
          .add(quote(alike, proof));
    }
    List<Event> shown = new ArrayList<>();
    for (int turn = 0; turn < MAX_KINDS; turn++) {
      for (Deque<Event> own : byNode.values()) {
        if (!own.isEmpty() && shown.size() < MAX_KINDS) {
          shown.add(turn % 2 == 0 ? own.removeFirst() : own.removeLast());
        }
      }
    }
    Stream<Event> rest = byNode.values().stream().flatMap(Deque::stream);
    rest.mapToLong(Event::nanos)
        .min()
        .ifPresent(nanos -> shown.add(new Story.Gap(nanos, byKind.size() - MAX_KINDS)));
    return shown;
  }

  /**
   * Returns what each node that has gone wrong logged just before it did, error or not. Of lines
   * that differ only in their numbers, it takes the last, so that routine does not crowd out the
   * rest.
   */
  List<Event> beforeFailure(List<Event> proof, List<Event> told) {
    Set<String> quoted = new HashSet<>();
    told.stream()
        .filter(Story.Logged.class::isInstance)
        .forEach(it -> quoted.addAll(((Story.Logged) it).lines()));
    List<Event> events = new ArrayList<>();
    culprits(proof)
        .forEach((node, nanos) -> {
          Set<String> kinds = new HashSet<>();
          logs.getOrDefault(node, List.of()).reversed().stream()
              .filter(it -> it.nanos() <= nanos && it.nanos() >= nanos - LAST_NANOS)
              .filter(it -> !it.text().isBlank() && !quoted.contains(it.text()))
              .filter(it -> kinds.add(StableText.of(it.text())))
              .limit(MAX_LAST_LINES)
              .forEach(it ->
                  events.addFirst(
                      new Story.Logged(it.nanos(), node, List.of(it.text()), List.of())));
        });
    return events;
  }

  /** Returns when each node went wrong. Of two states that differ, either may be the wrong one. */
  private static Map<String, Long> culprits(List<Event> proof) {
    Map<String, Long> culprits = new TreeMap<>();
    for (Event event : proof) {
      List<String> nodes =
          switch (event) {
            case Story.Answered it when it.showsViolation() ->
                Stream.ofNullable(it.operation().node()).toList();
            case Story.Reported it
                when it.state().equals(it.breach().accused())
                    || it.breach().rule() == RaftRule.STATE_MACHINE_SAFETY ->
                List.of(it.state().node());
            case Story.StoodStill(long nanos, Cued.Standstill it) when nanos == it.since() ->
                it.connected();
            default -> List.of();
          };
      nodes.forEach(node -> culprits.merge(node, event.nanos(), Math::max));
    }
    return culprits;
  }

  /** The proof has such a line already. */
  private boolean isBugLine(LoggedError error) {
    return facts.evidence().all(BugLine.class).stream()
        .anyMatch(
            it -> it.node().equals(error.node()) && it.line().endsWith(error.lines().getFirst()));
  }

  private static String sharedKind(LoggedError error) {
    return error.kind().replace(error.node(), "");
  }

  private Map<String, List<LoggedError>> firstAndLast(List<String> nodes, List<Event> proof) {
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
          byKind.computeIfAbsent(sharedKind(it), _ -> new ArrayList<>()).add(it);
        }
      }
    }
    return byKind;
  }

  private Event quote(List<LoggedError> alike, List<Event> proof) {
    LoggedError first = Collections.min(alike, Comparator.comparingLong(LoggedError::nanos));
    List<String> others =
        alike.stream()
            .map(LoggedError::node)
            .filter(it -> !it.equals(first.node()))
            .distinct()
            .sorted()
            .toList();
    long nanos = Math.min(first.nanos(), exitNanos(first.node(), proof) - 1);
    return new Story.Logged(nanos, first.node(), first.shrunk(isSource), others);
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
