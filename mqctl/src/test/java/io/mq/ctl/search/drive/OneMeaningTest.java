package io.mq.ctl.search.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.drive.schedule.ScheduleGenerator;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.FormerMeaning;
import io.mq.ctl.chaos.faults.LinkScope;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Settings;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.cli.fault.TypedFault;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Service;
import io.mq.shared.config.ConfigException;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The law of the catalog: a name makes the same fault by each entrance, which is a search, a
 * schedule, {@code --faults}, or {@code fault add} by hand and in a script. An entrance that would
 * have read the name differently in an earlier release refuses it instead.
 */
class OneMeaningTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final Traits SYSTEM = SupportedFaults.ALL.traits();

  static List<FaultKind> kinds() {
    return FaultCatalog.all();
  }

  private static PlannedFault scheduled(String version, String fields) throws ConfigException {
    String text = "{" + version + "duration: 1s, faults: [{" + fields + "}]}";
    return ScheduleFile.parse(text, _ -> {}).faults().getFirst();
  }

  /** Returns its kind and the value of each setting, whether that was given or not. */
  private static List<Object> meaning(FaultKind kind, Settings settings) {
    List<Object> meaning = new ArrayList<>(List.of(kind));
    kind.settings().forEach(it -> meaning.add(it.name() + "=" + settings.get(it)));
    return meaning;
  }

  private static List<Object> meaning(PlannedFault fault) {
    return meaning(fault.kind(), fault.settings());
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void each_name_that_faults_draws_is_the_same_fault_in_the_saved_schedule(FaultKind kind)
      throws ConfigException {
    for (String name :
        Stream.concat(Stream.of(kind.name()), FaultNames.others(kind).stream()).toList()) {
      Schedule drawn = ScheduleGenerator.generate(1, List.of(name), SYSTEM, 1_000, 1_000, 5_000);

      assertEquals(
          Set.of(kind),
          drawn.faults().stream().map(PlannedFault::kind).collect(Collectors.toSet()));
      assertEquals(drawn, ScheduleFile.parse(ScheduleFile.write(drawn), _ -> {}), name);
    }
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void a_schedule_without_a_version_means_the_same_or_is_refused_with_the_replacement(
      FaultKind kind) {
    String saved =
        ScheduleFile.write(
            ScheduleGenerator.generate(1, List.of(kind.name()), SYSTEM, 1_000, 1_000, 2_000));
    Optional<FormerMeaning> former = FormerMeaning.of(kind.name(), () -> SYSTEM);
    try {
      Schedule read = ScheduleFile.parse(saved.replace("version: 2\n", ""), _ -> {});
      assertEquals(Optional.empty(), former);
      assertEquals(kind, read.faults().getFirst().kind());
    } catch (ConfigException e) {
      assertTrue(
          e.getMessage().contains("write " + former.orElseThrow().replacement()), e::getMessage);
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_cell_of_a_search_is_one_fault_that_a_schedule_and_a_command_repeat(Outage outage)
      throws ConfigException {
    Service node = new Service("n1", "n1", "n1", "n1", true, Set.of(outage), false);
    Grid grid = Grid.of(new Nodes(List.of(node), false, true), SYSTEM, Layout.Load.TESTS, false);
    List<PlannedFault> ofSearch =
        grid.plan(List.of(Move.ofCell(0, outage, "n1", 0)), 0, 0).faults();
    // The manual names the only setting that a search gives.
    boolean tells = outage.kind().setting("tells").isPresent();
    PlannedFault ofSchedule =
        scheduled("version: 2, ", "kind: " + outage.word() + (tells ? ", tells: clients" : ""));

    assertEquals(
        List.of(meaning(ofSchedule)), ofSearch.stream().map(OneMeaningTest::meaning).toList());
    assertEquals(outage.word(), ofSchedule.kind().name());
    if (FaultNames.isAdded(outage.kind())) {
      TypedFault typed = typed(outage.word() + " n1" + (tells ? " --tells clients" : ""));
      assertEquals(meaning(ofSchedule), meaning(typed.kind(), typed.settings()));
    } else {
      assertEquals(Optional.of(outage.word()), FaultNames.ownCommand(outage.word()));
    }
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void fault_add_reads_the_example_of_a_kind_as_a_schedule_reads_those_settings(FaultKind kind)
      throws ConfigException {
    if (!FaultNames.isAdded(kind)) {
      assertFalse(
          StormFault.STEP_KINDS.contains(kind) && FaultNames.ownCommand(kind.name()).isEmpty());
      return;
    }
    TypedFault typed = typed(kind.name() + " " + kind.example());
    StringBuilder fields = new StringBuilder("kind: " + kind.name());
    typed
        .settings()
        .written()
        .forEach((field, value) -> {
          if (!value.isEmpty()) {
            fields.append(", ").append(field).append(": ").append(value);
          }
        });

    assertEquals(
        meaning(scheduled("version: 2, ", fields.toString())),
        meaning(typed.kind(), typed.settings()));
  }

  @Test
  void the_outages_of_the_network_include_the_clients_wherever_mqctl_carries_their_traffic() {
    for (FaultKind kind : kinds().stream().filter(it -> it.wiring().isPresent()).toList()) {
      for (boolean carriesClients : List.of(true, false)) {
        LinkScope scope = new LinkScope(List.of(N1), List.of(N1, N2), carriesClients, 1_000);
        List<FaultSpec> specs =
            kind.wiring().orElseThrow().plan(Settings.NONE, scope).specs().get(N1);

        assertTrue(touches(specs, N2), kind.name());
        assertEquals(
            carriesClients && kind.has(Impact.ALL_LINKS),
            touches(specs, NodeId.CLIENT),
            kind.name());
      }
    }
  }

  @Test
  void a_reset_lets_requests_in_so_that_a_waiting_consumer_meets_it() {
    LinkScope scope = new LinkScope(List.of(N1), List.of(N1, N2), true, 1_000);
    FaultPlan plan = Outage.RESET.kind().wiring().orElseThrow().plan(Settings.NONE, scope);

    assertEquals(
        List.of("reset 100% out", "reset 100% out client"),
        plan.specs().get(N1).stream().map(FaultSpec::describe).toList());
  }

  private static boolean touches(List<FaultSpec> specs, NodeId peer) {
    return specs.stream()
        .anyMatch(it -> it.touches(Direction.IN, peer) || it.touches(Direction.OUT, peer));
  }

  private static TypedFault typed(String arguments) throws ConfigException {
    return TypedFault.parse(List.of(arguments.split(" ", -1)));
  }
}
