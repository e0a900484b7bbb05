package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class AbsenceTest {

  @Test
  void a_second_pause_is_not_cut_short_by_the_end_of_the_first() {
    AtomicBoolean listens = new AtomicBoolean(true);
    List<Runnable> timers = new ArrayList<>();
    Absence absence = new Absence(() -> listens.set(false), () -> listens.set(true), timers::add);
    absence.started();

    absence.begin();
    absence.begin();
    timers.getFirst().run();
    assertFalse(listens.get());

    timers.getLast().run();
    assertTrue(listens.get());
  }

  @Test
  void a_node_that_is_paused_while_it_starts_joins_once_and_only_afterwards() {
    List<String> steps = new ArrayList<>();
    List<Runnable> timers = new ArrayList<>();
    Absence absence = new Absence(() -> steps.add("leave"), () -> steps.add("join"), timers::add);

    absence.begin();
    absence.started();
    assertEquals(List.of(), steps);

    timers.getFirst().run();
    assertEquals(List.of("join"), steps);
  }

  @Test
  void a_node_whose_absence_ends_before_it_has_started_joins_at_its_start() {
    List<String> steps = new ArrayList<>();
    Absence absence = new Absence(() -> steps.add("leave"), () -> steps.add("join"), Runnable::run);

    absence.begin();
    assertEquals(List.of(), steps);

    absence.started();
    assertEquals(List.of("join"), steps);
  }
}
