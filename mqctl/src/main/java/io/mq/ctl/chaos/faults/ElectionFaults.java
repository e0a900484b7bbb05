package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Admin;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.ClockDrift;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Faults that provoke elections. */
final class ElectionFaults {

  private static final long LEASE_MILLIS = SystemUnderTest.LEASE_MILLIS;

  /** Time for votes to arrive. */
  private static final long VOTE_MILLIS = 150;

  static final FaultKind TRANSFER =
      FaultKind.named("transfer", "Transfer the leadership")
          .needs(Need.ELECTIONS)
          .planner(random -> random.instant("leader"))
          .injector(ElectionFaults::transfer)
          .build();

  static final FaultKind ELECTION =
      FaultKind.named("election", "Make nodes start an election at the same moment")
          .needs(Need.ELECTIONS)
          .planner(
              random -> random.instant(random.oneOf(List.of("followers", "followers", "random"))))
          .injector(ElectionFaults::election)
          .build();

  /** It does not need CLOCKS, which a system withholds if it cannot stand a fast clock. */
  static final FaultKind STALE_LEADER =
      FaultKind.named("stale-leader", "Isolate the leader and slow its clock")
          .needs(Need.ELECTIONS, Need.NETWORK)
          .planner(random -> random.lasting("leader"))
          .injector(ElectionFaults::staleLeader)
          .build();

  static final FaultKind STALE_CANDIDATE =
      FaultKind.named(
              "stale-candidate", "Withhold entries from a node, then start an election on it")
          .needs(Need.ELECTIONS, Need.NETWORK)
          .planner(random -> random.lasting(random.node()))
          .injector(ElectionFaults::staleCandidate)
          .build();

  private ElectionFaults() {}

  private static Admin admin(Target target) {
    return target.system().admin().orElseThrow();
  }

  private static Injected transfer(PlannedFault fault, Target target) {
    return new Injected("took over as leader", List.of(admin(target).transferLeader()), () -> {});
  }

  /** Several nodes that start an election at the same moment split the vote. */
  private static Injected election(PlannedFault fault, Target target) {
    List<NodeId> nodes = admin(target).startElections(target.select(fault.nodes()));
    return new Injected("started an election", nodes, () -> {});
  }

  /**
   * Isolates the leader and slows its clock, so that it still believes to be leader when the others
   * have elected a new one. It must not serve reads from its own state then.
   */
  private static Injected staleLeader(PlannedFault fault, Target target) {
    List<NodeId> nodes = target.select(fault.nodes());
    FaultPlan slow =
        FaultPlan.ofNodes(new ClockDrift(0.25), nodes, FaultPlan.Options.lease(LEASE_MILLIS));
    FaultSpec block = FaultSpec.network(new Block(), LEASE_MILLIS);
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>(slow.specs());
    specs.replaceAll((_, slowClock) -> List.of(slowClock.getFirst(), block));
    return target.inject(new FaultPlan(specs), nodes, "isolated, with a slow clock");
  }

  /**
   * Withholds entries from a follower, then starts an election on it before it can catch up. No
   * node with a longer log may vote for it.
   */
  private static Injected staleCandidate(PlannedFault fault, Target target) {
    List<NodeId> followers = target.select("followers");
    List<NodeId> nodes = new ArrayList<>(target.select(fault.nodes()));
    nodes.retainAll(followers);
    if (nodes.isEmpty() && !followers.isEmpty()) {
      nodes.add(followers.get(target.random().nextInt(followers.size())));
    }
    FaultSpec noEntries =
        FaultSpec.network(new Block(), LEASE_MILLIS)
            .with(Direction.IN)
            .only(List.of(MessageType.APPEND, MessageType.SNAPSHOT));
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>();
    nodes.forEach(node -> specs.put(node, List.of(noEntries)));
    Injected injected =
        target.inject(new FaultPlan(specs), nodes, "receives no entries, then starts an election");
    return injected.withClear(() -> {
      admin(target).startElections(nodes);
      Threads.sleep(VOTE_MILLIS);
      injected.clear().run();
    });
  }
}
