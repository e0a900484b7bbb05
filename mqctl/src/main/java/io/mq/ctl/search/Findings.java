package io.mq.ctl.search;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The findings at points, and what each still needs: a repeat, a control, a shorter schedule. */
final class Findings {

  private static final int MAX_FINDINGS = 100;

  /** Work on the finding at an index. */
  record Job(Kind kind, int index, PointFinding finding) {
    enum Kind {
      REPEAT,
      CONTROL,
      SHORTEN
    }
  }

  private final int confirmations;
  private final List<PointFinding> all;
  private final Set<Integer> busy = new HashSet<>();
  private long controlledMillis;

  Findings(PointProgress saved, int confirmations) {
    this.confirmations = confirmations;
    all = new ArrayList<>(saved.findings());
    controlledMillis = saved.controlledMillis();
  }

  List<PointFinding> all() {
    return List.copyOf(all);
  }

  long controlledMillis() {
    return controlledMillis;
  }

  /**
   * Adds a finding, or joins it to one with the same symptom. It takes the place of one that comes
   * from a longer round, or that no new cluster has repeated.
   *
   * @param place its fault and point, or empty
   */
  void add(PointFinding found, String place) {
    for (int i = 0; i < all.size(); i++) {
      PointFinding old = all.get(i);
      if (old.symptom().equals(found.symptom())) {
        boolean isStale = old.repeats() == 0 && old.tries() >= confirmations;
        boolean isBetter =
            !busy.contains(i)
                && (found.attempts() < old.attempts() || (isStale && found.attempts() == 1));
        List<String> places = new ArrayList<>(old.also());
        Optional.of(place).filter(text -> !text.isEmpty()).ifPresent(places::add);
        all.set(i, (isBetter ? found : old).with(old.control(), places));
        return;
      }
    }
    if (all.size() < MAX_FINDINGS) {
      all.add(found.with("", place.isEmpty() ? List.of() : List.of(place)));
    }
  }

  /**
   * Returns the next job. Changes nothing.
   *
   * @param isHalving whether rounds are still being halved, which may yield shorter findings
   */
  Optional<Job> peek(boolean isHalving) {
    return IntStream.range(0, all.size())
        .filter(i -> !busy.contains(i) && (!isHalving || all.get(i).attempts() == 1))
        .mapToObj(i -> next(all.get(i)).map(kind -> new Job(kind, i, all.get(i))))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private Optional<Job.Kind> next(PointFinding finding) {
    if (!finding.control().isEmpty()) {
      return Optional.empty();
    }
    if (finding.repeats() > 0 && !finding.isProven(controlledMillis)) {
      return Optional.of(Job.Kind.CONTROL);
    }
    if (finding.repeats() > 0 && finding.candidate() >= 0) {
      return Optional.of(Job.Kind.SHORTEN);
    }
    return Optional.of(Job.Kind.REPEAT).filter(_ -> finding.tries() < confirmations);
  }

  void begin(Job job) {
    busy.add(job.index());
  }

  /** Ends a job with a change of its finding, to which other jobs may have added places. */
  PointFinding end(Job job, UnaryOperator<PointFinding> change) {
    busy.remove(job.index());
    PointFinding changed = change.apply(all.get(job.index()));
    // A fault of an earlier attempt may have left the damage that this one brought to light.
    boolean needsEarlier =
        changed.repeats() == 0 && changed.tries() >= confirmations && !changed.earlier().isEmpty();
    all.set(job.index(), needsEarlier ? changed.withEarlierMoves() : changed);
    return changed;
  }

  void controlled(long millis) {
    controlledMillis = Math.max(controlledMillis, millis);
  }
}
