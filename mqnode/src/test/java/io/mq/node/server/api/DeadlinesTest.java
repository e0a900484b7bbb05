package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DeadlinesTest {

  @Test
  void a_result_in_time_stays() {
    try (Deadlines deadlines = new Deadlines()) {
      CompletableFuture<String> inTime = new CompletableFuture<>();
      deadlines.cancelAfter(inTime, 3_600_000);
      CompletableFuture<String> never = new CompletableFuture<>();
      deadlines.cancelAfter(never, 1);

      // The shorter timeout does not wait for the longer one.
      assertThrows(CancellationException.class, never::join);

      inTime.complete("late enough");
      assertEquals("late enough", inTime.join());
    }
  }

  @Test
  void a_late_result_times_out_not_earlier() {
    try (Deadlines deadlines = new Deadlines()) {
      CompletableFuture<String> never = new CompletableFuture<>();
      long begun = System.nanoTime();

      deadlines.cancelAfter(never, 50);

      assertThrows(CancellationException.class, never::join);
      assertTrue(System.nanoTime() - begun >= TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  @Test
  void a_failure_stays() {
    try (Deadlines deadlines = new Deadlines()) {
      CompletableFuture<String> failed =
          CompletableFuture.failedFuture(new IllegalStateException());

      deadlines.cancelAfter(failed, 0);

      assertThrows(ExecutionException.class, failed::get);
    }
  }
}
