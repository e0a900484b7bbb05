package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.support.ClusterException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entry of a schedule that stands for a series of faults which follow the leader. The nemesis
 * plays it.
 */
public final class StormFault {

  public static final Setting<Situation> SITUATION =
      Setting.choice("situation", List.of(Situation.values()));

  /** Seeds its choices. */
  public static final Setting<Long> VARIANT = Setting.number("variant").orElse(1L);

  /** The faults from which the random storm draws its steps, the mildest first. */
  public static final List<FaultKind> STEP_KINDS =
      List.of(
          LinkFaults.DELAY,
          LinkFaults.RESET,
          PartitionFaults.ONE_WAY,
          PartitionFaults.PARTITION,
          ProcessFaults.PAUSE,
          ProcessFaults.KILL,
          DiskFaults.TORN_TAIL,
          DiskFaults.POWER_LOSS);

  /**
   * What the random storm may draw. Power losses need supervisors, so they are not in the default.
   */
  public static final Setting<List<FaultKind>> STEPS =
      Setting.list(
              "steps",
              "some of delay, link-reset, one-way, partition, pause, kill, torn-tail and"
                  + " power-loss",
              StormFault::step)
          .orElse(STEP_KINDS.stream().filter(it -> !losesPower(it)).toList());

  /** The situations that the tries of the random storm aim at, in turn. */
  public static final Setting<List<Sight>> AIMS =
      Setting.list(
              "aims",
              "some of "
                  + Stream.of(Sight.values())
                      .map(Sight::toString)
                      .collect(Collectors.joining(", ")),
              StormFault::aim)
          .orElse(List.of(Sight.values()));

  public static final FaultKind KIND =
      FaultKind.named("storm", "Cause many elections, with faults that follow the leader")
          .settings(SITUATION, VARIANT, STEPS, AIMS)
          .needs(Need.NETWORK)
          .planner(random ->
              random
                  .lasting("all")
                  .with(
                      SITUATION,
                      random.oneOf(
                          Stream.of(Situation.values())
                              .filter(it -> it != Situation.RANDOM)
                              .filter(it -> !it.outages().getFirst().stopsNodes())
                              .toList()))
                  .with(VARIANT, random.generator().nextLong(1_000)))
          .injector((_, _) -> {
            throw ClusterException.usage("a storm needs a schedule and a built-in workload.");
          })
          .build();

  private StormFault() {}

  /** Returns one of the {@link #STEP_KINDS}, or throws an {@link IllegalArgumentException}. */
  public static FaultKind step(String name) {
    return STEP_KINDS.stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow(IllegalArgumentException::new);
  }

  private static Sight aim(String name) {
    return Stream.of(Sight.values())
        .filter(it -> it.toString().equals(name))
        .findFirst()
        .orElseThrow(IllegalArgumentException::new);
  }

  public static boolean losesPower(FaultKind step) {
    return step.has(Impact.DROPS_UNSYNCED);
  }

  /** Returns the outage by which {@code --skip} leaves out a step. */
  public static Outage outage(FaultKind step) {
    if (losesPower(step)) {
      return Outage.POWER_LOSS;
    }
    return step.equals(LinkFaults.RESET)
        ? Outage.RESET
        : Outage.including(step.name()).orElse(Outage.CUT_OFF);
  }

  /** Returns the situation of a fault that is a storm. */
  public static Optional<Situation> of(PlannedFault fault) {
    return Optional.of(fault)
        .filter(it -> it.kind().equals(KIND))
        .map(it -> it.settings().get(SITUATION));
  }

  static boolean isToldToStopNodes(PlannedFault fault) {
    return fault.settings().has(STEPS)
        && fault.settings().get(STEPS).stream().anyMatch(it -> it.has(Impact.RESTARTS));
  }

  static boolean needs(PlannedFault fault, Need need) {
    return of(fault).stream()
        .flatMap(it ->
            Stream.concat(
                it.kinds(),
                fault.settings().get(STEPS).stream()
                    .filter(step -> it == Situation.RANDOM && losesPower(step))
                    .map(FaultKind::name)))
        .anyMatch(it -> FaultCatalog.find(it).orElseThrow().needs().contains(need));
  }

  /**
   * Returns those steps of a random storm that a system supports and must survive, or else
   * partitions.
   */
  public static List<FaultKind> steps(PlannedFault storm, Traits system) {
    List<FaultKind> steps =
        storm.settings().get(STEPS).stream().filter(supportedSteps(system)::contains).toList();
    return steps.isEmpty() ? List.of(PartitionFaults.PARTITION) : steps;
  }

  /** Returns the {@link #STEP_KINDS} that a system supports and must survive. */
  public static List<FaultKind> supportedSteps(Traits system) {
    List<String> supported = new SupportedFaults(system).names();
    return STEP_KINDS.stream()
        .filter(it -> supported.contains(it.toString()))
        .filter(it -> system.keepsData() || !it.has(Impact.RESTARTS))
        .toList();
  }

  /** Returns a sentence if a system cannot get into a situation. */
  public static Optional<String> misfit(Situation situation, Traits system) {
    return lack(situation, system)
        .map(it -> "storm " + situation + " does not work on this cluster: " + it + ".");
  }

  private static Optional<String> lack(Situation situation, Traits system) {
    if (system.nodes() < 3) {
      return Optional.of("it needs at least three nodes");
    }
    // A node that forgets its log and its vote breaks any Raft.
    if (!system.keepsData() && situation.outages().getFirst().stopsNodes()) {
      return Optional.of("it needs keeps_data: true in the cluster file");
    }
    List<String> supported = new SupportedFaults(system).names();
    return Stream.concat(Stream.of("isolate"), situation.kinds())
        .filter(it -> !supported.contains(it))
        .findFirst()
        .map(it ->
            it.equals("membership")
                ? "it needs members in the cluster file"
                : "it needs the fault " + it);
  }
}
