package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.faults.Setting.Unit;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.Bandwidth;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Duplicate;
import io.mq.shared.fault.Effect.Reorder;
import io.mq.shared.fault.Effect.Reset;

/** Faults of the messages between the nodes. */
public final class LinkFaults {

  private static final Setting<Long> REORDER_MILLIS =
      Setting.number("delayMillis")
          .orElse(Reorder.DEFAULT_DELAY_MILLIS)
          .withOption("--delay", Unit.TIME, "Delay");
  private static final Setting<Long> BYTES_PER_SECOND =
      Setting.number("bytesPerSecond")
          .withOption("--bytes-per-second", Unit.BYTES, "Limit of each link");

  static final FaultKind BLOCK =
      FaultKind.named(Effect.Type.BLOCK, "Drop every message, like a cut cable")
          .onLinks()
          .effect(_ -> new Block())
          .example("--from n1 --to n2,n3")
          .injector(LinkFaults::block)
          .build();

  public static final FaultKind DELAY =
      FaultKind.named(Effect.Type.DELAY, "Delay messages without reordering them")
          .settings(Effects.DELAY, Effects.JITTER)
          .onLinks()
          .effect(given -> new Delay(given.get(Effects.DELAY), given.get(Effects.JITTER)))
          .example("--delay 200ms --from leader --types append")
          .planner(random -> random.onLinks(fault -> random.delayed(fault, 10, 250)))
          .build();

  static final FaultKind DROP =
      FaultKind.named(Effect.Type.DROP, "Drop some messages")
          .settings(Effects.rate("10%", "Share of messages to drop"))
          .onLinks()
          .effect(given -> new Drop(given.get(Effects.RATE)))
          .example("--rate 20% --shape bridge")
          .planner(random -> random.onLinks(fault -> random.atRate(fault, 10, 40)))
          .build();

  static final FaultKind DUPLICATE =
      FaultKind.named(Effect.Type.DUPLICATE, "Deliver some messages twice")
          .settings(Effects.rate("10%", "Share of messages to duplicate"))
          .onLinks()
          .needs(Need.PACKETS)
          .effect(given -> new Duplicate(given.get(Effects.RATE)))
          .example("--rate 10%")
          .planner(random -> random.onLinks(fault -> random.atRate(fault, 10, 50)))
          .build();

  static final FaultKind REORDER =
      FaultKind.named(Effect.Type.REORDER, "Delay some messages so that later ones overtake them")
          .settings(Effects.rate("10%", "Share of messages to delay"), REORDER_MILLIS)
          .onLinks()
          .needs(Need.PACKETS)
          .effect(given -> new Reorder(given.get(Effects.RATE), given.get(REORDER_MILLIS)))
          .example("--rate 10% --delay 20ms")
          .planner(random ->
              random.onLinks(fault ->
                  random.atRate(fault, 10, 50).with(REORDER_MILLIS, Reorder.DEFAULT_DELAY_MILLIS)))
          .build();

  static final FaultKind BANDWIDTH =
      FaultKind.named(Effect.Type.BANDWIDTH, "Limit the bytes per second on each link")
          .settings(BYTES_PER_SECOND)
          .onLinks()
          .effect(given -> new Bandwidth(given.get(BYTES_PER_SECOND)))
          .example("--bytes-per-second 20000 --from leader")
          .planner(random ->
              random.onLinks(fault ->
                  fault.with(BYTES_PER_SECOND, 10_000 + random.generator().nextLong(200_000))))
          .build();

  public static final FaultKind RESET =
      FaultKind.named("link-reset", "Close connections and lose what is in flight")
          .settings(Effects.rate("1%", "Share of messages that close the connection"))
          .onLinks()
          .effect(given -> new Reset(given.get(Effects.RATE)))
          .example("--rate 1% --from n1 --to n2")
          .planner(random -> random.onLinks(fault -> random.atRate(fault, 1, 10)))
          .build();

  private LinkFaults() {}

  /** Like a partition, a block leaves the links to spared nodes alone unless it names them. */
  private static Injected block(PlannedFault fault, Target target) {
    boolean namesPeers = fault.settings().has(Effects.PEERS);
    return Effects.inject(
        namesPeers ? fault : fault.with(Effects.PEERS, target.all()),
        target,
        () -> target.select(fault.nodes()),
        FaultPlan::onBothEnds);
  }
}
