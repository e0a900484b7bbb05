package io.mq.ctl.chaos.faults;

import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Reset;
import java.util.List;

/**
 * Faults of the packets between nodes and the clients' host of a sandbox. They are kinds of their
 * own, so that a seed gives the other kinds the same schedule with and without a sandbox.
 */
final class ClientLinkFaults {

  static final FaultKind CUT =
      FaultKind.named("client-cut", "Cut nodes off from the clients")
          .onClientLinks(Direction.BOTH)
          .effect(_ -> new Block())
          .example("leader")
          .planner(RandomFault::onNodes)
          .build();

  static final FaultKind DELAY =
      FaultKind.named("client-delay", "Delay the packets between nodes and clients")
          .settings(Effects.DELAY, Effects.JITTER)
          .onClientLinks(Direction.BOTH)
          .effect(given -> new Delay(given.get(Effects.DELAY), given.get(Effects.JITTER)))
          .example("all --delay 200ms")
          .planner(random -> random.delayed(mostlyOnAll(random), 10, 250))
          .build();

  static final FaultKind DROP =
      FaultKind.named("client-drop", "Drop some packets between nodes and clients")
          .settings(Effects.rate("10%", "Share of packets to drop"))
          .onClientLinks(Direction.BOTH)
          .effect(given -> new Drop(given.get(Effects.RATE)))
          .example("n1 --rate 20%")
          .planner(random -> random.atRate(mostlyOnAll(random), 10, 40))
          .build();

  /** TCP would send a dropped reply again. Only the end of its connection really loses it. */
  static final FaultKind LOST_REPLY =
      FaultKind.named("lost-reply", "Replace some replies to clients with a TCP reset")
          .settings(Effects.rate("10%", "Share of replies to lose"))
          .onClientLinks(Direction.OUT)
          .effect(given -> new Reset(given.get(Effects.RATE)))
          .example("all --rate 20%")
          .planner(random -> random.atRate(mostlyOnAll(random), 10, 40))
          .build();

  private ClientLinkFaults() {}

  /** Clients often use only some of the nodes, and a fault of another one would meet nothing. */
  private static PlannedFault mostlyOnAll(RandomFault random) {
    return random.onOneOf(List.of("all", "all", ""));
  }
}
