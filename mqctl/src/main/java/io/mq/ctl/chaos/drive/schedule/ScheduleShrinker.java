package io.mq.ctl.chaos.drive.schedule;

import io.mq.ctl.chaos.faults.PlannedFault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds a smaller schedule that still makes runs fail, by delta debugging. Runs are not
 * deterministic, so each candidate gets several tries, and the result includes a failure rate. For
 * one thread.
 */
public final class ScheduleShrinker {

  /** Runs a schedule and returns true if it failed in the same way as the original run. */
  public interface Trial {
    boolean fails(Schedule schedule) throws Exception;
  }

  private final Trial trial;
  private final int tries;
  private final long endNanos;
  private final Consumer<String> log;
  private Schedule smallest;

  /**
   * Creates a shrinker.
   *
   * @param tries number of runs without failure after which a candidate is discarded
   * @param timeoutMillis after which no new candidate is tried
   */
  public ScheduleShrinker(
      Schedule failing, Trial trial, int tries, long timeoutMillis, Consumer<String> log) {
    this.smallest = failing;
    this.trial = trial;
    this.tries = tries;
    this.endNanos = System.nanoTime() + timeoutMillis * 1_000_000;
    this.log = log;
  }

  /** Shrinks the schedule, and returns how many of {@code runs} further runs of it fail. */
  public int shrink(int runs) throws Exception {
    Schedule original = smallest;
    if (!original.faults().isEmpty() && fails(original.withFaults(List.of()))) {
      smallest = original.withFaults(List.of());
    } else {
      int chunk = original.faults().size();
      while (chunk > 1) {
        chunk = (chunk + 1) / 2;
        removeChunks(chunk);
      }
    }
    int failures = 0;
    for (int i = 0; i < runs; i++) {
      failures += trial.fails(smallest) ? 1 : 0;
    }
    return failures;
  }

  /** Returns the smallest schedule that has failed so far. */
  public Schedule smallest() {
    return smallest;
  }

  private void removeChunks(int size) throws Exception {
    int start = 0;
    while (start < smallest.faults().size()) {
      List<PlannedFault> rest = new ArrayList<>(smallest.faults());
      rest.subList(start, Math.min(start + size, rest.size())).clear();
      if (!rest.isEmpty() && fails(smallest.withFaults(rest))) {
        smallest = smallest.withFaults(rest);
      } else {
        start += size;
      }
    }
  }

  private boolean fails(Schedule candidate) throws Exception {
    for (int i = 0; i < tries; i++) {
      if (System.nanoTime() >= endNanos) {
        return false;
      }
      boolean failed = trial.fails(candidate);
      int faults = candidate.faults().size();
      log.accept(
          faults + (faults == 1 ? " fault: " : " faults: ") + (failed ? "fails" : "does not fail"));
      if (failed) {
        return true;
      }
    }
    return false;
  }
}
