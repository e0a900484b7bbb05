package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.support.Threads;
import io.mq.ctl.support.finding.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Runs many seeds in their order, some of them side by side. For one use. */
public final class SeedRunner {

  /** Runs one seed and reports its result. Several threads call it at the same time. */
  public interface Run {
    Status run(long seed) throws Exception;
  }

  /**
   * What became of the seeds that were started.
   *
   * @param problem why a seed has no verdict; no seed was started after that
   */
  public record Results(SortedMap<Long, Status> verdicts, Optional<Exception> problem) {

    /** Returns the seeds that ended with a verdict. */
    public List<Long> seeds(Status verdict) {
      return verdicts.keySet().stream().filter(seed -> verdicts.get(seed) == verdict).toList();
    }
  }

  private final long[] seeds;
  private final Optional<BooleanSupplier> isTimeOver;
  private final Run run;
  private final SortedMap<Long, Status> verdicts = new TreeMap<>();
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
   * @throws InterruptedException if this thread or a run was interrupted
   */
  public Results run(int jobs) throws InterruptedException {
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
    return results();
  }

  private void work() {
    try {
      for (Optional<Long> seed = next(); seed.isPresent(); seed = next()) {
        record(seed.get(), run.run(seed.get()));
      }
    } catch (Throwable e) {
      stop(e);
    }
  }

  private synchronized Optional<Long> next() {
    boolean isSearchOver =
        started > 0
            && isTimeOver.isPresent()
            && (isTimeOver.get().getAsBoolean() || verdicts.containsValue(Status.VIOLATION));
    return problem != null || isSearchOver || started == seeds.length
        ? Optional.empty()
        : Optional.of(seeds[started++]);
  }

  private synchronized void record(long seed, Status verdict) {
    verdicts.put(seed, verdict);
  }

  private synchronized void stop(Throwable cause) {
    if (problem == null) {
      problem = cause;
    }
  }

  private synchronized Results results() throws InterruptedException {
    return switch (problem) {
      case null -> new Results(verdicts, Optional.empty());
      case InterruptedException e -> throw e;
      case Exception e -> new Results(verdicts, Optional.of(e));
      default -> throw (Error) problem;
    };
  }
}
