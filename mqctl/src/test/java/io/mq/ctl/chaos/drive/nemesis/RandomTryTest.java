package io.mq.ctl.chaos.drive.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.nemesis.RandomTry.Moment;
import io.mq.ctl.chaos.drive.nemesis.RandomTry.Step;
import io.mq.ctl.chaos.drive.run.FakeSystem;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.LinkFaults;
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.checker.workload.Habit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RandomTryTest {
  private static final List<FaultKind> ALL = StormFault.STEP_KINDS;
  private static final List<Sight> AIMS = List.of(Sight.values());

  private static List<RandomTry> tries(List<FaultKind> allowed, long variant) {
    return IntStream.rangeClosed(1, 200)
        .mapToObj(round -> RandomTry.draw(allowed, AIMS, variant, round))
        .toList();
  }

  @Test
  void a_variant_always_draws_the_same_steps() {
    assertEquals(tries(ALL, 1), tries(ALL, 1));
    assertNotEquals(tries(ALL, 1), tries(ALL, 2));
  }

  @Test
  void the_first_steps_alone_have_each_fault_at_each_moment() {
    Set<List<Object>> pairs = new HashSet<>();
    tries(ALL, 1).stream()
        .map(it -> it.steps().getFirst())
        .forEach(it -> pairs.add(List.of(it.fault(), it.moment())));

    assertEquals(ALL.size() * RandomTry.OPENINGS.size(), pairs.size());
  }

  private static Set<Object> parts(RandomTry drawn) {
    Set<Object> parts = new HashSet<>(drawn.habits());
    for (Step step : drawn.steps()) {
      parts.addAll(List.of(step.moment(), step.links(), step.order(), step.fault()));
    }
    return parts;
  }

  /** One part may need another to provoke a bug, and a third may hide what they do. */
  @Test
  void each_part_comes_with_each_other_one_and_also_without_it() {
    List<Set<Object>> drawn =
        LongStream.rangeClosed(1, 3)
            .boxed()
            .flatMap(it -> tries(ALL, it).stream())
            .map(RandomTryTest::parts)
            .toList();
    List<Object> parts = new ArrayList<>(ALL);
    Stream.of(Habit.values(), Moment.values(), RandomTry.Links.values(), RandomTry.Order.values())
        .forEach(it -> parts.addAll(List.of(it)));
    parts.removeAll(List.of(RandomTry.Links.SOUND, RandomTry.Order.NONE));

    for (Object one : parts) {
      for (Object other : parts) {
        List<Set<Object>> with = drawn.stream().filter(it -> it.contains(one)).toList();
        assertTrue(with.stream().anyMatch(it -> it.contains(other)), one + " with " + other);
        assertEquals(
            !one.equals(other),
            with.stream().anyMatch(it -> !it.contains(other)),
            one + " without " + other);
      }
    }
  }

  @Test
  void a_try_has_only_allowed_faults_whatever_it_aims_at() {
    for (int subset = 1; subset < 1 << ALL.size(); subset++) {
      int bits = subset;
      List<FaultKind> allowed =
          ALL.stream().filter(it -> (bits >> ALL.indexOf(it) & 1) == 1).toList();
      for (int round = 1; round <= AIMS.size(); round++) {
        for (Step step : RandomTry.draw(allowed, AIMS, subset, round).steps()) {
          assertTrue(allowed.contains(step.fault()), step + " with " + allowed);
          assertTrue(
              step.links() != RandomTry.Links.SLOW || allowed.contains(LinkFaults.DELAY),
              step::toString);
          assertTrue(
              step.links() != RandomTry.Links.LOSSY || allowed.contains(LinkFaults.RESET),
              step::toString);
        }
      }
    }
  }

  @Test
  void nodes_that_keep_no_data_are_never_stopped_even_if_the_schedule_allows_it() throws Exception {
    PlannedFault storm =
        ScheduleFile.parse(
                "{duration: 1s, faults: [{kind: storm, situation: random, steps: [kill, pause]}]}",
                _ -> {})
            .faults()
            .getFirst();

    for (RandomTry each : tries(StormFault.steps(storm, new FakeSystem(false).traits()), 1)) {
      assertFalse(each.hasSlowLinks());
      each.steps().forEach(it -> assertEquals(ProcessFaults.PAUSE, it.fault()));
    }
  }

  @Test
  void even_the_shortest_storm_cuts_off_a_leader_that_has_only_been_serving_reads() {
    Step first = RandomTry.draw(ALL, AIMS, 1, 1).steps().getFirst();

    assertEquals(
        List.of(Moment.READS, PartitionFaults.PARTITION, RandomTry.Victims.ITS_MINORITY),
        List.of(first.moment(), first.fault(), first.victims()));
  }
}
