package io.mq.ctl.search;

import io.mq.ctl.search.Attempt.Share;
import io.mq.ctl.search.Planner.Slot;
import io.mq.ctl.search.PointProgress.Result;
import io.mq.ctl.search.PointProgress.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Knows which attempts are left, and chooses the next round of them. Not thread-safe. */
final class PointQueue {

  /** An attempt that misses its point or proves nothing gets one more run. */
  private static final int MAX_RUNS = 2;

  private static final int MAX_OUTAGES = 200;

  /** Points with a longer wait are waited for together, and a round has only a few such waits. */
  static final long RARE_MILLIS = 8_000;

  private static final int MAX_SLOW = 2;
  private static final int MAX_TOGETHER = 50;

  /**
   * After a long outage the points come one after the other, and the first should be a good one.
   */
  private static final int MAX_AFTER_LONG = 3;

  /** Sequences wait for the first pass, unless that takes longer than this. */
  private static final long SEQUENCES_AFTER_MILLIS = 180_000;

  /** A generous time for one attempt on a small system. */
  private static final long ATTEMPT_MILLIS = 5_000;

  private final Planner planner;
  private final PointCatalog catalog;
  private final Map<String, Attempt> outages = new LinkedHashMap<>();
  private final Map<String, Result> results = new LinkedHashMap<>();
  private final Deque<List<Attempt>> halves;
  private final Map<String, Long> spentMillis;
  private final Set<String> running = new HashSet<>();

  PointQueue(PointProgress saved, Planner planner, PointCatalog catalog) {
    this.planner = planner;
    this.catalog = catalog;
    addOutages(saved.outages());
    saved.results().forEach(result -> results.put(result.attempt(), result));
    halves = new ArrayDeque<>(saved.halves());
    spentMillis = new TreeMap<>(saved.spentMillis());
  }

  List<Attempt> outages() {
    return List.copyOf(outages.values());
  }

  List<Result> results() {
    return List.copyOf(results.values());
  }

  List<List<Attempt>> halves() {
    return List.copyOf(halves);
  }

  Map<String, Long> spentMillis() {
    return Map.copyOf(spentMillis);
  }

  /** Returns the time that an attempt is likely to take, by which the last round is sized. */
  long attemptMillis() {
    long struck = results.values().stream().filter(Result::hasStruck).count();
    return Math.max(ATTEMPT_MILLIS, totalMillis() / Math.max(1, struck));
  }

  private long totalMillis() {
    return spentMillis.values().stream().mapToLong(Long::longValue).sum();
  }

  void addOutages(List<Attempt> more) {
    more.stream()
        .filter(_ -> outages.size() < MAX_OUTAGES)
        .forEach(attempt -> outages.putIfAbsent(attempt.key(), attempt));
  }

  /** Has the parts of a failed round run before anything else, the first of them first. */
  void addHalves(List<Attempt> first, List<Attempt> second) {
    halves.addFirst(List.copyOf(second));
    halves.addFirst(List.copyOf(first));
  }

  Result record(Attempt attempt, State state, String reason) {
    int runs = runs(attempt.key()) + 1;
    Result result =
        new Result(attempt.key(), attempt.point(), attempt.fault(), state, runs, reason);
    results.put(attempt.key(), result);
    return result;
  }

  private int runs(String key) {
    return results.containsKey(key) ? results.get(key).runs() : 0;
  }

  private boolean wasUnclear(Slot slot) {
    return runs(slot.key()) > 0 && results.get(slot.key()).state() == State.UNCLEAR;
  }

  private boolean isOpen(String key) {
    return !results.containsKey(key) || (!results.get(key).hasStruck() && runs(key) < MAX_RUNS);
  }

  /** Returns the keys of the points that were waited for twice, and never came. */
  Set<String> unreached() {
    Map<String, Integer> misses = new HashMap<>();
    results.values().stream()
        .filter(result -> result.state() == State.MISSED)
        .forEach(result -> misses.merge(result.point(), result.runs(), Integer::sum));
    results.values().stream().filter(Result::hasStruck).map(Result::point).forEach(misses::remove);
    misses.values().removeIf(count -> count < MAX_RUNS);
    return misses.keySet();
  }

