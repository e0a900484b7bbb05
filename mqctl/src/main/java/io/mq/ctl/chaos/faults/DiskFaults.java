package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.Setting.Unit;
import io.mq.ctl.cluster.fault.Disks;
import io.mq.ctl.cluster.fault.Tells;
import io.mq.ctl.os.disk.FileDamage;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.BitFlip;
import io.mq.shared.fault.Effect.FailForce;
import io.mq.shared.fault.Effect.FullDisk;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.Effect.TornTail;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Faults of disks. mqnode injects them itself, and {@link Disks} does it for other programs. */
public final class DiskFaults {

  private static final Setting<String> DROP = Setting.choice("drop", List.of("all", "some"));

  /** A client without a timeout would wait for ever, which says nothing about the nodes' data. */
  private static final Setting<Tells> TELLS = MachineFaults.TELLS.orElse(Tells.CLIENTS);

  private static final Setting<Long> AT_FSYNC =
      Setting.number("atFsync")
          .orElse(0L)
          .withOption("--at-fsync", Unit.N, "Cut it at the Nth fsync instead, if not 0");

  private static final String CACHED = "cached";

  /** What becomes of the bytes of a failed fsync. */
  private static final Setting<String> BYTES = Setting.choice("bytes", List.of("gone", CACHED));

  static final Setting<Long> CALLS =
      Setting.number("calls")
          .orElse(0L)
          .withOption("--calls", Unit.N, "Fail only N calls, if not 0");

  public static final FaultKind POWER_LOSS =
      FaultKind.named("power-loss", "Kill nodes and discard the data they had not fsynced")
          .settings(DROP, TELLS)
          .needs(Need.DISKS, Need.PROCESSES)
          .impacts(Impact.RESTARTS, Impact.DROPS_UNSYNCED)
          .planner(DiskFaults::planPowerLoss)
          .injector(DiskFaults::losePower)
          .build();

  static final FaultKind SLOW_FORCE =
      ofCalls(Effect.Type.SLOW_FORCE, "Delay every fsync")
          .settings(Effects.DELAY, Effects.JITTER)
          .effect(given -> new SlowForce(given.get(Effects.DELAY), given.get(Effects.JITTER)))
          .example("leader --delay 500ms")
          .planner(random -> random.delayed(random.onNodes(), 20, 400))
          .build();

  static final FaultKind FAIL_FORCE =
      ofCalls(Effect.Type.FAIL_FORCE, "Make an fsync fail, which stops the node")
          .settings(Effects.rate("100%", "Share of fsyncs that fail"), CALLS, BYTES)
          .needs(Need.PROCESSES)
          .impacts(Impact.RESTARTS, Impact.DROPS_UNSYNCED, Impact.DAMAGES)
          .effect(
              given -> new FailForce(given.get(Effects.RATE), given.get(CALLS), keepsBytes(given)))
          .example("leader --rate 100%")
          .planner(random -> maybeOnce(random, random.onOneNode().with(Effects.RATE, 1.0)))
          .build();

  static final FaultKind FULL_DISK =
      ofCalls(Effect.Type.FULL_DISK, "Make the disk appear full, so that no file can grow")
          .settings(CALLS)
          .impacts(Impact.RESTARTS_OTHER_PROGRAMS, Impact.DAMAGES)
          .effect(given -> new FullDisk(given.get(CALLS)))
          .example("n3")
          .planner(random -> maybeOnce(random, random.onNodes()))
          .build();

  static final FaultKind BIT_FLIP =
      FaultKind.named(
              Effect.Type.BIT_FLIP, "Flip bits in some writes, which the next start detects")
          .settings(Effects.rate("1%", "Share of writes to damage"))
          .needs(Need.DAMAGE, Need.PROCESSES)
          .impacts(Impact.RESTARTS_OTHER_PROGRAMS, Impact.DAMAGES)
          .effect(given -> new BitFlip(given.get(Effects.RATE)))
          .damage(FileDamage.BIT_FLIP)
          .example("n2 --rate 1%")
          .planner(DiskFaults::planBitFlip)
          .injector(DiskFaults::flipBits)
          .build();

