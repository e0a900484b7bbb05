package io.mq.node.sim.faults;

import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.journal.Narrator;
import io.mq.node.sim.machine.SimDisk;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.Profile;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Detail;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/** Injects the faults of a run at random times, each kind with its own generator. */
public final class FaultInjector {

  /** Longest duration of a temporary fault. */
  public static final long LONGEST_MILLIS = 4_000;

  private final SimCluster sim;
  private final Map<FaultKind, RandomGenerator> generators = new EnumMap<>(FaultKind.class);
  private final RandomGenerator snapshotResets;
  private final SimOperator operator;
  private final DiskDamage damage;
  private final DiskSwaps swaps;
  private boolean stopped;

  public FaultInjector(SimCluster sim) {
    this.sim = sim;
    this.operator = new SimOperator(sim);
    this.damage = new DiskDamage(sim);
    this.swaps = new DiskSwaps(sim, damage);
    this.snapshotResets = sim.seeds.of("snapshot resets");
    for (FaultKind kind : FaultKind.values()) {
      generators.put(kind, sim.seeds.of("fault " + kind.describe()));
    }
  }

  public void start() {
    sim.onElection = this::elected;
    for (FaultKind kind : sim.options.faults()) {
      long mean = meanNanos(kind);
      if (mean > 0) {
        plan(kind, mean);
      }
    }
    if (sim.options.has(FaultKind.SLOW_DISK)) {
      RandomGenerator random = generators.get(FaultKind.SLOW_DISK);
      sim.nodes.forEach(node -> node.times.slow(random.nextInt(3) == 0));
    }
  }

  /** Clears all faults and injects no more. */
  public void stop() {
    stopped = true;
    sim.links.heal();
    for (SimNode node : sim.nodes) {
      node.times.slow(false);
      node.disk().failForces(false);
      node.disk().fill(false);
      node.disk().losePowerAfter(-1);
    }
  }

  /** Lets the operator act just after an election. */
  private void elected(SimNode node) {
    if (!stopped && sim.options.has(FaultKind.MEMBER_CHANGE)) {
      operator.elected(node);
    }
  }

  /** Returns the mean time between faults of a kind; 0 if the kind affects the whole run. */
  private long meanNanos(FaultKind kind) {
    long mean = sim.options.meanFaultNanos();
    return switch (kind) {
      case LOSS, DUPLICATION, REORDERING, SLOW_DISK, CLOCK_DRIFT, CLIENT_LOSS, OPERATOR -> 0;
      case PARTITION, ONE_WAY_CUT, LINK_RESET, KILL, POWER_LOSS, CRASH_IN_DISK_OPERATION -> mean;
      case TRANSFER, LOST_DISK, OTHER_DISK -> mean;
      case MEMBER_CHANGE, OLD_COPY -> mean / 2;
      case UPGRADE -> mean / 4;
      case HUNG_DISK, FAILING_FORCE, FULL_DISK, STALL, DELAY -> 2 * mean;
      case RESTART_SEVERAL -> 5 * mean;
      // About half of the damage hits small files, which a node restores without a repair.
      case BIT_ROT, CUT_FILE, DELETED_FILE ->
          (sim.options.profile() == Profile.DISK ? 2 : 5) * mean;
    };
  }

  private void plan(FaultKind kind, long meanNanos) {
    RandomGenerator random = generators.get(kind);
    long wait = (long) (-Math.log(1 - random.nextDouble()) * meanNanos);
    sim.scheduler.after(
        wait,
        () -> {
          if (!stopped) {
            inject(kind, random);
            plan(kind, meanNanos);
          }
        });
  }

