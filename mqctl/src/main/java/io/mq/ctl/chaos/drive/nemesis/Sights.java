package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.faults.Sight;
import java.util.concurrent.atomic.AtomicIntegerArray;

/** Counts the situations that the parts of a run have seen. Thread-safe. */
final class Sights {

  private final AtomicIntegerArray counts = new AtomicIntegerArray(Sight.values().length);

  void add(Sight sight) {
    counts.incrementAndGet(sight.ordinal());
  }

  /** Returns how often a situation was seen since the last call. */
  int take(Sight sight) {
    return counts.getAndSet(sight.ordinal(), 0);
  }
}
