package io.mq.ctl.chaos.drive.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class SeedRunnerTest {

  private static final long[] SEEDS = {1, 2, 3, 4, 5, 6};

  private final List<Long> started = new CopyOnWriteArrayList<>();

  private Optional<Exception> run(
      Optional<BooleanSupplier> isTimeOver, SeedRunner.Run run, int jobs)
      throws InterruptedException {
    started.clear();
    SeedRunner.Run noted =
        seed -> {
          started.add(seed);
          return run.run(seed);
        };
    return new SeedRunner(SEEDS, isTimeOver, noted).run(jobs);
  }

  @Test
  void seeds_run_side_by_side_but_no_more_than_the_jobs() throws Exception {
    CyclicBarrier three = new CyclicBarrier(3);
    AtomicInteger running = new AtomicInteger();
    SeedRunner.Run run =
        seed -> {
          assertTrue(running.incrementAndGet() <= 3);
          three.await(2, TimeUnit.MINUTES);
          running.decrementAndGet();
          return seed == 2 ? Status.VIOLATION : Status.OK;
        };

    assertEquals(Optional.empty(), run(Optional.empty(), run, 3));

    assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L), started.stream().sorted().toList());
  }

  @Test
  void a_search_continues_after_an_undecided_run_and_ends_with_a_violation() throws Exception {
    Map<Long, Status> verdicts = Map.of(1L, Status.OK, 2L, Status.UNDECIDED, 3L, Status.VIOLATION);

    assertEquals(Optional.empty(), run(Optional.of(() -> false), verdicts::get, 1));

    assertEquals(List.of(1L, 2L, 3L), started);
  }

  @Test
  void a_search_ends_when_its_time_is_over_but_runs_at_least_one_seed() throws Exception {
    AtomicInteger minutes = new AtomicInteger();
    SeedRunner.Run run =
        _ -> {
          minutes.addAndGet(4);
          return Status.OK;
        };

    assertEquals(Optional.empty(), run(Optional.of(() -> minutes.get() >= 10), run, 1));
    assertEquals(List.of(1L, 2L, 3L), started);

    assertEquals(Optional.empty(), run(Optional.of(() -> true), run, 2));
    assertEquals(List.of(1L), started);
  }

  @Test
  void a_run_that_cannot_start_ends_the_series() throws Exception {
    IOException problem = new IOException("the disk is full");
    SeedRunner.Run run =
        seed -> {
          if (seed == 2) {
            throw problem;
          }
          return Status.VIOLATION;
        };

    assertSame(problem, run(Optional.empty(), run, 1).orElseThrow());

    assertEquals(List.of(1L, 2L), started);
  }

  @Test
  void an_interrupt_reaches_every_run_and_waits_until_each_has_cleaned_up() {
    Thread caller = Thread.currentThread();
    CyclicBarrier both = new CyclicBarrier(2, caller::interrupt);
    Set<Long> cleanedUp = ConcurrentHashMap.newKeySet();
    SeedRunner.Run run =
        seed -> {
          assertThrows(
              InterruptedException.class,
              () -> {
                both.await();
                new CountDownLatch(1).await();
              });
          cleanedUp.add(seed);
          return Status.UNDECIDED;
        };

    assertThrows(
        InterruptedException.class, () -> new SeedRunner(SEEDS, Optional.empty(), run).run(2));

    assertEquals(Set.of(1L, 2L), cleanedUp);
  }
}
