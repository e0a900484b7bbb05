package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.support.Threads;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Runs many seeds in their order, some of them side by side. For one use. */
public final class SeedRunner {

  /** Runs one seed and reports its result. Several threads call it at the same time. */
  public interface Run {
    Status run(long seed) throws Exception;
  }

  private final long[] seeds;
  private final Optional<BooleanSupplier> isTimeOver;
  private final Run run;
  private volatile boolean hasViolation;
  private int started;
  private Throwable problem;

  /**
   * Prepares the runs.
   *
   * @param isTimeOver present for a search, which starts no further seed once the time is over or
   *     one has a violation; the first seed always runs
   */
  public SeedRunner(long[] seeds, Optional<BooleanSupplier> isTimeOver, Run run) {
    this.seeds = seeds.clone();
    this.isTimeOver = isTimeOver;
    this.run = run;
  }

  /**
   * Runs at most {@code jobs} seeds at a time. Returns or throws only when all runs have ended, so
   * that each has removed its cluster.
   *
   * @return why a seed has no verdict; no seed was started after that
   * @throws InterruptedException if this thread or a run was interrupted
   */
  public Optional<Exception> run(int jobs) throws InterruptedException {
    List<Thread> workers = new ArrayList<>();
    for (int i = 1; i <= Math.min(jobs, seeds.length); i++) {
      workers.add(Thread.ofPlatform().name("job-" + i).start(this::work));
    }
    try {
      for (Thread worker : workers) {
        worker.join();
      }
    } catch (InterruptedException e) {
      stop(e);
      workers.forEach(Thread::interrupt);
      Threads.finish(() -> workers.forEach(Threads::join));
      throw e;
    }
    return problem();
  }

  private void work() {
    try {
      for (Optional<Long> seed = next(); seed.isPresent(); seed = next()) {
        if (run.run(seed.get()) == Status.VIOLATION) {
          hasViolation = true;
        }
      }
    } catch (Throwable e) {
      stop(e);
    }
  }

  private synchronized Optional<Long> next() {
    boolean isSearchOver =
        started > 0 && isTimeOver.isPresent() && (isTimeOver.get().getAsBoolean() || hasViolation);
    return problem != null || isSearchOver || started == seeds.length
        ? Optional.empty()
        : Optional.of(seeds[started++]);
  }

  private synchronized void stop(Throwable cause) {
    if (problem == null) {
      problem = cause;
    }
  }

  private synchronized Optional<Exception> problem() throws InterruptedException {
    return switch (problem) {
      case null -> Optional.empty();
      case InterruptedException e -> throw e;
      case Exception e -> Optional.of(e);
      default -> throw (Error) problem;
    };
  }
}
