package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course.TestWait;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says what a system that came back slowly was waiting for. It names only a service that was
 * unready or held the tests up for half of the wait, or that still logged errors in its second
 * half.
 */
public final class SlowComeback {

  private static final long SLOW_MILLIS = 10_000;
  private static final String OPENING = " It waited ";

  /** A node that a fault has left unready is seen to be so within this time. */
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Absence(String node, long fromNanos, long toNanos) {}

  private final Facts facts;
  private final long fromNanos;
  private final long toNanos;

  private SlowComeback(Facts facts, long fromNanos, long toNanos) {
    this.facts = facts;
    this.fromNanos = fromNanos;
    this.toNanos = toNanos;
  }

  /**
   * Returns a blank and a sentence that begins with "It waited"; or an empty text if the system was
   * back soon, or nothing was observed.
   *
   * @param millis how long after {@code fromNanos} the system was back
   */
  public static String explain(Facts facts, long fromNanos, long millis) {
    return millis < SLOW_MILLIS
        ? ""
        : new SlowComeback(facts, fromNanos, fromNanos + TimeUnit.MILLISECONDS.toNanos(millis))
            .words()
            .map(words -> OPENING + words + ".")
            .orElse("");
  }

  private Optional<String> words() {
    List<Absence> absences = absences();
    Map<String, Long> unready = new TreeMap<>();
    absences.forEach(it -> unready.merge(it.node(), it.toNanos() - it.fromNanos(), Long::sum));
    long longest = unready.values().stream().reduce(0L, Math::max);
    if (2 * longest >= toNanos - fromNanos) {
      List<String> slowest =
          unready.keySet().stream().filter(it -> unready.get(it) == longest).toList();
      return Optional.of(
          "%s for %s to be ready"
              .formatted(seconds(longest), facts.named(String.join(" and ", slowest))));
    }
    // A node that misses a poll later on does not move the time at which all were ready.
    long lastNanos = fromNanos;
    for (Absence it : absences) {
      if (it.fromNanos() <= lastNanos + POLL_NANOS) {
        lastNanos = Math.max(lastNanos, it.toNanos());
      }
    }
    if (!facts.isOfTests() || TestsWorkload.runsOnce(facts.history().history())) {
      return Optional.empty();
    }
    String seen =
        Stream.of(
                slowestNode(lastNanos).map(node -> facts.named(node) + " kept them waiting"),
                new ServiceErrors(facts).stillLogged((lastNanos + toNanos) / 2, toNanos))
            .flatMap(Optional::stream)
            .collect(Collectors.joining(" and "));
    return Optional.of(
        seconds(toNanos - lastNanos)
            + " for the tests to pass after all services were ready"
            + (seen.isEmpty() ? "" : ", while " + seen));
  }

  /** Returns the parts of the wait in which a node was not ready, by their beginnings. */
  private List<Absence> absences() {
    List<Absence> all = new ArrayList<>();
    Map<String, Long> unreadySince = new TreeMap<>();
    for (JsonObject event : facts.events()) {
      String node = event.text("node", "");
      long nanos = Math.clamp(event.number("time", 0), fromNanos, toNanos);
      if (event.has("condition") && !event.text("condition", "").equals("up")) {
        unreadySince.putIfAbsent(node, nanos);
      } else if (event.has("condition") && unreadySince.containsKey(node)) {
        all.add(new Absence(node, unreadySince.remove(node), nanos));
      }
    }
    all.sort(Comparator.comparingLong(Absence::fromNanos));
    return all;
  }

  /** Returns the node for which the tests waited longest, if that was half of the time or more. */
  private Optional<String> slowestNode(long sinceNanos) {
    Map<String, Long> waited = new TreeMap<>();
    Map<String, Long> countedUntil = new TreeMap<>();
    for (TestWait wait :
        facts.evidence().all(TestWait.class).stream()
            .sorted(Comparator.comparingLong(TestWait::time))
            .toList()) {
      // Requests that wait side by side count once.
      long from = Math.max(wait.time(), countedUntil.getOrDefault(wait.node(), sinceNanos));
      long to = Math.min(wait.endTime(), toNanos);
      if (to > from) {
        waited.merge(wait.node(), to - from, Long::sum);
        countedUntil.put(wait.node(), to);
      }
    }
    return waited.entrySet().stream()
        .filter(it -> 2 * it.getValue() >= toNanos - sinceNanos)
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey);
  }

  private static String seconds(long nanos) {
    return Math.ceilDiv(nanos, TimeUnit.SECONDS.toNanos(1)) + " s";
  }
}
