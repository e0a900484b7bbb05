package io.mq.ctl.cluster.bench;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the rate of a benchmark is still rising, by comparing the earlier half of its
 * last seconds with the later half. It uses medians and ranks, so that one stall or one burst
 * changes nothing.
 */
public final class Trend {

  /** Only the last seconds count, because an earlier rise is over. */
  private static final int MAX_SECONDS = 20;

  /** Fewer seconds are too often in rising order by chance. */
  private static final int MIN_SECONDS = 6;

  private static final double MIN_FACTOR = 1.1;

  /** Of all pairs of an earlier and a later second, the share in which the later must be faster. */
  private static final double MIN_FASTER_SHARE = 0.9;

  /** The median rates of the earlier and the later half. */
  public record Rise(double from, double to) {}

  private final Deque<Double> rates = new ArrayDeque<>();

  Trend() {}

  /** Adds the rate of the next second. */
  void add(double rate) {
    if (rates.size() == MAX_SECONDS) {
      rates.removeFirst();
    }
    rates.addLast(rate);
  }

  /** Returns the rise, or nothing if the rate is steady, falls, or was measured too briefly. */
  Optional<Rise> rise() {
    if (rates.size() < MIN_SECONDS) {
      return Optional.empty();
    }
    int half = rates.size() / 2;
    List<Double> earlier = rates.stream().limit(half).sorted().toList();
    List<Double> later = rates.stream().skip(rates.size() - half).sorted().toList();
    long faster = 0;
    for (double before : earlier) {
      faster += later.stream().filter(after -> after > before).count();
    }
    Rise rise = new Rise(median(earlier), median(later));
    // A rise from zero is the end of an outage.
    boolean isLarge = rise.from() > 0 && rise.to() >= MIN_FACTOR * rise.from();
    boolean isConsistent = faster >= MIN_FASTER_SHARE * half * half;
    return isLarge && isConsistent ? Optional.of(rise) : Optional.empty();
  }

  private static double median(List<Double> sorted) {
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }
}
