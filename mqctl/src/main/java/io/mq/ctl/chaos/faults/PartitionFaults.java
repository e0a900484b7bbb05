package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.cluster.fault.Partition;
import io.mq.ctl.cluster.fault.Shape;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.List;

/** Faults that cut links between the nodes. */
public final class PartitionFaults {

  private static final long LEASE_MILLIS = SystemUnderTest.LEASE_MILLIS;

  private static final List<String> GROUPS =
      List.of("minority | rest", "leader | rest", "majority | rest");
  private static final List<Direction> WAYS = List.of(Direction.IN, Direction.OUT);
  private static final Setting<Direction> WAY =
      Setting.choice("direction", WAYS)
          .withOption("--direction", Setting.Unit.WORD, "Traffic to drop: in or out");

  public static final FaultKind PARTITION =
      cutting("partition", "Split the nodes into groups")
          .planner(random -> random.lasting(groups(random)))
          .injector(PartitionFaults::partition)
          .build();

  public static final FaultKind ONE_WAY =
      cutting("one-way", "Let nodes send but not receive, or the reverse")
          .settings(WAY, Effects.MESSAGES)
          .planner(random ->
              random.maybeRestricted(random.onLeaderOrNode().with(WAY, random.oneOf(WAYS))))
          .wiring(PartitionFaults::oneWay, PartitionFaults::lostTraffic)
          .build();

  public static final FaultKind ISOLATE =
      cutting("isolate", "Cut nodes off from all others, but not from clients")
          .wiring(PartitionFaults::isolate, _ -> Shape.ISOLATE.effect())
          .build();

  static final FaultKind MAJORITY_RING =
      shaped("majority-ring", Shape.MAJORITY_RING, "Let each node reach another majority").build();

  static final FaultKind BRIDGE =
      shaped("bridge", Shape.BRIDGE, "Connect two halves only through one node")
          .planner(RandomFault::onLeaderOrNode)
          .build();

  static final FaultKind MINORITY_THIRD =
      shaped("minority-third", Shape.MINORITY_THIRD, "Cut off a third of the nodes").build();

  static final FaultKind RANDOM_CUT =
      shaped("random-cut", Shape.RANDOM, "Cut a random set of links, possibly all").build();

  private PartitionFaults() {}

  /** Two nodes have no minority, and only one way to be split. */
  private static String groups(RandomFault random) {
    String chosen = random.oneOf(GROUPS);
    return random.system().nodes() == 2 ? "leader | rest" : chosen;
  }

  private static FaultKind.Builder cutting(String name, String summary) {
    return FaultKind.named(name, summary)
        .needs(Need.NETWORK)
        .impacts(Impact.LINKS)
        .settings(Effects.PORT);
  }

  private static Injected inject(
      PlannedFault fault,
      Target target,
      FaultPlan plan,
      List<NodeId> victims,
      FaultDetails details) {
    int port = fault.settings().get(Effects.PORT);
    return target.inject(plan.onPort(port), victims, details.onPort(port));
  }

  private static FaultKind.Builder shaped(String name, Shape shape, String summary) {
    return cutting(name, summary)
        .planner(random -> random.lasting("all"))
        .injector((fault, target) -> cut(shape, fault, target));
  }

  private static Injected partition(PlannedFault fault, Target target) {
    Partition partition = Partition.parse(fault.nodes(), target.all(), target::select);
    return inject(
        fault,
        target,
        partition.plan(LEASE_MILLIS),
        partition.groups().getFirst(),
        FaultDetails.of("separated").between(partition.groups()));
  }

  private static Injected cut(Shape shape, PlannedFault fault, Target target) {
    List<NodeId> nodes = target.select(fault.nodes());
    FaultPlan cut =
        FaultPlan.ofLinks(
            new Block(),
            shape.links(nodes, target.all(), target.random()),
            FaultPlan.Options.lease(LEASE_MILLIS));
    return inject(fault, target, cut, nodes, FaultDetails.of(shape.effect()));
  }

  private static FaultPlan isolate(Settings settings, LinkScope scope) {
    if (scope.targets().size() < 2) {
      throw ClusterException.usage("a cluster of one node has no links to cut.");
    }
    return FaultPlan.ofLinks(
            new Block(),
            Link.between(scope.victims(), scope.targets(), true),
            FaultPlan.Options.lease(scope.leaseMillis()))
        .onPort(settings.get(Effects.PORT));
  }

  /** A node can send but not receive, or receive but not send (lesson 8). */
  private static FaultPlan oneWay(Settings settings, LinkScope scope) {
    FaultSpec block =
        FaultSpec.network(new Block(), scope.leaseMillis())
            .with(settings.get(WAY))
            .only(settings.get(Effects.MESSAGES));
    return FaultPlan.of(block, scope.victims(), scope.targets()).onPort(settings.get(Effects.PORT));
  }

  private static String lostTraffic(Settings settings) {
    List<MessageType> types = settings.get(Effects.MESSAGES);
    return (settings.get(WAY) == Direction.IN ? "receives " : "sends ")
        + (types.isEmpty() ? "nothing" : "no " + Setting.format(types));
  }
}
