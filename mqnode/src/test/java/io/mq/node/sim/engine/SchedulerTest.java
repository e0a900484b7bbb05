package io.mq.node.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SchedulerTest {

  private final Scheduler scheduler = new Scheduler();
  private final List<String> happened = new ArrayList<>();

  @Test
  void events_run_in_order_of_their_times_and_the_clock_advances() {
    scheduler.at(30, () -> happened.add("later"));
    scheduler.at(10, () -> happened.add("first"));
    scheduler.at(20, () -> happened.add("second"));

    scheduler.runUntil(25);

    assertEquals(List.of("first", "second"), happened);
    assertEquals(25, scheduler.nowNanos());
  }

  /** Found by default seed 313, which waited for a time in the past and then stalled. */
  @Test
  void given_a_time_in_the_past_then_the_clock_does_not_go_back() {
    scheduler.runUntil(100);
    scheduler.after(10, () -> happened.add("soon"));

    scheduler.runUntil(50);

    assertEquals(100, scheduler.nowNanos());
    scheduler.runUntil(110);
    assertEquals(List.of("soon"), happened);
  }
}
