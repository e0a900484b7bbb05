package io.mq.ctl.chaos.drive.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Remembers when each node has served each kind of request. Thread-safe. */
public final class Service {

  private static final long MIN_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final class Times {

    /** When some requests were served. The gaps grow, so that an hour needs only some fifty. */
    final List<Long> served = new ArrayList<>();

    long lastServedCall = -1;
    long lastCall = -1;
  }

  private final Map<String, Map<String, Times>> byNode = new HashMap<>();

  /** Takes a request that a node was asked, such as a {@code read}. */
  public synchronized void add(
      String node, String kind, boolean isServed, long calledNanos, long endedNanos) {
    Times times =
        byNode.computeIfAbsent(node, _ -> new HashMap<>()).computeIfAbsent(kind, _ -> new Times());
    times.lastCall = Math.max(times.lastCall, calledNanos);
    if (isServed) {
      times.lastServedCall = Math.max(times.lastServedCall, calledNanos);
      List<Long> known = times.served;
      if (known.isEmpty()
          || endedNanos - known.getLast()
              >= Math.max(MIN_GAP_NANOS, (known.getLast() - known.getFirst()) / 4)) {
        known.add(endedNanos);
      }
    }
  }

  synchronized void forget() {
    byNode.clear();
  }

  /** Returns kinds that a node has served between two times. */
  public synchronized Set<String> servedBetween(String node, long from, long to) {
    return of(node).entrySet().stream()
        .filter(kind -> kind.getValue().served.stream().anyMatch(it -> it >= from && it < to))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns true if a node has served any request that began at that time or later. */
  public synchronized boolean hasServedSince(String node, long nanos) {
    return of(node).values().stream().anyMatch(it -> it.lastServedCall >= nanos);
  }

  public synchronized boolean hasServedSince(String node, String kind, long nanos) {
    return of(node).getOrDefault(kind, new Times()).lastServedCall >= nanos;
  }

  synchronized boolean wasAskedSince(String node, String kind, long nanos) {
    return of(node).getOrDefault(kind, new Times()).lastCall >= nanos;
  }

  private Map<String, Times> of(String node) {
    return byNode.getOrDefault(node, Map.of());
  }
}
