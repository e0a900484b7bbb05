package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.evidence.Course.TestWait;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.shared.json.JsonObject;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says what a system that came back slowly was waiting for. It names only a service that was still
 * unready or logging errors in the second half of the wait, or that held the tests up for half of
 * it.
 */
public final class SlowComeback {

  private static final long SLOW_MILLIS = 10_000;
  private static final String OPENING = " It waited ";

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
    Map<String, Long> ready = readyNanos();
    long lastNanos = ready.values().stream().reduce(fromNanos, Math::max);
    if (2 * (lastNanos - fromNanos) >= toNanos - fromNanos) {
      List<String> last = ready.keySet().stream().filter(it -> ready.get(it) == lastNanos).toList();
      return Optional.of(
          "%s for %s, which %s the last to be ready"
              .formatted(
                  seconds(Math.min(lastNanos, toNanos) - fromNanos),
                  facts.named(String.join(" and ", last)),
                  last.size() == 1 ? "was" : "were"));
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

  /** Returns when each node was ready again that was not at some time before the comeback. */
  private Map<String, Long> readyNanos() {
    Map<String, Long> ready = new TreeMap<>();
    Set<String> unready = new HashSet<>();
    for (JsonObject event : facts.events()) {
      if (event.has("condition")) {
        String node = event.text("node", "");
        long nanos = event.number("time", 0);
        boolean isUp = event.text("condition", "").equals("up");
        if (isUp && unready.remove(node)) {
          ready.put(node, nanos);
        } else if (!isUp && nanos <= toNanos) {
          unready.add(node);
        }
      }
    }
    return ready;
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
