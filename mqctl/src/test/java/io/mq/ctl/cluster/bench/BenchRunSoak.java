package io.mq.ctl.cluster.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.client.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A benchmark keeps its time, which only an idle machine can show. */
final class BenchRunSoak {

  @Test
  void puts_for_the_planned_time() throws Exception {
    BenchPlan plan =
        new BenchPlan(
            BenchPlan.Operation.PUT, "t", 4, Duration.ZERO, Duration.ofMillis(300), 100, 2);

    BenchResult result =
        new BenchRun(plan, _ -> {})
            .run(() ->
                () -> {
                  Thread.sleep(2);
                  return new Outcome.Done<>(2);
                });

    assertTrue(result.operations() > 0 && result.operations() <= 4 * 160, result.toString());
  }
}
