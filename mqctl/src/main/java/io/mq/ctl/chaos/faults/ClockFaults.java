package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.faults.Setting.Unit;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.ClockDrift;
import io.mq.shared.fault.Effect.ClockJump;
import java.util.List;

/** Faults of the clocks of nodes. */
final class ClockFaults {

  private static final Setting<Double> SPEED =
      Setting.decimal("speed")
          .withOption("--speed", Unit.RATE, null, "200% is twice as fast, 50% is half");
  private static final Setting<Long> DISTANCE =
      Setting.number("jumpMillis")
          .withOption(
              "--by",
              Unit.TIME,
              null,
              "Distance, such as 2s; with -2s, timers stand still that long");

  private static final List<Double> SPEEDS = List.of(0.25, 0.5, 2.0, 4.0);
  private static final List<Long> DISTANCES = List.of(-2_000L, 500L, 2_000L, 10_000L);

  static final FaultKind DRIFT =
      FaultKind.named(Effect.Type.CLOCK_DRIFT, "Make timers run too fast or too slow")
          .settings(SPEED)
          .needs(Need.CLOCKS)
          .effect(given -> new ClockDrift(given.get(SPEED)))
          .example("n2 --speed 2")
          .planner(random -> random.onNodes().with(SPEED, random.oneOf(SPEEDS)))
          .build();

  static final FaultKind JUMP =
      FaultKind.named(Effect.Type.CLOCK_JUMP, "Move timers once, forward or back")
          .settings(DISTANCE)
          .needs(Need.CLOCKS)
          .effect(given -> new ClockJump(given.get(DISTANCE)))
          .example("n2 --by 5s")
          .planner(random -> random.onNodes().with(DISTANCE, random.oneOf(DISTANCES)))
          .build();

  private ClockFaults() {}
}
