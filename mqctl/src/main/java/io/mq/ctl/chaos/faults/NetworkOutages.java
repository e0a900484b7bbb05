package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Link;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The outages of a node's network. Its peers meet them, and in a sandbox so do the clients. */
final class NetworkOutages {

  private static final Setting<Long> DELAY =
      Setting.number("delayMillis").orElse(300L).withOption("--delay", Setting.Unit.TIME, "Delay");

  static final FaultKind CUT_OFF =
      cutting("cut-off", "Cut nodes off from peers and clients").build();

  static final FaultKind LONG_CUT =
      cutting("long-cut", "Cut nodes off from peers and clients for 65 seconds")
          .lasts(Outage.LONG_MILLIS)
          .build();

  static final FaultKind RESET =
      resetting("reset", "Reset each connection on which a node sends").build();

  static final FaultKind LONG_RESET =
      resetting("long-reset", "Reset each connection on which a node sends for 65 seconds")
          .lasts(Outage.LONG_MILLIS)
          .build();

  static final FaultKind SLOW =
      outage("slow", "Delay the traffic of nodes with peers and clients")
          .settings(DELAY)
          .wiring(NetworkOutages::slow, given -> "delay " + given.get(DELAY) + " ms")
          .build();

  private NetworkOutages() {}

  private static FaultKind.Builder outage(String name, String summary) {
    return FaultKind.named(name, summary)
        .needs(Need.NETWORK)
        .impacts(Impact.LINKS, Impact.ALL_LINKS)
        .planner(RandomFault::onLeaderOrNode);
  }

  private static FaultKind.Builder cutting(String name, String summary) {
    return outage(name, summary).wiring((_, scope) -> cut(scope), _ -> "cut off");
  }

  private static FaultKind.Builder resetting(String name, String summary) {
    return outage(name, summary)
        .wiring((_, scope) -> reset(scope), _ -> "reset 100% on outgoing links");
  }

  /** Like a partition, it leaves the links to spared nodes alone. */
  private static FaultPlan cut(LinkScope scope) {
    FaultPlan ofPeers =
        FaultPlan.ofLinks(
            new Block(),
            Link.between(scope.victims(), scope.targets(), true),
            FaultPlan.Options.lease(scope.leaseMillis()));
    return withClients(ofPeers, FaultSpec.network(new Block(), scope.leaseMillis()), scope);
  }

  private static FaultPlan slow(Settings settings, LinkScope scope) {
    return onAllLinks(
        FaultSpec.network(new Delay(settings.get(DELAY), 0), scope.leaseMillis()), scope);
  }

  /** Requests still arrive, so that those who wait for their effects get a packet, and a reset. */
  private static FaultPlan reset(LinkScope scope) {
    return onAllLinks(
        FaultSpec.network(new Reset(1.0), scope.leaseMillis()).with(Direction.OUT), scope);
  }

  private static FaultPlan onAllLinks(FaultSpec spec, LinkScope scope) {
    return withClients(FaultPlan.of(spec, scope.victims(), scope.targets()), spec, scope);
  }

  private static FaultPlan withClients(FaultPlan ofPeers, FaultSpec spec, LinkScope scope) {
    if (!scope.carriesClients()) {
      return ofPeers;
    }
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>(ofPeers.specs());
    for (NodeId node : scope.victims()) {
      List<FaultSpec> own = new ArrayList<>(specs.getOrDefault(node, List.of()));
      own.add(spec.between(List.of(NodeId.CLIENT)));
      specs.put(node, own);
    }
    return new FaultPlan(specs);
  }
}
