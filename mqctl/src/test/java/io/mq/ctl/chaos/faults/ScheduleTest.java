package io.mq.ctl.chaos.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.adapters.Systems;
import io.mq.ctl.chaos.drive.run.FakeSystem;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.drive.schedule.ScheduleGenerator;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Selectable;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.faults.PlannedFault.Trigger;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.trigger.Facts;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ScheduleTest {

  private static final Traits FIVE = Systems.traits(5, Optional.empty(), QueueWorkload.QUEUE);
  private static final List<String> KINDS = new SupportedFaults(FIVE).names();

  @Test
  void same_seed_generates_the_same_schedule() {
    Schedule first = ScheduleGenerator.generate(7, KINDS, FIVE, 1_000, 1_000, 60_000);

    assertEquals(first, ScheduleGenerator.generate(7, KINDS, FIVE, 1_000, 1_000, 60_000));
    assertNotEquals(
        first.faults(), ScheduleGenerator.generate(8, KINDS, FIVE, 1_000, 1_000, 60_000).faults());
  }

  @Test
  void schedule_contains_all_kinds_and_ends_in_time() {
    Schedule schedule = ScheduleGenerator.generate(1, KINDS, FIVE, 2_000, 2_000, 100_000);

    assertEquals(
        KINDS.stream().sorted().toList(),
        schedule.faults().stream().map(PlannedFault::name).distinct().sorted().toList());
    assertTrue(
        schedule.faults().stream().allMatch(f -> f.atMillis() >= 2_000 && f.atMillis() < 100_000));
  }

  @Test
  void two_nodes_get_no_fault_of_their_empty_minority() {
    Traits two = Systems.traits(2, Optional.empty(), QueueWorkload.QUEUE);
    List<String> kinds = List.of("partition", "kill", "pause", "slow-force");

    for (PlannedFault fault :
        ScheduleGenerator.generate(1, kinds, two, 500, 500, 200_000).faults()) {
      assertTrue(
          fault.nodes().matches("leader( \\| rest)?|random|majority|all|n[12]"), fault.nodes());
    }
  }

  @Test
  void a_schedule_ends_early_only_if_that_drops_a_fault() {
    Schedule whole = ScheduleGenerator.generate(1, List.of("kill"), FIVE, 5_000, 5_000, 20_000);

    assertEquals(
        new Schedule(whole.seed(), 9_000, whole.faults().subList(0, 1)), whole.until(9_000));
    assertEquals(whole, whole.until(16_000));
  }

  @Test
  void only_network_faults_are_restricted_to_messages() {
    Schedule schedule = ScheduleGenerator.generate(1, KINDS, FIVE, 500, 500, 200_000);

    Map<String, List<Boolean>> restricted =
        schedule.faults().stream()
            .collect(
                Collectors.groupingBy(
                    PlannedFault::name,
                    Collectors.mapping(
                        fault -> fault.settings().has(Effects.MESSAGES), Collectors.toList())));
    List<String> network =
        List.of("one-way", "delay", "drop", "duplicate", "reorder", "bandwidth", "link-reset");
    restricted.forEach(
        (kind, each) -> assertEquals(network.contains(kind), each.contains(true), kind));
    network.forEach(kind -> assertTrue(restricted.get(kind).contains(false), kind));
  }

  @Test
  void random_errors_of_the_disk_sometimes_fail_a_single_call() {
    Traits program = new Traits(3, FakeSystem.OFFERS.with(Need.DISKS), false);
    for (String kind : List.of("disk-fail", "disk-full")) {
      Schedule schedule =
          ScheduleGenerator.generate(1, List.of(kind), program, 1_000, 1_000, 60_000);

      assertEquals(
          List.of("1", "all"),
          schedule.faults().stream()
              .map(fault -> fault.settings().written().getOrDefault("calls", "all"))
              .distinct()
              .sorted()
              .toList());
    }
  }

  @Test
  void faults_overlap_if_they_may_last_longer_than_the_interval() {
    Schedule schedule = ScheduleGenerator.generate(1, List.of("kill"), FIVE, 5_000, 20_000, 60_000);

    assertTrue(schedule.faults().stream().anyMatch(fault -> fault.forMillis() > 10_000));
    assertTrue(schedule.faults().stream().allMatch(fault -> fault.forMillis() < 20_000));
  }

  @Test
  void reads_what_it_writes() throws ConfigException {
    Schedule drawn = ScheduleGenerator.generate(3, KINDS, FIVE, 1_500, 1_500, 30_000);

    assertEquals(drawn, parse(ScheduleFile.write(drawn)));
  }

  @Test
  void faults_can_wait_for_a_condition() throws ConfigException {
    Schedule schedule =
        parse(
            """
            duration: 20s
            faults:
              - when: leader(n3) and lag(n2) > 50
                kind: one-way
                nodes: n3
                direction: out
                messages: [append, vote-reply]
                for: 2s
            """);

    PlannedFault fault = schedule.faults().getFirst();
    assertEquals("out", fault.settings().written().get("direction"));
    assertEquals(
        List.of(MessageType.APPEND, MessageType.VOTE_REPLY),
        fault.settings().get(Effects.MESSAGES));
    Trigger trigger = fault.trigger().orElseThrow();
    assertTrue(trigger.condition().holds(facts(3, 51, 0)));
    assertFalse(trigger.condition().holds(facts(3, 50, 0)));
    assertFalse(trigger.condition().holds(facts(2, 51, 0)));
    assertTrue(Trigger.parse("elections(3)").condition().holds(facts(1, 0, 3)));
  }

  /** n{@code leads} leads, and n2 is behind by {@code lag} entries. */
  private static Facts facts(int leads, long lag, long elections) {
    List<NodeStatus> nodes = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      long last = i == 2 ? 100 - lag : 100;
      String role = i == leads ? "LEADER" : "FOLLOWER";
      var state = new NodeStatus.State(role, 1, last, 1, last, last, null, Optional.empty());
      nodes.add(new NodeStatus(new NodeId(i), NodeHealth.Condition.UP, Optional.of(state)));
    }
    return Facts.of(new SystemStatus(nodes), elections);
  }

  @Test
  void rejects_faults_that_the_system_does_not_support() throws ConfigException {
    Traits program = new Traits(3, FakeSystem.OFFERS, false);
    for (String kind : List.of("duplicate", "reorder", "clock-jump")) {
      Schedule schedule = ScheduleGenerator.generate(1, List.of(kind), FIVE, 1_000, 1_000, 9_000);

      ClusterException refused =
          assertThrows(
              ClusterException.class,
              () -> new SupportedFaults(program).require(schedule.faults()),
              kind);
      assertTrue(refused.getMessage().startsWith(kind + " does not work"), refused.getMessage());
    }
    Schedule restricted =
        parse("duration: 9s\nfaults:\n  - kind: drop\n    rate: 0.5\n    messages: vote\n");
    ClusterException refused =
        assertThrows(
            ClusterException.class,
            () -> new SupportedFaults(program).require(restricted.faults()));
    assertTrue(refused.getMessage().contains("the system does not support the setting messages"));
    Schedule storm =
        parse("{duration: 9s, faults: [{kind: storm, situation: random, steps: kill}]}");
    refused =
        assertThrows(
            ClusterException.class, () -> new SupportedFaults(program).require(storm.faults()));
    assertTrue(refused.getMessage().contains("of a storm need keeps_data"), refused.getMessage());
    List<String> kinds = new SupportedFaults(program).names();
    new SupportedFaults(program)
        .require(ScheduleGenerator.generate(1, kinds, program, 1_000, 1_000, 60_000).faults());
  }

  @Test
  void faults_of_clients_and_ports_reach_the_nodes_as_they_were_written() throws ConfigException {
    Schedule schedule =
        parse(
            """
            duration: 9s
            faults:
              - {kind: lost-reply, nodes: n1}
              - {kind: client-cut, nodes: n1, port: 80}
              - {kind: drop, nodes: n1, peers: [n2, client], direction: in}
              - {kind: isolate, nodes: n1, port: 2380}
            """);
    List<FaultPlan> active = new ArrayList<>();
    Target target =
        new Target(
            new FakeSystem(false),
            Optional.empty(),
            false,
            new Random(1),
            plans -> active.add(plans.getLast()));

    schedule.faults().forEach(fault -> fault.inject(target));

    assertEquals(
        List.of(
            "reset 100% out client",
            "block both client port 80",
            "drop 100% in n2 client",
            "block both n2 n3 n4 n5 port 2380"),
        active.stream()
            .map(plan -> plan.specs().get(new NodeId(1)).getFirst().describe())
            .toList());
    for (PlannedFault fault : schedule.faults()) {
      ClusterException refused =
          assertThrows(
              ClusterException.class, () -> new SupportedFaults(FIVE).require(List.of(fault)));
      assertTrue(refused.getMessage().contains("needs sandbox: true"), refused.getMessage());
    }
  }

  @Test
  void the_documented_fault_drops_one_type_of_messages_from_one_node_to_another() throws Exception {
    String page = Files.readString(Path.of("../docs/testing/courses.md"));
    int start = page.indexOf("```yaml") + "```yaml".length();
    Schedule schedule = parse(page.substring(start, page.indexOf("```", start)));
    new SupportedFaults(new Traits(3, FakeSystem.OFFERS, false, Selectable.ANY, 0))
        .require(schedule.faults());
    List<FaultPlan> active = new ArrayList<>();
    Target target =
        new Target(
            new FakeSystem(false),
            Optional.empty(),
            false,
            new Random(1),
            plans -> active.addAll(plans));

    PlannedFault fault = schedule.faults().getFirst();
    fault.inject(target);

    List<FaultSpec> specs = active.getFirst().specs().get(new NodeId(1));
    assertTrue(
        specs.getFirst().describe().startsWith("drop 100% out n2 append_entries"),
        specs.toString());
  }

  @Test
  void nodes_that_forget_are_never_stopped_by_more_than_a_minority() {
    Traits program = new Traits(5, FakeSystem.OFFERS, false);

    Schedule schedule =
        ScheduleGenerator.generate(1, List.of("kill", "restart"), program, 1_000, 1_000, 200_000);

    assertEquals(
        List.of("leader", "minority", "n1", "n2", "n3", "n4", "n5"),
        schedule.faults().stream().map(PlannedFault::nodes).distinct().sorted().toList());
  }

  @Test
  void invalid_settings_are_refused_before_a_run_begins() throws Exception {
    for (String fault :
        List.of(
            "one-way, direction: up",
            "load, clients: 0",
            "delay, delayMillis: soon",
            "disk-slow, rate: 1")) {
      String refusal = error("duration: 9s\nfaults: [{kind: " + fault + "}]");

      assertTrue(refusal.matches("line 2, .*(direction|clients|delayMillis).*"), refusal);
    }
  }

  @Test
  void both_names_of_a_fault_give_the_same_schedule_under_the_name_that_was_asked_for() {
    Traits disks = new Traits(3, Offers.of(Need.DISKS), true);

    Schedule old = ScheduleGenerator.generate(1, List.of("disk-slow"), disks, 1_000, 1_000, 9_000);
    Schedule same =
        ScheduleGenerator.generate(1, List.of("slow-force"), disks, 1_000, 1_000, 9_000);

    new SupportedFaults(disks).require(old.faults());
    assertEquals("disk-slow", old.faults().getFirst().name());
    assertEquals(
        ScheduleFile.write(same), ScheduleFile.write(old).replace("disk-slow", "slow-force"));
  }

  @Test
  void a_refusal_says_what_the_cluster_lacks_for_that_fault() {
    Traits attached =
        new Traits(
            3,
            FIVE.offers().without("no processes", Need.PROCESSES).without("no disks", Need.DISKS),
            true);

    assertTrue(new SupportedFaults(attached).names().contains("partition"));
    assertEquals(
        "kill does not work on this cluster (no processes); did you mean isolate?",
        refusal(attached, "kill"));
    assertTrue(refusal(attached, "disk-slow").contains("(no disks)"));
    assertTrue(refusal(attached, "power-loss").contains("(no processes; no disks)"));
    assertTrue(refusal(FIVE, "truncate").contains("command, keeps_data: true and damage)"));
  }

  private static String refusal(Traits system, String kind) {
    return assertThrows(ClusterException.class, () -> new SupportedFaults(system).named(kind))
        .getMessage();
  }

  @Test
  void errors_include_the_line() {
    assertTrue(error("faults: []\n").contains("the field duration is required"));
    assertTrue(error("duration: 5\n").startsWith("line 1, field duration: "));
    assertTrue(
        error("duration: 5s\nfaults:\n  - kind: kill\n    when: noon\n")
            .startsWith("line 4, field faults[0].when: invalid condition"));
    ClusterException unknown =
        assertThrows(
            ClusterException.class,
            () ->
                ScheduleGenerator.generate(1, List.of("kill", "flood"), FIVE, 1_000, 1_000, 9_000));
    assertTrue(unknown.getMessage().contains("no fault \"flood\""), unknown.getMessage());
  }

  private static String error(String text) {
    return assertThrows(ConfigException.class, () -> parse(text)).getMessage();
  }

  private static Schedule parse(String text) throws ConfigException {
    return ScheduleFile.parse(text, _ -> {});
  }
}
