package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.chaos.nemesis.FaultKind.Fault;
import io.mq.ctl.chaos.nemesis.FaultKind.Injected;
import io.mq.ctl.chaos.schedule.PlannedFault;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.power.FileDamage;
import io.mq.ctl.power.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.FailForce;
import io.mq.shared.fault.Effect.FullDisk;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.Effect.TornTail;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The kinds of faults that need {@link Disks}. mqnode has its own of the same names. */
public final class DiskFaults {

  private static final String DROP = "drop";
  private static final List<String> NODES = List.of("leader", "", "minority");
  private static final List<String> NODE = List.of("leader", "");

  private static final List<FaultKind> DROPPING =
      List.of(
          FaultKind.withSettings("power-loss", DiskFaults::planPowerLoss, DiskFaults::powerLoss),
          effect(Effect.Type.TORN_TAIL, NODE, DiskFaults::tornTail),
          effect(Effect.Type.FAIL_FORCE, NODE, _ -> new FailForce(1)));
  private static final FaultKind FULL = effect(Effect.Type.FULL_DISK, NODES, _ -> new FullDisk());
  private static final FaultKind SLOW = effect(Effect.Type.SLOW_FORCE, NODES, DiskFaults::slowDisk);

  /** Faults that need the nodes to run under a supervisor. */
  public static final List<FaultKind> SUPERVISED =
      Stream.concat(DROPPING.stream(), Stream.of(FULL, SLOW)).toList();

  /** Faults that damage the files of stopped nodes. */
  public static final List<FaultKind> DAMAGE =
      List.of(damage(FileDamage.BIT_FLIP), damage(FileDamage.TRUNCATE));

  private DiskFaults() {}

  /** Returns true if a schedule has a fault that needs a supervisor. */
  public static boolean needSupervisor(Schedule schedule) {
    return schedule.faults().stream().anyMatch(fault -> has(SUPERVISED, fault.kind()));
  }

  /** Returns true for faults after which a node may find its files changed. */
  public static boolean changesFiles(String kind) {
    return has(DAMAGE, kind) || has(DROPPING, kind) || FULL.named(kind).isPresent();
  }

  /** Returns true for faults that drop unsynced data. */
  public static boolean dropsData(String kind) {
    return has(DROPPING, kind);
  }

  /** Returns what a system that lacks a kind would need for it, or an empty string. */
  static String requirement(String kind) {
    if (has(DAMAGE, kind)) {
      return "it needs a cluster file with command, keeps_data: true and damage";
    }
    return has(SUPERVISED, kind)
        ? "it needs keeps_data: true in the cluster file, and either -f or a cluster that was"
            + " created with disk_faults: true"
        : "";
  }

  private static boolean has(List<FaultKind> kinds, String name) {
    return kinds.stream().anyMatch(kind -> kind.named(name).isPresent());
  }

  private static Disks disks(Target target) {
    return target.system().disks().orElseThrow();
  }

  /** Replicas hide a missing fsync unless they all lose their power, so that comes most often. */
  private static PlannedFault planPowerLoss(RandomFault random) {
    String victims =
        random.oneOf(List.of("all", "all", random.system().nodes() < 3 ? "" : "minority", ""));
    return random
        .lasting(victims.isEmpty() ? random.leaderOrNode() : victims)
        .with(DROP, random.oneOf(List.of("all", "all", "some")));
  }

  private static Fault powerLoss(PlannedFault plan) {
    boolean isPartial = plan.choice(DROP, "all", "some").equals("some");
    return target -> losePower(plan, target, isPartial);
  }

  private static Injected losePower(PlannedFault plan, Target target, boolean isPartial) {
    OptionalLong seed =
        isPartial ? OptionalLong.of(target.random().nextLong()) : OptionalLong.empty();
    Map<NodeId, PowerLoss> losses = disks(target).losePower(target.select(plan.nodes()), seed);
    List<NodeId> nodes = List.copyOf(losses.keySet());
    return new Injected(
        "lost power, which dropped " + PowerLoss.total(losses.values()),
        nodes,
        () -> target.start(nodes));
  }

  private static Effect tornTail(RandomFault random) {
    return new TornTail(random.generator().nextBoolean() ? 0 : random.generator().nextInt(1, 10));
  }

  /** Returns a slow disk of a random speed. */
  public static Effect slowDisk(RandomFault random) {
    long millis = random.generator().nextLong(20, 400);
    return new SlowForce(millis, random.generator().nextLong(millis));
  }

  private static FaultKind effect(
      Effect.Type type, List<String> victims, Function<RandomFault, Effect> effect) {
    FaultKind plain = FaultKind.ofEffect(type, victims, effect);
    return new FaultKind(
        plain.name(),
        plain.aliases(),
        plain.planner(),
        plain.reader().andThen(fault -> target -> inject(fault, type, target)));
  }

  /**
   * Injects an effect, which counts only if it meets a call. A program may give up in any way after
   * an error of its disk, so it is restarted at the end, as its operator would do.
   */
  private static Injected inject(Fault fault, Effect.Type type, Target target) {
    var before = disks(target).records(Long.MAX_VALUE);
    Injected injected = fault.inject(target);
    Set<NodeId> hit = new TreeSet<>();
    Runnable clear =
        () -> {
          injected.clear().run();
          var after = disks(target).records(Long.MAX_VALUE);
          List<NodeId> fresh =
              injected.victims().stream()
                  .filter(node -> after.get(node).hits(type) > before.get(node).hits(type))
                  .filter(hit::add)
                  .toList();
          if (type != Effect.Type.SLOW_FORCE) {
            target.stop(fresh, false);
            target.start(List.copyOf(hit));
          }
        };
    return injected.withClear(clear).countingIf(() -> !hit.isEmpty());
  }

  private static FaultKind damage(FileDamage damage) {
    return new FaultKind(
        damage.toString(),
        RandomFault::onLeaderOrNode,
        (plan, target) -> damage(damage, plan, target));
  }

  /** Damage lasts, so once a minority has some, these nodes stand in for any others. */
  private static Injected damage(FileDamage damage, PlannedFault plan, Target target) {
    int most = (target.all().size() - 1) / 2;
    if (most == 0) {
      throw ClusterException.usage(damage + " damages only a minority, so it needs three nodes.");
    }
    List<NodeId> damaged = new ArrayList<>(disks(target).damaged());
    Set<NodeId> chosen = new TreeSet<>();
    for (NodeId node : target.select(plan.nodes())) {
      if (!damaged.contains(node) && damaged.size() < most) {
        damaged.add(node);
      }
      chosen.add(
          damaged.contains(node) ? node : damaged.get(target.random().nextInt(damaged.size())));
    }
    List<NodeId> nodes = List.copyOf(chosen);
    List<NodeId> stopped = target.stop(nodes, false);
    try {
      Map<NodeId, String> done = disks(target).damage(nodes, damage, target.random());
      return new Injected(
          String.join(", and ", done.values()),
          List.copyOf(done.keySet()),
          () -> target.start(stopped));
    } catch (ClusterException e) {
      target.start(stopped);
      throw e;
    }
  }
}
