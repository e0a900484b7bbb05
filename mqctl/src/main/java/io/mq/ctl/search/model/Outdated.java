package io.mq.ctl.search.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a search had tried before its files or variables changed. None of it counts for a verdict.
 * It keeps the failed trials in the plan and orders the work, so that a search that meets a change
 * in each call still gets everywhere.
 *
 * @param ranks of the attempts that have run; the higher, the more recent
 * @param missed the same for the points that did not come, whose other attempts have never run
 * @param failed the attempts that must pass, each with the place of the finding that it has led to.
 *     The plan may no longer have them
 */
public record Outdated(
    Map<AttemptId, Long> ranks, Map<PointId, Long> missed, Map<AttemptId, Place> failed) {

  public static final Outdated NONE = new Outdated(Map.of(), Map.of(), Map.of());

  private static final long FAILED = -1;
  private static final long NEVER_TRIED = 0;

  /** Beyond so many, the oldest count as never tried. */
  private static final int MAX_KEYS = 50_000;

  /** Returns when an attempt is due: former failures first, then new ones, then the oldest. */
  public long rank(Attempt attempt) {
    return hasFailed(attempt.key())
        ? FAILED
        : ranks.getOrDefault(attempt.key(), attempt.point().map(missed::get).orElse(NEVER_TRIED));
  }

  /** Returns true if an attempt had a finding before a change. A plan must not spare it. */
  public boolean hasFailed(AttemptId key) {
    return failed.containsKey(key);
  }

  /** Returns true if a fault at a point has failed, and has not been tried since. */
  public boolean hasFailedAt(PointId point) {
    return failed.keySet().stream().anyMatch(it -> it.point().equals(Optional.of(point)));
  }

  /** Returns true if a sequence that begins like this had a finding before a change. */
  public boolean hasFailedAfter(Place.Sequence start) {
    return failed.keySet().stream()
        .anyMatch(it -> it.place() instanceof Place.Sequence all && all.startsWith(start));
  }

  /** Adds the results that a change has just outdated. */
  public Outdated plus(
      Collection<AttemptId> tried, Collection<PointId> notReached, Map<AttemptId, Place> failures) {
    long latest =
        1
            + Stream.concat(ranks.values().stream(), missed.values().stream())
                .reduce(NEVER_TRIED, Math::max);
    SortedMap<AttemptId, Place> all = new TreeMap<>(failed);
    tried.forEach(all::remove);
    all.putAll(failures);
    all.keySet().stream().skip(MAX_KEYS).toList().forEach(all::remove);
    return new Outdated(ranking(ranks, tried, latest), ranking(missed, notReached, latest), all);
  }

  private static <K> Map<K, Long> ranking(Map<K, Long> old, Collection<K> keys, long rank) {
    Map<K, Long> all = new LinkedHashMap<>(old);
    keys.forEach(key -> all.put(key, rank));
    all.keySet().stream()
        .sorted(Comparator.comparing(all::get, Comparator.reverseOrder()))
        .skip(MAX_KEYS)
        .toList()
        .forEach(all::remove);
    return all;
  }

  /** Returns the same without the order of the attempts that have not failed. */
  public Outdated onlyFailures() {
    return new Outdated(Map.of(), Map.of(), failed);
  }
}
