package io.mq.shared.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Leaves out the parts of a proof that it does not need. Every result has passed the caller's test,
 * so a shrinker that runs out of its budget returns a longer proof, never a wrong one. For one
 * thread.
 */
public final class Shrinker {

  /** What a test costs at least, so that many small ones use up the budget, too. */
  private static final int MIN_COST = 100;

  private long budget;

  /** Creates a shrinker that tests about so many parts, in all of its calls together. */
  public Shrinker(long budget) {
    this.budget = budget;
  }

  /** Takes work out of the budget that the number of the parts does not show. */
  public void spend(long work) {
    budget -= work;
  }

  /** Returns true if the budget is used up. */
  public boolean isSpent() {
    return budget <= 0;
  }

  /**
   * Returns parts that suffice, and of which none can be left out; empty if none were found.
   *
   * @param parts the most useful ones last
   */
  public <T> Optional<List<T>> find(List<T> parts, Predicate<List<T>> suffices) {
    // A short end usually suffices, and is cheap to test however long the list is.
    for (int size = 0; ; size = Math.min(parts.size(), 2 * size + 2)) {
      List<T> end = parts.subList(parts.size() - size, parts.size());
      if (passes(end, suffices)) {
        return Optional.of(shrink(end, suffices));
      }
      if (size == parts.size() || isSpent()) {
        return Optional.empty();
      }
    }
  }

  /** Takes parts that suffice, and leaves out halves, quarters and at last single ones of them. */
  public <T> List<T> shrink(List<T> parts, Predicate<List<T>> suffices) {
    List<T> kept = parts;
    int before;
    int chunk = parts.size();
    do {
      before = kept.size();
      chunk = (chunk + 1) / 2;
      for (int from = 0; from < kept.size() && !isSpent(); ) {
        List<T> rest = new ArrayList<>(kept.subList(0, from));
        rest.addAll(kept.subList(Math.min(kept.size(), from + chunk), kept.size()));
        if (passes(rest, suffices)) {
          kept = rest;
        } else {
          from += chunk;
        }
      }
    } while (chunk > 1 || kept.size() < before);
    return kept;
  }

  private <T> boolean passes(List<T> parts, Predicate<List<T>> suffices) {
    if (isSpent()) {
      return false;
    }
    spend(Math.max(MIN_COST, parts.size()));
    return suffices.test(parts);
  }
}
