package io.mq.ctl.chaos.drive.trial;

import io.mq.ctl.chaos.drive.load.Load;
import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.nemesis.Nemesis;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.shared.history.HistoryRecorder;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Puts a system to work during one run, and records that in the history. One thread calls {@link
 * #prepare}, {@link #work}, {@link #probe} and {@link #finish} in this order, and repeats the last
 * two if it has to start the nodes once more.
 */
public interface Driver extends Closeable {

  /** How long a system may take to serve its first request. */
  long PREPARE_MILLIS = 10_000;

  /** A driver as part of a trial. */
  interface Plan {

    /** Returns the workload, whose checker judges the history. */
    WorkloadPlan workload();

    /** Returns the user's commands, if it runs any, so that the run can be repeated. */
    Optional<TestPlan> tests();

    /** Returns true if it makes its requests through the clients that the system provides. */
    boolean usesClientsOfSystem();

    /** Throws a {@code ClusterException} if it cannot work under these faults. */
    default void require(Schedule schedule) {}

    /** Creates the driver of a run. */
    Driver open(Context run);
  }

  /**
   * What a run gives its driver.
   *
   * @param hasProgramFailed whether a node has failed in a way that decides the run
   * @param leadership returns a text such as {@code n3 leads term 5}
   */
  record Context(
      Trial trial,
      Site site,
      long seed,
      RunFolder folder,
      RunClock clock,
      HistoryRecorder history,
      EvidenceLog evidence,
      BooleanSupplier hasProgramFailed,
      Supplier<String> leadership,
      Consumer<String> log) {

    /** Returns how long the nodes may take to agree after their recovery. */
    public long convergeMillis() {
      return WorkloadPlan.millis(trial.driver().workload().optionsByName(), WorkloadPlan.CONVERGE)
          .orElse(trial.limits().patience().idleMillis());
    }
  }

  /** Does what comes before the faults. Returns false if they would show nothing any more. */
  boolean prepare() throws InterruptedException;

  /** Keeps the system busy while it has the nemesis carry out the schedule. */
  void work(Nemesis nemesis) throws InterruptedException;

  /**
   * Waits for the work that the faults have held up, now that they are cleared.
   *
   * @return tests whether the node with an index serves again
   */
  IntPredicate probe() throws InterruptedException;

  /** Makes the final reads or runs the final tests, to the extent that the system recovered. */
  void finish(Recovery recovery) throws InterruptedException;

  /** Reads some keys through each node, after a run has ended at a stale read of them. */
  default void readAgain(List<String> keys) {}

  /** Returns a line about the work so far. Thread-safe. */
  String progress();

  /** Returns the built-in clients, on which some faults act. */
  default Optional<Load> load() {
    return Optional.empty();
  }

  /** Stops waiting for the system, because a node stays down or has logged a bug. Thread-safe. */
  default void giveUp() {}

  /** Ends all work at once, after an interrupt. Faults may still be active. */
  void cancel();
}
