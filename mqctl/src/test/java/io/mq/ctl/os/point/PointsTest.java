package io.mq.ctl.os.point;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Names, patterns and traps. */
class PointsTest {

  private static final Point WRITE = new Point("write log after sync", false, true, 0);
  private static final Point SYNC = new Point("sync log after write", true, false, 7);

  private final Points points = new Points();

  private Trap arm(String pattern, int times, Trap.Fit fit) {
    return points.arm(new Trap.Spec(List.of("n1", "n2"), pattern, times, 0, fit, Optional.empty()));
  }

  @Test
  void numbers_ids_and_random_parts_leave_a_name_and_words_stay() {
    Map.of(
            "wal/0000000000000001-00000000000a3f9c.wal", "wal/#.wal",
            "appendonly.aof.12.incr.aof", "appendonly.aof.#.incr.aof",
            "S-R3F-yZqXvLkP/msgs/7.blk", "S-#/msgs/#.blk",
            "tmpk3x_9a/segment17.raftMetaData", "#/segment#.raftMetaData",
            "123e4567-e89b-12d3-a456-abcdefabcdef.json", "#.json",
            "2026-01-02 10:11:12,345 \u001b[31mERROR\u001b[0m\t\"lost\"\n", "# ERROR lost")
        .forEach((text, name) -> assertEquals(name, StableText.of(text)));
    assertTrue(StableText.of("long ".repeat(100_000)).length() <= 160);
  }

  @Test
  void a_pattern_matches_whole_words_from_the_start() {
    for (String pattern :
        List.of(
            "sync", "sync log", "sync l*", "sync * after write", "write | sync log", SYNC.name())) {
      assertTrue(new PointPattern(pattern).matches(SYNC.name()), pattern);
    }
    for (String pattern :
        List.of("sync lo", "sync log after sync", "write", "sync *x", "sync .+")) {
      assertFalse(new PointPattern(pattern).matches(SYNC.name()), pattern);
    }
    assertThrows(IllegalArgumentException.class, () -> new PointPattern("fsync log"));
  }

  @Test
  void a_trap_that_waits_for_unsynced_data_lets_earlier_occurrences_pass() {
    Trap trap =
        points.arm(new Trap.Spec(List.of("n1"), "sync log", 1, 8, Trap.Fit.ANY, Optional.empty()));

    assertEquals(Optional.empty(), points.reach("n1", SYNC));
    assertEquals(Optional.of(trap), points.reach("n1", new Point(SYNC.name(), true, false, 8)));
  }

  @Test
  void a_trap_springs_once_at_the_chosen_occurrence_on_one_of_its_nodes() {
    Trap trap = arm("sync log", 2, Trap.Fit.ANY);

    assertEquals(Optional.empty(), points.reach("n3", SYNC));
    assertEquals(Optional.empty(), points.reach("n1", WRITE));
    assertEquals(Optional.empty(), points.reach("n1", SYNC));
    assertEquals(Optional.of(trap), points.reach("n2", SYNC));
    assertEquals(Optional.empty(), points.reach("n1", SYNC));
    assertEquals(Optional.of(new Trap.Strike("n2", SYNC.name())), trap.state().strike());
  }

  @Test
  void a_full_disk_waits_for_a_call_that_needs_space() {
    Trap trap = arm("write log", 1, Trap.Fit.GROWTH);

    assertEquals(Optional.empty(), points.reach("n1", Point.named(WRITE.name())));
    assertEquals(Optional.of(trap), points.reach("n1", WRITE));
  }

  @Test
  void a_forgotten_trap_lets_its_node_go_and_says_so_afterwards() {
    Trap trap = arm("sync", 1, Trap.Fit.ANY);
    assertEquals(Optional.of(trap), points.reach("n1", SYNC));

    points.expire(System.nanoTime() - 1);
    assertFalse(trap.released().isDone());
    points.expire(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Trap.LEASE_MILLIS + 1));

    assertEquals(Trap.Release.PASS, trap.released().join());
    assertTrue(trap.release(Trap.Release.FAIL_SYNC).isOver());
    assertFalse(points.wants(Point.Kind.FILE));
  }

  @Test
  void a_flood_of_log_lines_is_cut_off_and_leaves_room_for_calls() {
    points.count();
    for (int i = 0; i <= Points.MAX_OF_KIND; i++) {
      var _ = points.reach("n1", Point.named("log " + i));
    }
    var _ = points.reach("n1", SYNC);

    assertFalse(points.report().isComplete());
    assertEquals(Points.MAX_OF_KIND + 1, points.report().counts().size());
    assertEquals(SYNC, points.report().counts().getLast().point());
  }

  @Test
  void a_call_is_counted_apart_at_work_in_a_start_and_after_the_first_message() {
    points.expectMessages();
    points.count();

    var _ = points.reach("n1", WRITE);
    points.started("n1");
    var _ = points.reach("n1", WRITE);
    var _ = points.reach("n1", Point.named("reply on 80 to client"));
    var _ = points.reach("n1", WRITE);

    assertEquals(
        List.of(false, true, false),
        points.report().counts().stream()
            .filter(it -> it.point().equals(WRITE))
            .map(Points.Count::isStarting)
            .toList());
  }
}
