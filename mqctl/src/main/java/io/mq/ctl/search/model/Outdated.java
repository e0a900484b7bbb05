package io.mq.ctl.search.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a search had tried before its files or variables changed. None of it counts for a verdict.
 * It keeps the failed trials in the plan and orders the work, so that a search that meets a change
 * in each call still gets everywhere.
 *
 * @param ranks by the key of an attempt or of a missed point; the higher, the more recent
 * @param places the {@link Attempt#place} of each attempt that has failed, by its key. The plan may
 *     no longer have that attempt
 */
public record Outdated(Map<String, Long> ranks, Map<String, String> places) {

  public static final Outdated NONE = new Outdated(Map.of(), Map.of());

  private static final long FAILED = -1;
  private static final long NEVER_TRIED = 0;

  /** Beyond so many, the oldest count as never tried. Failures are the last to go. */
  private static final int MAX_KEYS = 50_000;

  /** Returns when an attempt is due: former failures first, then new ones, then the oldest. */
  public long rank(Attempt attempt) {
    return ranks.getOrDefault(attempt.key(), ranks.getOrDefault(attempt.point(), NEVER_TRIED));
  }

  /** Returns true if an attempt had a finding before a change. */
  public boolean hasFailed(Attempt attempt) {
    return rank(attempt) == FAILED;
  }

  /** Returns true for the key of such an attempt. A plan must not spare it, as it does others. */
  public boolean hasFailed(String key) {
    return ranks.getOrDefault(key, NEVER_TRIED) == FAILED;
  }

  /**
   * Adds the results that a change has just outdated.
   *
   * @param tried the keys of their attempts
   * @param failed the places of those that have failed, by their keys
   */
  public Outdated plus(Collection<String> tried, Map<String, String> failed) {
    long latest = 1 + ranks.values().stream().reduce(NEVER_TRIED, Math::max);
    Map<String, Long> all = new TreeMap<>(ranks);
    tried.forEach(key -> all.put(key, latest));
    all.keySet().stream()
        .sorted(
            Comparator.comparing((String key) -> all.get(key) != FAILED)
                .thenComparing(all::get, Comparator.reverseOrder()))
        .skip(MAX_KEYS)
        .toList()
        .forEach(all::remove);
    failed.keySet().forEach(key -> all.put(key, FAILED));
    Map<String, String> known = new TreeMap<>(places);
    known.putAll(failed);
    known.keySet().removeIf(key -> all.getOrDefault(key, NEVER_TRIED) != FAILED);
    return new Outdated(all, known);
  }

  /** Returns the same without the order of the attempts that have not failed. */
  public Outdated onlyFailures() {
    return NONE.plus(List.of(), places);
  }

  /** Returns the keys of the attempts that had a finding before a change. */
  public List<String> failed() {
    return ranks.keySet().stream().filter(this::hasFailed).sorted().toList();
  }

  /** Returns true if a fault at a point has failed, and has not been tried since. */
  public boolean hasFailedAt(String point) {
    return hasFailedAny(point + "|");
  }

  /** Returns true if an attempt whose key begins like this had a finding before a change. */
  public boolean hasFailedAny(String start) {
    return ranks.entrySet().stream()
        .anyMatch(it -> it.getValue() == FAILED && it.getKey().startsWith(start));
  }
}
