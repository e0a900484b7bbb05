package io.mq.ctl.os.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ClockSettingTest {

  private static final long NOW = 1_800_000_000 * Times.SECOND;

  @Test
  void a_deadline_becomes_the_first_real_time_at_which_the_clock_shows_it() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 10_000; i++) {
      double speed = i % 10 == 0 ? 1 : random.nextDouble(0.01, 100);
      long offset = random.nextLong(-60 * Times.SECOND, 60 * Times.SECOND);
      ClockSetting setting = ClockSetting.of(NOW, offset, speed);
      long deadline = setting.shownAt(NOW) + random.nextLong(1, 100_000 * Times.SECOND);

      long real = setting.realAt(deadline);

      assertTrue(setting.shownAt(real) >= deadline, setting + " ends early");
      assertTrue(setting.shownAt(real - 1) < deadline, setting + " ends late");
    }
  }

  @Test
  void extreme_deadlines_neither_overflow_nor_become_the_zero_that_stops_a_timer() {
    ClockSetting slow = ClockSetting.of(NOW, 0, 0.05);

    assertEquals(Long.MAX_VALUE, slow.realAt(8_000_000_000L * Times.SECOND));
    assertEquals(1, slow.realAt(1));
  }
}
