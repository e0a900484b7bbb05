package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.drive.launch.Testbed;
import io.mq.ctl.cluster.host.KeptSidecar;
import io.mq.ctl.search.drive.Trials.Habits;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** One lane of a search: a thread, and the cluster on which it does its jobs in order. */
public final class Worker implements AutoCloseable {

  /** How a job has ended. */
  public sealed interface End {

    /** It had no run to do. */
    record Started() implements End {}

    record Ran(Result result) implements End {}

    /** Its run has met the data of an earlier one. */
    record Spoilt() implements End {}

    record Failed(Throwable problem) implements End {}

    /** The end of the call has stopped it, after its run had begun. */
    record Stopped(Reading run) implements End {}
  }

  /** The end of a job, and how long it took. */
  public record Report(Job job, End end, long millis) {}

  private final Trials trials;
  private final Consumer<Report> reports;
  private final Consumer<String> log;
  private final ExecutorService thread = Executors.newSingleThreadExecutor();

  /** Used by the thread alone. */
  private Optional<Testbed> testbed = Optional.empty();

  private final KeptSidecar sidecar = new KeptSidecar();
  private volatile boolean isStopping;

  /** The thread, while it may be interrupted. Guarded by this object. */
  private Optional<Thread> working = Optional.empty();

  public Worker(Trials trials, Consumer<Report> reports, Consumer<String> log) {
    this.log = log;
    this.trials = trials;
    this.reports = reports;
  }

  /** Begins a job, whose end is reported later. */
  public void begin(Job job, String name, Habits habits) {
    thread.execute(() -> {
      long startNanos = System.nanoTime();
      End end;
      AtomicReference<Reading> run = new AtomicReference<>();
      try {
        end = perform(job, name, habits, run::set);
      } catch (IOException | InterruptedException | RuntimeException | Error e) {
        end = isStopping && run.get() != null ? new End.Stopped(run.get()) : new End.Failed(e);
      }
      reports.accept(new Report(job, end, (System.nanoTime() - startNanos) / 1_000_000));
    });
  }

  private End perform(Job job, String name, Habits habits, Consumer<Reading> seen)
      throws IOException, InterruptedException {
    try {
      Testbed cluster = cluster(job.isFresh(), job.isSupervised());
      if (job.task() instanceof Task.Start) {
        trials.warmUp(cluster, job.task().script(), habits);
        return new End.Started();
      }
      Optional<Result> result = trials.run(cluster, job.task(), name, habits, seen);
      return result.isEmpty()
          ? new End.Spoilt()
          : new End.Ran(
              trials.checkTests(result.get(), job.task(), habits, () -> cluster(true, false)));
    } finally {
      setWorking(false);
    }
  }

  /** Returns the cluster of this lane, which is replaced first if a fresh one is wanted. */
  private Testbed cluster(boolean isFresh, boolean isSupervised)
      throws IOException, InterruptedException {
    setWorking(false);
    if (isFresh) {
      discard();
    }
    setWorking(true);
    if (isStopping) {
      throw new InterruptedException();
    }
    if (isFresh) {
      testbed = Optional.of(sidecar.lendTo(() -> trials.open(isSupervised)));
    }
    return testbed.orElseThrow();
  }

  /** The removal of a cluster is never interrupted, or its processes would stay. */
  private synchronized void setWorking(boolean isWorking) {
    working = Optional.of(Thread.currentThread()).filter(_ -> isWorking);
    var _ = Thread.interrupted();
  }

  /** Removes the cluster once the current job has ended. */
  public void release() {
    thread.execute(() -> {
      try {
        discard();
      } catch (ClusterException e) {
        log.accept("A cluster could not be removed: " + e.getMessage());
      }
    });
  }

  private void discard() {
    Optional<Testbed> old = testbed;
    testbed = Optional.empty();
    old.ifPresent(Testbed::close);
  }

  /** Interrupts the current job, and begins to remove the cluster. */
  public synchronized void stop() {
    isStopping = true;
    working.ifPresent(Thread::interrupt);
    release();
  }

  /** Waits until the cluster is gone. */
  @Override
  public void close() {
    Threads.finish(thread::close);
    sidecar.close();
  }
}
