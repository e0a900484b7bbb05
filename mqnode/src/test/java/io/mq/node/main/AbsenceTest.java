package io.mq.node.main;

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

    absence.begin();
    absence.begin();
    timers.getFirst().run();
    assertFalse(listens.get());

    timers.getLast().run();
    assertTrue(listens.get());
  }
}