  public static final FaultKind TORN_TAIL =
      ofCalls(Effect.Type.TORN_TAIL, "Cut the power in the middle of the next write")
          .settings(AT_FSYNC)
          .needs(Need.PROCESSES)
          .impacts(Impact.RESTARTS, Impact.DROPS_UNSYNCED)
          .effect(given -> new TornTail(given.get(AT_FSYNC)))
          .example("n2")
          .planner(DiskFaults::planTornTail)
          .build();

  static final FaultKind TRUNCATE =
      FaultKind.named("truncate", "Cut off the end of a file of a stopped node")
          .needs(Need.FILES, Need.PROCESSES)
          .impacts(Impact.RESTARTS, Impact.DAMAGES)
          .damage(FileDamage.TRUNCATE)
          .example("n2 --seed 1")
          .planner(RandomFault::onLeaderOrNode)
          .injector(DiskFaults::damageFiles)
          .build();

  private DiskFaults() {}

  static boolean keepsBytes(Settings settings) {
    return settings.get(BYTES).equals(CACHED);
  }

  private static FaultKind.Builder ofCalls(Effect.Type type, String summary) {
    return FaultKind.named(type, summary).needs(Need.DISKS);
  }

  /** Replicas hide a missing fsync unless they all lose their power, so that comes most often. */
  private static PlannedFault planPowerLoss(RandomFault random) {
    if (random.system().isMqnode()) {
      return random.onProcesses();
    }
    return random
        .onOneOf(List.of("all", "all", random.system().nodes() < 3 ? "" : "minority", ""))
        .with(DROP, random.oneOf(List.of("all", "all", "some")));
  }

  /** A single failed call exposes programs that ignore it; failing every call would hide that. */
  private static PlannedFault maybeOnce(RandomFault random, PlannedFault fault) {
    return random.system().isMqnode() || random.generator().nextBoolean()
        ? fault
        : fault.with(CALLS, 1L);
  }

  private static PlannedFault planTornTail(RandomFault random) {
    PlannedFault fault = random.onOneNode();
    return random.system().isMqnode() || random.generator().nextBoolean()
        ? fault
        : fault.with(AT_FSYNC, (long) random.generator().nextInt(1, 10));
  }

  private static PlannedFault planBitFlip(RandomFault random) {
    return random.system().isMqnode()
        ? random.atRate(random.onOneNode(), 1, 5)
        : random.onLeaderOrNode();
  }

  private static Injected losePower(PlannedFault fault, Target target) {
    SystemUnderTest system = target.system();
    if (system.disks().isEmpty()) {
      List<NodeId> nodes = system.admin().orElseThrow().losePower(target.select(fault.nodes()));
      return new Injected("lost power", nodes, () -> target.start(nodes));
    }
    OptionalLong seed =
        fault.settings().get(DROP).equals("some")
            ? OptionalLong.of(target.random().nextLong())
            : OptionalLong.empty();
    Disks disks = system.disks().get();
    Map<NodeId, PowerLoss> losses =
        disks.losePower(target.select(fault.nodes()), seed, fault.settings().get(TELLS));
    List<NodeId> nodes = List.copyOf(losses.keySet());
    return new Injected(
        "lost power, which dropped " + PowerLoss.total(losses.values()),
        nodes,
        () -> target.start(nodes));
  }

  private static Injected flipBits(PlannedFault fault, Target target) {
    if (target.system().disks().isPresent()) {
      return damageFiles(fault, target);
    }
    List<NodeId> nodes = target.chooseForDamage(fault);
    target.markDamaged(nodes);
    Injected injected = Effects.inject(fault, target, () -> nodes);
    // A node that has found the damage may have stopped.
    return injected.then(() -> target.start(injected.victims()));
  }

  private static Injected damageFiles(PlannedFault fault, Target target) {
    List<NodeId> nodes = target.chooseForDamage(fault);
    List<NodeId> stopped = target.stop(nodes, false);
    try {
      Disks disks = target.system().disks().orElseThrow();
      Map<NodeId, String> done =
          disks.damage(nodes, fault.kind().damage().orElseThrow(), target.random());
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
