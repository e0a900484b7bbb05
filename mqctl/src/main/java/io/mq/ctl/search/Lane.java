package io.mq.ctl.search;

import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.launch.Testbed;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The cluster of one job of a search at points. For one thread. */
final class Lane implements AutoCloseable {

  /** Of the attempts that a cluster has seen, so many may be needed to repeat a finding. */
  private static final int MAX_EARLIER = 3;

  private final Trials trials;
  private final Schedule equipment;
  private final boolean isShared;
  private final Consumer<String> log;
  private final Deque<Attempt> earlier = new ArrayDeque<>();
  private Optional<Testbed> testbed = Optional.empty();

  /**
   * Creates a lane without a cluster.
   *
   * @param equipment faults that say what its clusters need
   * @param isShared whether a cluster may serve many runs
   */
  Lane(Trials trials, Schedule equipment, boolean isShared, Consumer<String> log) {
    this.trials = trials;
    this.equipment = equipment;
    this.isShared = isShared;
    this.log = log;
  }

  /** Runs a schedule on the cluster, or on a new one if the last run has not left it well. */
  Reading run(Schedule schedule, String name, Optional<String> fragile)
      throws IOException, InterruptedException {
    if (testbed.isEmpty()) {
      testbed = Optional.of(trials.open(equipment, log));
    }
    return trials.run(
        testbed.orElseThrow(), schedule, name, new Trials.Manner(true, fragile, Optional.empty()));
  }

  /** Returns true if the tests pass again within some time, on the cluster as it is now. */
  boolean passes(long millis) throws IOException, InterruptedException {
    Trials.Manner manner = new Trials.Manner(false, Optional.empty(), Optional.of(millis));
    return trials.run(testbed.orElseThrow(), Trials.calm(0), "again", manner).isWell();
  }

  /** Ends a run of some attempts. */
  void leave(Reading run, List<Attempt> attempts) {
    attempts.forEach(earlier::addLast);
    while (earlier.size() > MAX_EARLIER) {
      earlier.removeFirst();
    }
    if (!run.isWell() || !isShared) {
      close();
    }
  }

  /** Returns the latest moves that the cluster has seen. */
  List<Move> earlier() {
    return Attempt.moves(List.copyOf(earlier));
  }

  /** Removes the cluster. The next run gets a new one. */
  @Override
  public void close() {
    Optional<Testbed> old = testbed;
    testbed = Optional.empty();
    earlier.clear();
    old.ifPresent(Testbed::close);
  }
}
