package io.mq.ctl.crash.judge.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.judge.model.Agenda.Item;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AgendaTest {

  /** Installs files as a package manager does, each under a temporary name of its own. */
  private static CallLog install(int files, long seed) {
    Random random = new Random(seed);
    Program program = new Program().given("index", "old").mkdir("lib");
    for (int i = 0; i < files; i++) {
      String temporary = "lib/tmp" + word(random);
      program.create(temporary).append(temporary, word(random)).fsync(temporary);
      program.rename(temporary, "lib/" + word(new Random(i)) + ".js");
    }
    return program.append("index", word(random)).print("done").log();
  }

  private static String word(Random random) {
    return random.ints(12, 'g', 'z').mapToObj(Character::toString).collect(Collectors.joining());
  }

  private static List<Item<CrashState>> states(CallLog log) {
    return Agenda.ofStates(CrashStates.of(log, CrashStatesIT.LINUX, false));
  }

  private static <T, R> Set<R> all(List<Item<T>> items, Function<Item<T>, R> part) {
    return items.stream().map(part).collect(Collectors.toSet());
  }

  @Test
  void one_state_of_each_shape_comes_before_any_second_one() {
    List<Item<CrashState>> items = states(install(20, 1));
    Set<String> shapes = all(items, Item::shape);

    assertEquals(shapes, all(items.subList(0, shapes.size()), Item::shape));
    assertEquals(shapes.size(), items.stream().filter(Item::isFirst).count());
  }

  @Test
  void more_files_of_one_kind_add_states_but_no_shapes() {
    List<Item<CrashState>> few = states(install(20, 1));
    List<Item<CrashState>> many = states(install(100, 1));

    assertEquals(all(few, Item::shape), all(many, Item::shape));
    assertTrue(many.size() > 10 * all(many, Item::shape).size(), many.size() + " states");
    assertTrue(all(many, Item::shape).stream().anyMatch(shape -> shape.endsWith(" index")));
    assertEquals(
        all(Agenda.ofFailures(install(20, 1)), Item::shape),
        all(Agenda.ofFailures(install(100, 1)), Item::shape));
  }

  @Test
  void a_state_keeps_its_key_in_a_recording_with_other_bytes_and_temporary_names() {
    List<Item<CrashState>> first = states(install(20, 1));
    Function<Item<CrashState>, String> place = item -> item.key() + " " + item.work();

    assertEquals(first.size(), all(first, Item::key).size());
    assertEquals(all(first, place), all(states(install(20, 2)), place));
    assertNotEquals(Agenda.fingerprint(install(20, 1)), Agenda.fingerprint(install(20, 2)));
  }
}
