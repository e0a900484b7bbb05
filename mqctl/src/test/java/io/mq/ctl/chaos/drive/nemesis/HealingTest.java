package io.mq.ctl.chaos.drive.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.load.Load;
import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.run.FakeSystem;
import io.mq.ctl.chaos.drive.run.FakeSystem.Bug;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.shared.history.HistoryRecorder;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Waits for a system that has stopped serving, on machines that are more or less busy. */
class HealingTest {

  private static Recovery await(long timeoutMillis, LongSupplier lostMillis) throws Exception {
    return await(new FakeSystem(true, Bug.STOPS_SERVING), timeoutMillis, lostMillis);
  }

  private static Recovery await(FakeSystem system, long timeoutMillis, LongSupplier lostMillis)
      throws Exception {
    Generator workload = QueueWorkload.generator("", 2, 20);
    HistoryRecorder recorder = new HistoryRecorder(_ -> {});
    try (Load load =
        new Load(WorkloadPlan.DEFAULT, system, workload, 1, RunClock.startNow(), recorder)) {
      assertTrue(workload.prepare(load.client("setup", true, 0)));
      return Healing.await(
          system,
          i -> workload.isServed(load.client("r" + i, true, i)),
          Optional::empty,
          timeoutMillis,
          50,
          () -> false,
          lostMillis);
    }
  }

  @Test
  void silence_while_mqctl_runs_is_a_stall() throws Exception {
    assertTrue(await(60_000, () -> 0).hasStalled());
  }

  @Test
  void silence_while_mqctl_is_starved_is_no_stall() throws Exception {
    Recovery recovery = await(100, RunClock.startNow()::millis);

    assertFalse(recovery.hasStalled());
    assertTrue(recovery.problem().contains("mqctl itself did not get to run"), recovery.problem());
  }

  @Test
  void silence_while_mqctl_cannot_bring_a_member_back_is_no_stall() throws Exception {
    FakeSystem system = new FakeSystem(true, Bug.STOPS_SERVING, Bug.N2_CANNOT_BE_ADDED_AGAIN);

    Recovery recovery = await(system, 200, () -> 0);

    assertFalse(recovery.hasStalled());
    assertEquals("cannot add n2", recovery.problem());
  }

  @Test
  void the_wait_begins_again_after_mqctl_was_starved_once() throws Exception {
    Recovery recovery = await(60_000, () -> 1_000_000);

    assertTrue(recovery.hasStalled());
    assertTrue(recovery.millis() >= 2 * 50, recovery.toString());
  }

  @Test
  void the_meter_counts_only_ticks_that_are_much_too_late() {
    AtomicLong millis = new AtomicLong();
    StarvationMeter meter = new StarvationMeter(() -> TimeUnit.MILLISECONDS.toNanos(millis.get()));

    millis.addAndGet(30);
    meter.tick();
    assertEquals(0, meter.lostMillis());

    millis.addAndGet(2_000);
    assertEquals(2_000, meter.lostMillis(), "before the late tick");
    meter.tick();
    assertEquals(2_000, meter.lostMillis());
  }
}
