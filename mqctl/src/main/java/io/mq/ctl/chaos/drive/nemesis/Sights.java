package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.faults.Sight;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** Counts the situations that the parts of a run have seen. Thread-safe. */
final class Sights {

  private final Map<Sight, Integer> counts = new EnumMap<>(Sight.class);

  synchronized void add(Sight sight) {
    counts.merge(sight, 1, Integer::sum);
  }

  /** Returns how often a situation was seen since the last call. */
  synchronized int take(Sight sight) {
    return Objects.requireNonNullElse(counts.remove(sight), 0);
  }
}
