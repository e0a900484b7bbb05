package io.mq.ctl.search.model;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A way to show a finding.
 *
 * @param steps at least one
 * @param lingerMillis how long the run continues after them
 * @param fragile see {@link Task.Script}
 */
public record Recipe(List<Attempt> steps, long lingerMillis, Optional<List<String>> fragile) {

  /** If so many ways to shorten a recipe have failed, it is short enough. */
  private static final int MAX_SHORTER = 8;

  public List<Move> moves() {
    return Attempt.moves(steps);
  }

  public boolean needsDisk() {
    return moves().stream().anyMatch(Move::needsDisk);
  }

  /** Returns true if all its steps are the same attempt. */
  public boolean hasOneAttempt() {
    return steps.stream().allMatch(steps.getFirst()::equals);
  }

  public Recipe with(List<Attempt> others) {
    return new Recipe(List.copyOf(others), lingerMillis, fragile);
  }

  /** Returns its second half and its first; none if it has one step. */
  public List<Recipe> halves() {
    int half = steps.size() / 2;
    return half == 0
        ? List.of()
        : List.of(with(steps.subList(half, steps.size())), with(steps.subList(0, half)));
  }

  /** Returns shorter recipes, the boldest first: halves, then without one step, or one move. */
  public List<Recipe> shorter() {

    Set<Recipe> all = new LinkedHashSet<>(halves());
    int size = Math.max(1, steps.size() / 4);
    for (int from = 0; from < steps.size() && steps.size() > 2; from += size) {
      List<Attempt> rest = new ArrayList<>(steps);
      rest.subList(from, Math.min(from + size, steps.size())).clear();
      all.add(with(rest));
    }
    for (int i = steps.size() - 1; i >= 0 && all.size() < MAX_SHORTER; i--) {
      Attempt step = steps.get(i);
      for (int move = step.moves().size() - 1; move >= 0; move--) {
        Optional<List<Move>> fewer = Move.without(step.moves(), move);
        if (fewer.isPresent()) {
          List<Attempt> changed = new ArrayList<>(steps);
          changed.set(i, step.with(fewer.get()));
          all.add(with(changed));
        }
      }
    }
    return all.stream().limit(MAX_SHORTER).toList();
  }
}