  /** Returns the faults at points that are left in a pass, the rarest points first. */
  List<Slot> open(boolean isSecondPass) {
    Set<String> unreached = unreached();
    return catalog.all().stream()
        .filter(point -> !unreached.contains(point.key()))
        .flatMap(point -> planner.slots(point, isSecondPass).stream())
        .filter(slot -> isSecondPass ? runs(slot.key()) == 0 : isOpen(slot.key()))
        .sorted(
            Comparator.comparingInt((Slot slot) -> runs(slot.key()))
                .thenComparingInt(Slot::rank)
                .thenComparingInt(
                    slot -> slot.point().frequency() - (slot.point().isRequest() ? 1 : 0))
                .thenComparing(slot -> !slot.point().isRequest()))
        .toList();
  }

  /** Returns the plain outages that are left. Only sequences are beyond the first pass. */
  List<Attempt> openOutages(boolean withSequences) {
    return outages.values().stream()
        .filter(attempt -> withSequences || attempt.share() != Share.SEQUENCES)
        .filter(attempt -> isOpen(attempt.key()))
        .toList();
  }

  /** Returns the next round, which is empty if all that is left is running. Changes nothing. */
  List<Ambush> peek(int maxSize) {
    Optional<List<Attempt>> half =
        halves.stream().filter(each -> !running.contains(each.getFirst().key())).findFirst();
    if (half.isPresent()) {
      return half.get().stream().map(attempt -> new Ambush(List.of(attempt))).toList();
    }
    Set<String> taken = new HashSet<>(running);
    halves.forEach(each -> each.forEach(attempt -> taken.add(attempt.key())));
    boolean isFirstPassDone = open(false).isEmpty() && openOutages(false).isEmpty();
    List<Attempt> plain =
        openOutages(isFirstPassDone || totalMillis() > SEQUENCES_AFTER_MILLIS).stream()
            .filter(attempt -> !taken.contains(attempt.key()))
            .toList();
    List<Slot> slots =
        open(isFirstPassDone).stream().filter(slot -> !taken.contains(slot.key())).toList();
    return Stream.concat(plain.stream().map(Attempt::share), slots.stream().map(Slot::share))
        .distinct()
        .min(
            Comparator.comparing((Share share) -> share != Share.LEARNING)
                .thenComparingLong(it -> spentAfterRound(it, maxSize) / it.weight)
                .thenComparing(Comparator.naturalOrder()))
        .map(share -> round(share, plain, slots, share.roundSize(maxSize)))
        .orElse(List.of());
  }

  /**
   * Counts the round that a share is about to get. Otherwise each share that has had no time yet
   * would go first, however light it is, and rounds of minutes would keep the weighty ones waiting.
   */
  private long spentAfterRound(Share share, int maxSize) {
    return spentMillis.getOrDefault(share.name(), 0L) + (maxSize - 1) * ATTEMPT_MILLIS;
  }

  private List<Ambush> round(Share share, List<Attempt> plain, List<Slot> slots, int size) {
    List<Ambush> round = new ArrayList<>();
    plain.stream()
        .filter(attempt -> attempt.share() == share)
        .limit(size)
        .forEach(attempt -> round.add(new Ambush(List.of(attempt))));
    List<Ambush> slow = new ArrayList<>();
    for (Slot slot : slots.stream().filter(each -> each.share() == share).toList()) {
      if (wasUnclear(slot)) {
        // One doubt voids a whole round, so each of its attempts gets a second run of its own.
        if (round.isEmpty()) {
          return List.of(new Ambush(List.of(planner.attempt(slot, true))));
        }
        continue;
      }
      boolean isSlow = share.isLong() || slot.point().waitMillis() > RARE_MILLIS;
      if (round.size() == size && (!isSlow || slow.isEmpty())) {
        continue;
      }
      Attempt attempt = planner.attempt(slot, runs(slot.key()) > 0);
      Optional<Ambush> company =
          slow.stream().filter(each -> isSlow && each.takes(attempt)).findFirst();
      if (company.isEmpty() && round.size() < size && (!isSlow || slow.size() < MAX_SLOW)) {
        round.add(new Ambush(new ArrayList<>(List.of(attempt))));
        slow.addAll(isSlow ? List.of(round.getLast()) : List.of());
      }
      company
          .filter(each -> each.attempts().size() < (share.isLong() ? MAX_AFTER_LONG : MAX_TOGETHER))
          .ifPresent(each -> each.attempts().add(attempt));
    }
    return round;
  }

  void begin(List<Attempt> round) {
    round.forEach(attempt -> running.add(attempt.key()));
  }

  void end(List<Attempt> round, long millis) {
    halves.remove(round);
    round.forEach(attempt -> running.remove(attempt.key()));
    spentMillis.merge(round.getFirst().share().name(), millis, Long::sum);
  }
}
