package io.mq.ctl.crash.drive.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FullDiskTest {

  private static final int LOG = 1;
  private static final int OTHER = 2;
  private static final long SECOND = 1_000_000_000;

  @Test
  void a_disk_that_does_not_stay_full_refuses_only_the_next_write_to_the_same_file() {
    FullDisk disk = new FullDisk(LOG, false);

    assertFalse(disk.refuses(OTHER, 0));
    assertTrue(disk.refuses(LOG, 0));
    assertFalse(disk.refuses(LOG, 0));
  }

  @Test
  void a_disk_stays_full_however_slow_the_command_is_until_it_waits_for_one_file() {
    FullDisk disk = new FullDisk(LOG, true);

    assertTrue(disk.refuses(LOG, 0));
    assertTrue(disk.refuses(OTHER, 5 * SECOND));
    assertTrue(disk.refuses(OTHER, 5 * SECOND));
    assertTrue(disk.refuses(LOG, 6 * SECOND));
    assertFalse(disk.refuses(LOG, 7 * SECOND));
  }

  @Test
  void a_command_that_tries_without_a_pause_gets_space_too() {
    FullDisk disk = new FullDisk(LOG, true);

    assertEquals(1_000, IntStream.range(0, 5_000).filter(_ -> disk.refuses(LOG, 0)).count());
  }
}
