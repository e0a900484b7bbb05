package io.mq.ctl.crash.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.judge.CrashResult.Count;
import io.mq.ctl.crash.judge.model.Agenda.Item;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BacklogTest {

  private static final List<Item<String>> ITEMS =
      List.of(
          new Item<>("a1", "a", 1, true),
          new Item<>("b1", "b", 2, true),
          new Item<>("a2", "a", 3, false));

  @Test
  void what_passed_earlier_counts_and_is_not_handed_out_again() {
    Backlog<String> backlog = new Backlog<>(ITEMS, Set.of(1L, 99L));

    assertEquals(new Count(1, 3), backlog.items());
    assertEquals(new Count(1, 2), backlog.shapes());
    assertEquals("b1", backlog.take().work());
  }

  @Test
  void a_call_that_does_not_occur_again_leaves_its_shape_to_another_or_uncovered() {
    Backlog<String> backlog = new Backlog<>(ITEMS, Set.of());

    backlog.miss(backlog.take());

    assertTrue(backlog.hasNewShape());
    backlog.finish(backlog.take());
    backlog.miss(backlog.take());
    assertEquals(new Count(1, 2), backlog.shapes());
    assertEquals(new Count(1, 3), backlog.items());
  }
}