  private void inject(FaultKind kind, RandomGenerator random) {
    SimNode drawn = sim.nodes.get(random.nextInt(sim.nodes.size()));
    SimNode victim = kind == FaultKind.UPGRADE ? nextToUpgrade().orElse(drawn) : drawn;
    long nanos = random.nextLong(10, LONGEST_MILLIS) * Scheduler.MILLIS;
    boolean injected =
        switch (kind) {
          case DELAY -> {
            sim.links.slow(victim.id(), random.nextLong(1, 400) * Scheduler.MILLIS);
            end(nanos, () -> sim.links.slow(victim.id(), 0));
            yield true;
          }
          case TRANSFER ->
              operator.transfer(
                  random.nextInt(4) == 0 ? Optional.empty() : Optional.of(victim.id()));
          case MEMBER_CHANGE -> operator.changeMembers(random);
          case UPGRADE -> upgrade(victim);
          case PARTITION -> partition(random, nanos);
          case ONE_WAY_CUT -> cut((_, _) -> random.nextInt(3) == 0, nanos);
          case LINK_RESET -> reset(victim, random);
          case KILL -> crash(victim, false);
          case POWER_LOSS -> crash(victim, true);
          case CRASH_IN_DISK_OPERATION -> {
            victim.disk().losePowerAfter(random.nextInt(12));
            yield victim.isUp();
          }
          case RESTART_SEVERAL -> restart(random);
          case BIT_ROT, CUT_FILE, DELETED_FILE -> damage.inject(kind, victim, random);
          case LOST_DISK, OLD_COPY, OTHER_DISK -> swaps.inject(kind, victim, nanos, random);
          case HUNG_DISK -> {
            victim.times.hangUntil(sim.scheduler.nowNanos() + nanos);
            yield true;
          }
          case FAILING_FORCE -> {
            SimDisk disk = victim.disk();
            disk.failForces(true);
            sim.scheduler.after(nanos / 10, () -> disk.failForces(false));
            yield true;
          }
          case FULL_DISK -> {
            SimDisk disk = victim.disk();
            disk.fill(true);
            sim.scheduler.after(nanos, () -> disk.fill(false));
            yield true;
          }
          case STALL -> {
            victim.freezeUntil(sim.scheduler.nowNanos() + nanos);
            yield victim.isUp();
          }
          case LOSS, DUPLICATION, REORDERING, SLOW_DISK, CLOCK_DRIFT, CLIENT_LOSS, OPERATOR ->
              false;
        };
    if (injected) {
      record(kind, victim, nanos);
    }
  }

  private void record(FaultKind kind, SimNode victim, long nanos) {
    sim.counters.fault(kind);
    boolean isStill = kind == FaultKind.STALL || kind == FaultKind.HUNG_DISK;
    sim.recorder.fault(
        () -> kind.describe() + " at " + victim.id(),
        Narrator.fault(kind, victim.id()),
        isStill
            ? new Detail.Impaired(
                victim.id().toString(), kind.describe(), sim.scheduler.nowNanos() + nanos)
            : sim.links.state());
  }

  private Optional<SimNode> nextToUpgrade() {
    return sim.nodes.stream().filter(node -> !node.isUpgraded()).findFirst();
  }

  private boolean upgrade(SimNode victim) {
    if (victim.isUpgraded()) {
      return false;
    }
    victim.upgrade();
    // Nodes that join from now on run the newer version from the start.
    sim.nodes.stream().filter(node -> !node.hasStarted()).forEach(SimNode::upgrade);
    return true;
  }

  private boolean crash(SimNode node, boolean powerLost) {
    if (!node.isUp()) {
      return false;
    }
    sim.crashed(node, powerLost, powerLost ? "power lost" : "killed");
    return true;
  }

  private boolean restart(RandomGenerator random) {
    boolean all = random.nextBoolean();
    boolean powerLost = random.nextInt(4) != 0;
    boolean injected = false;
    for (SimNode node : sim.nodes) {
      if (all || random.nextBoolean()) {
        injected |= crash(node, powerLost);
      }
    }
    return injected;
  }

  private boolean partition(RandomGenerator random, long nanos) {
    int sides = 1 + random.nextInt((1 << sim.nodes.size()) - 2);
    return cut(
        (from, to) -> ((sides >> (from.number() - 1)) & 1) != ((sides >> (to.number() - 1)) & 1),
        nanos);
  }

  /** Cuts the chosen directions for a while. Returns false if there are none. */
  private boolean cut(BiPredicate<NodeId, NodeId> isChosen, long nanos) {
    List<Runnable> mends = new ArrayList<>();
    for (NodeId from : sim.ids) {
      for (NodeId to : sim.ids) {
        if (!from.equals(to) && isChosen.test(from, to)) {
          sim.links.cut(from, to);
          mends.add(() -> sim.links.mend(from, to));
        }
      }
    }
    end(nanos, () -> mends.forEach(Runnable::run));
    return !mends.isEmpty();
  }

  /** Ends a fault of the network later. */
  private void end(long nanos, Runnable mend) {
    sim.scheduler.after(
        nanos,
        () -> {
          mend.run();
          sim.recorder.fault(() -> "", Narrator.Sentence.NONE, sim.links.state());
        });
  }

  private boolean reset(SimNode victim, RandomGenerator random) {
    int shift = 1 + random.nextInt(sim.nodes.size() - 1);
    int other = (victim.id().number() - 1 + shift) % sim.nodes.size();
    NodeId peer = sim.ids.get(other);
    sim.network.reset(victim.id(), peer);
    resetSnapshots(victim);
    return true;
  }

  /** Resets some snapshot connections, independently of the link. */
  private void resetSnapshots(SimNode victim) {
    for (NodeId peer : sim.ids) {
      if (!peer.equals(victim.id()) && snapshotResets.nextInt(3) == 0) {
        sim.links.dropSnapshots(victim.id(), peer);
      }
    }
  }
}
