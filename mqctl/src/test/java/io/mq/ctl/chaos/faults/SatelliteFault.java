package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.faults.Setting.Unit;
import io.mq.shared.fault.Effect.Delay;

/** A fault that mqctl has never heard of: messages travel by way of satellites. */
public final class SatelliteFault {

  private static final long HOP_MILLIS = 40;

  private static final Setting<Integer> HOPS =
      Setting.number("hops", 1, 4).orElse(1).withOption("--hops", Unit.N, "Number of satellites");

  private static final FaultKind SATELLITE =
      FaultKind.named("satellite", "Send 100% of the messages through space")
          .settings(HOPS)
          .onLinks()
          .effect(given -> new Delay(HOP_MILLIS * given.get(HOPS), 0))
          .example("--hops 2 --from n1")
          .planner(random -> random.onLinks(fault -> fault.with(HOPS, 2)))
          .build();

  private SatelliteFault() {}

  /** Adds the fault to the catalog, and returns what removes it again. */
  public static Runnable register() {
    return FaultCatalog.register(SATELLITE);
  }
}
