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
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.ctl.chaos.faults.StormFault;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RandomTryTest {
  private static final List<FaultKind> ALL = StormFault.STEP_KINDS;

  private static List<RandomTry> tries(List<FaultKind> allowed, long variant) {
    return IntStream.rangeClosed(1, 200)
        .mapToObj(round -> RandomTry.draw(allowed, variant, round))
        .toList();
  }

  @Test
  void a_variant_always_draws_the_same_steps() {
    assertEquals(tries(ALL, 1), tries(ALL, 1));
    assertNotEquals(tries(ALL, 1), tries(ALL, 2));
  }

  @Test
  void each_try_has_few_kinds_of_steps_but_together_they_have_each_fault_at_each_moment() {
    Set<List<Object>> pairs = new HashSet<>();
    for (RandomTry each : tries(ALL, 1)) {
      assertTrue(each.steps().stream().map(Step::fault).distinct().count() <= 2);
      assertTrue(each.steps().stream().map(Step::moment).distinct().count() <= 2);
      each.steps().forEach(it -> pairs.add(List.of(it.fault(), it.moment())));
    }
    assertEquals(ALL.size() * Moment.values().length, pairs.size());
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
    Step first = RandomTry.draw(ALL, 1, 1).steps().getFirst();

    assertEquals(
        List.of(Moment.READS, PartitionFaults.PARTITION, RandomTry.Victims.ITS_MINORITY),
        List.of(first.moment(), first.fault(), first.victims()));
  }
}
