package io.mq.ctl.chaos.drive.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.adapters.Systems;
import io.mq.ctl.chaos.drive.schedule.ScheduleGenerator;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.drive.trial.SchedulePlan;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.shared.config.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ChoicesTest {

  private static Set<String> defaultFaults(String file) throws ConfigException {
    Subject system =
        new Subject.FromFile(
            ClusterSource.of(Path.of("cluster.yaml")),
            new ClusterFileReader(_ -> {}).parse(file, false));
    Choices choices = new Choices(system, () -> null);
    SchedulePlan plan = choices.trial(Path.of("runs"), "chaos").schedule();
    return plan.draw(SupportedFaults.ALL.traits()).faults().stream()
        .map(PlannedFault::name)
        .collect(Collectors.toSet());
  }

  @Test
  void no_fault_of_a_single_node_picks_its_empty_minority() {
    Traits one = Systems.traits(1, Optional.empty(), QueueWorkload.QUEUE);

    List<PlannedFault> faults =
        ScheduleGenerator.generate(1, List.of("kill", "pause"), one, 1_000, 1_000, 100_000)
            .faults();

    assertEquals(
        List.of(), faults.stream().filter(each -> each.nodes().equals("minority")).toList());
  }

  @Test
  void a_single_node_is_cut_off_from_the_tests_instead_of_partitioned() throws ConfigException {
    String program = "\ncommand: serve\nready: 8000\nsandbox: true\n";

    assertEquals(Set.of("kill", "pause", "client-cut"), defaultFaults("nodes: 1" + program));
    assertEquals(Set.of("kill", "pause"), defaultFaults("nodes: 1"));
    assertEquals(
        Set.of("kill", "pause", "partition", "one-way"), defaultFaults("nodes: 2" + program));
  }
}
