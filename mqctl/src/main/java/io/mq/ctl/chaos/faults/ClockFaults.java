package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.faults.Setting.Unit;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.ClockDrift;
import io.mq.shared.fault.Effect.ClockJump;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Faults of the clocks of nodes: the timers of mqnode, and the wall clock of other programs. */
final class ClockFaults {

  private static final Setting<Double> SPEED =
      Setting.decimal("speed")
          .withOption("--speed", Unit.RATE, "200% is twice as fast, 50% is half");
  private static final Setting<Long> DISTANCE =
      Setting.number("jumpMillis")
          .withOption("--by", Unit.TIME, "Distance, such as 2s or -2s; at most 1m");

  private static final List<Double> SPEEDS = List.of(0.25, 0.5, 2.0, 4.0);
  private static final List<Long> DISTANCES = List.of(-2_000L, 500L, 2_000L, 10_000L);

  static final FaultKind DRIFT =
      FaultKind.named(Effect.Type.CLOCK_DRIFT, "Make the clock run too fast or too slow")
          .settings(SPEED)
          .needs(Need.CLOCKS)
          .effect(given -> new ClockDrift(given.get(SPEED)))
          .injector(ClockFaults::inject)
          .example("n2 --speed 2")
          .planner(random -> random.onNodes().with(SPEED, random.oneOf(SPEEDS)))
          .build();

  static final FaultKind JUMP =
      FaultKind.named(Effect.Type.CLOCK_JUMP, "Move the clock forward or back")
          .settings(DISTANCE)
          .needs(Need.CLOCKS)
          .effect(given -> new ClockJump(given.get(DISTANCE)))
          .injector(ClockFaults::inject)
          .example("n2 --by 5s")
          .planner(random -> random.onNodes().with(DISTANCE, random.oneOf(DISTANCES)))
          .build();

  private ClockFaults() {}

  /** Under a supervisor, a fault counts only if one of its victims has read the clock meanwhile. */
  private static Injected inject(PlannedFault fault, Target target) {
    SystemUnderTest system = target.system();
    Injected injected = Effects.inject(fault, target);
    Map<NodeId, String> ids = new TreeMap<>();
    for (NodeId node : injected.victims()) {
      system
          .clock(node)
          .filter(clock -> !clock.moves().isEmpty())
          .ifPresent(clock -> ids.put(node, clock.moves().getLast().fault()));
    }
    Predicate<NodeId> hasRead =
        node -> system.clock(node).filter(clock -> clock.wasRead(ids.get(node))).isPresent();
    return ids.isEmpty()
        ? injected
        : injected.countingIf(() -> ids.keySet().stream().anyMatch(hasRead));
  }
}
