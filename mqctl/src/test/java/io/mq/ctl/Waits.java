package io.mq.ctl;

import static org.awaitility.pollinterval.IterativePollInterval.iterative;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Awaitility with the settings of this module's tests. */
public final class Waits {

  private Waits() {}

  /** Polls on the test's thread, at once and then less often, for longer than any load needs. */
  public static ConditionFactory waitFor(String what) {
    return Awaitility.await(what)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollInterval(
            iterative(last -> Duration.ofMillis(Math.min(2 * last.toMillis(), 200)))
                .startDuration(Duration.ofMillis(1)))
        .atMost(Duration.ofMinutes(2));
  }

  /** Fails as soon as the condition is false within that time. */
  public static void assertThroughout(String what, Duration time, Callable<Boolean> condition) {
    waitFor(what)
        .failFast("no longer: " + what, () -> !condition.call())
        .during(time)
        .until(() -> true);
  }
}
