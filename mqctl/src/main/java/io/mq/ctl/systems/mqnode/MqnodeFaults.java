package io.mq.ctl.systems.mqnode;

import io.mq.ctl.chaos.nemesis.DiskFaults;
import io.mq.ctl.chaos.nemesis.FaultKind;
import io.mq.ctl.chaos.nemesis.FaultKind.Injected;
import io.mq.ctl.chaos.nemesis.FaultKinds;
import io.mq.ctl.chaos.nemesis.Nemesis;
import io.mq.ctl.chaos.nemesis.RandomFault;
import io.mq.ctl.chaos.nemesis.SystemUnderTest;
import io.mq.ctl.chaos.nemesis.SystemUnderTest.Traits;
import io.mq.ctl.chaos.nemesis.Target;
import io.mq.ctl.chaos.schedule.PlannedFault;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.PodHost;
import io.mq.ctl.fault.FaultPlan;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.BitFlip;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.ClockDrift;
import io.mq.shared.fault.Effect.ClockJump;
import io.mq.shared.fault.Effect.Duplicate;
import io.mq.shared.fault.Effect.FailForce;
import io.mq.shared.fault.Effect.FullDisk;
import io.mq.shared.fault.Effect.Reorder;
import io.mq.shared.fault.Effect.TornTail;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The faults that only mqnode supports. */
final class MqnodeFaults {

  private static final long LEASE_MILLIS = SystemUnderTest.LEASE_MILLIS;
  private static final long TRANSFER_MILLIS = 5_000;

  /** Time for votes to arrive. */
  private static final long VOTE_MILLIS = 150;

  private static final List<String> NODES = List.of("leader", "", "minority");
  private static final List<String> NODE = List.of("leader", "");

  private static final List<FaultKind> OWN =
      List.of(
          own("power-loss", RandomFault::onProcesses, MqnodeFaults::powerLoss),
          own("wipe", MqnodeFaults::planWipe, MqnodeFaults::wipe),
          FaultKind.withSettings(
              "membership", MqnodeFaults::planMembership, MqnodeFaults::membership),
          own("transfer", random -> random.instant("leader"), MqnodeFaults::transfer),
          own(
              "election",
              random -> random.instant(random.oneOf(List.of("followers", "followers", "random"))),
              MqnodeFaults::election),
          own("stale-leader", random -> random.lasting("leader"), MqnodeFaults::staleLeader),
          own(
              "stale-candidate",
              random -> random.lasting(random.node()),
              MqnodeFaults::staleCandidate),
          FaultKind.ofEffect(
              Effect.Type.DUPLICATE,
              FaultKinds.LINKS,
              random -> new Duplicate(random.rate(10, 50))),
          FaultKind.ofEffect(
              Effect.Type.REORDER,
              FaultKinds.LINKS,
              random -> new Reorder(random.rate(10, 50), Reorder.DEFAULT_DELAY_MILLIS)),
          FaultKind.ofEffect(Effect.Type.SLOW_FORCE, NODES, DiskFaults::slowDisk),
          FaultKind.ofEffect(Effect.Type.FULL_DISK, NODES, _ -> new FullDisk()),
          FaultKind.ofEffect(Effect.Type.FAIL_FORCE, NODE, _ -> new FailForce(1)).thenStart(),
          FaultKind.ofEffect(Effect.Type.TORN_TAIL, NODE, _ -> new TornTail()).thenStart(),
          onAMinority(
              FaultKind.ofEffect(
                      Effect.Type.BIT_FLIP, NODE, random -> new BitFlip(random.rate(1, 5)))
                  .thenStart()),
          FaultKind.ofEffect(
              Effect.Type.CLOCK_DRIFT,
              NODES,
              random -> new ClockDrift(random.oneOf(List.of(0.25, 0.5, 2.0, 4.0)))),
          FaultKind.ofEffect(
              Effect.Type.CLOCK_JUMP,
              NODES,
              random -> new ClockJump(random.oneOf(List.of(-2_000L, 500L, 2_000L, 10_000L)))));

  static final List<FaultKind> ALL = Stream.of(FaultKinds.ALL, OWN).flatMap(List::stream).toList();

  /** The faults that need more than the admin API: those that end a process, or start one. */
  private static final Map<Ability, List<String>> NEED =
      Map.of(
          Ability.PROCESSES,
          List.of(
              "kill",
              "terminate",
              "restart",
              "crash-loop",
              "power-loss",
              "fail-force",
              "torn-tail",
              "bit-flip",
              "wipe",
              "membership"),
          Ability.PAUSE,
          List.of("pause"),
          Ability.DELETE_DATA,
          List.of("wipe", "membership"));

  private MqnodeFaults() {}

