package io.mq.node.server.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.ClockDrift;
import io.mq.shared.fault.Effect.ClockEffect;
import io.mq.shared.fault.Effect.ClockJump;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FaultyClockTest {

  private final ManualTimers timers = new ManualTimers();
  private final FaultTable table = new FaultTable(() -> new TreeSet<>(), timers, line -> {});
  private final FaultyClock clock = new FaultyClock(table, timers);
  private long lastNanos = clock.getAsLong();

  @Test
  void without_faults_the_clock_shows_the_real_time() {
    assertEquals(100, shownFor(100));
  }

  @Test
  void a_drift_changes_the_speed_until_the_lease_expires() {
    add(new ClockDrift(2), 50);
    assertEquals(80, shownFor(40));
    assertEquals(40, shownFor(30)); // 10 ms of them twice as fast

    add(new ClockDrift(0.5), 1000);
    assertEquals(10, shownFor(20));
    table.clearAll();
    assertEquals(20, shownFor(20));
  }

  @Test
  void a_jump_is_not_undone_when_the_fault_ends() {
    add(new ClockJump(3_000), 50);
    assertEquals(3_010, shownFor(10));
    add(new ClockDrift(1), 10);
    assertEquals(100, shownFor(100));
    assertEquals(0, table.list().size());

    add(new ClockJump(-500), 50);
    assertEquals(-490, shownFor(10));
  }

  private void add(ClockEffect effect, long leaseMillis) {
    table.add(
        List.of(
            new FaultSpec(
                effect,
                Direction.BOTH,
                new TreeSet<>(),
                new TreeSet<>(),
                0,
                OptionalLong.empty(),
                leaseMillis)));
  }

  /** Returns the time that passed on the clock while {@code millis} passed in reality. */
  private long shownFor(long millis) {
    timers.passMillis(millis);
    long before = lastNanos;
    lastNanos = clock.getAsLong();
    return TimeUnit.NANOSECONDS.toMillis(lastNanos - before);
  }
}