  /** Returns traits without the faults that the host or the nodes of a cluster rule out. */
  static Traits possible(Traits all, Host host, boolean allowsFaults) {
    List<FaultKind> kinds = new ArrayList<>(all.faults());
    String reason = "";
    for (Ability ability : Ability.values()) {
      if (!host.can(ability)
          && kinds.removeIf(kind -> NEED.getOrDefault(ability, List.of()).contains(kind.name()))) {
        reason = "mqctl cannot do that to the processes of this cluster";
      }
    }
    if (host instanceof PodHost && kinds.removeIf(kind -> kind.name().equals("membership"))) {
      reason = "a StatefulSet can only lose its last pods";
    }
    if (!allowsFaults) {
      List<String> plain =
          List.of(
              "transfer",
              "election",
              "kill",
              "terminate",
              "restart",
              "crash-loop",
              "pause",
              "wipe",
              "membership");
      kinds.removeIf(kind -> !plain.contains(kind.name()) && !FaultKinds.isOfClients(kind.name()));
      reason =
          (reason.isEmpty() ? "" : "it needs their processes, or ")
              + "they must run with --allow-faults";
    }
    return new Traits(
        all.nodes(), kinds, all.keepsData(), all.messages(), reason, all.firstNumber());
  }

  private interface Injector {
    Injected inject(PlannedFault plan, Target target, Mqnode system);
  }

  /** Only {@link Mqnode} offers these kinds, so the system under test is one. */
  private static FaultKind own(
      String name, Function<RandomFault, PlannedFault> planner, Injector injector) {
    return new FaultKind(
        name, planner, (plan, target) -> injector.inject(plan, target, (Mqnode) target.system()));
  }

  private static FaultKind onAMinority(FaultKind damage) {
    return new FaultKind(
        damage.name(),
        damage.aliases(),
        damage.planner(),
        plan -> {
          var _ = damage.reader().apply(plan); // Checks the settings before the run.
          return target -> {
            Members members = ((Mqnode) target.system()).members();
            List<NodeId> nodes = members.chooseForBitFlips(target.select(plan.nodes()));
            return damage.reader().apply(plan.on(Nemesis.names(nodes))).inject(target);
          };
        });
  }

  private static PlannedFault planWipe(RandomFault random) {
    boolean several = random.generator().nextInt(100) < 20;
    return random.lasting(several ? "minority" : random.leaderOrNode());
  }

  private static PlannedFault planMembership(RandomFault random) {
    String change = random.oneOf(List.of("add", "remove"));
    return random
        .lasting(change.equals("add") ? "new" : random.leaderOrNode())
        .with("change", change);
  }

  private static Injected powerLoss(PlannedFault plan, Target target, Mqnode system) {
    List<NodeId> nodes = system.cluster().losePower(target.select(plan.nodes()));
    return new Injected("lost power", nodes, () -> system.start(nodes));
  }

  private static Injected wipe(PlannedFault plan, Target target, Mqnode system) {
    List<NodeId> nodes = target.select(plan.nodes());
    system.members().wipe(nodes);
    return new Injected(
        "lost its disk", nodes, () -> nodes.forEach(system.members()::rejoin), true);
  }

  /** Adds a node and removes it at the end, or removes nodes and adds new ones at the end. */
  private static FaultKind.Fault membership(PlannedFault plan) {
    boolean adds = plan.choice("change", "remove", "add").equals("add");
    return target -> {
      Members members = ((Mqnode) target.system()).members();
      if (adds) {
        NodeId added = members.add();
        return new Injected("added", List.of(added), () -> members.remove(added), true);
      }
      List<NodeId> removed = target.select(plan.nodes());
      removed.forEach(members::remove);
      return new Injected("removed", removed, () -> removed.forEach(members::replace), true);
    };
  }

  private static Injected transfer(PlannedFault plan, Target target, Mqnode system) {
    NodeHealth leader = system.cluster().transferLeader(Optional.empty(), TRANSFER_MILLIS);
    return new Injected("took over as leader", List.of(leader.id()), () -> {});
  }

  /** Several nodes that start an election at the same moment split the vote. */
  private static Injected election(PlannedFault plan, Target target, Mqnode system) {
    List<NodeId> nodes = new ArrayList<>(target.select(plan.nodes()));
    nodes.removeAll(system.cluster().startElections(nodes).keySet());
    return new Injected("started an election", nodes, () -> {});
  }

  /**
   * Isolates the leader and slows its clock, so that it still believes to be leader when the others
   * have elected a new one. It must not serve reads from its own state then.
   */
  private static Injected staleLeader(PlannedFault plan, Target target, Mqnode system) {
    List<NodeId> nodes = target.select(plan.nodes());
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>();
    FaultPlan.ofNodes(new ClockDrift(0.25), nodes, FaultPlan.Options.lease(LEASE_MILLIS))
        .specs()
        .forEach(
            (node, slowClock) ->
                specs.put(
                    node,
                    List.of(slowClock.getFirst(), FaultSpec.network(new Block(), LEASE_MILLIS))));
    return target.inject(new FaultPlan(specs), nodes, "isolated, with a slow clock");
  }

  /**
   * Withholds entries from a follower, then starts an election on it before it can catch up. No
   * node with a longer log may vote for it.
   */
  private static Injected staleCandidate(PlannedFault plan, Target target, Mqnode system) {
    List<NodeId> followers = target.select("followers");
    List<NodeId> nodes = new ArrayList<>(target.select(plan.nodes()));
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
    return injected.withClear(
        () -> {
          system.cluster().startElections(nodes);
          Threads.sleep(VOTE_MILLIS);
          injected.clear().run();
        });
  }
}
