package io.mq.node.sim.cluster;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftSettings;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.engine.Seeds;
import io.mq.node.sim.journal.Recorder;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.machine.World;
import io.mq.node.sim.plan.Counters;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The machines of one cluster, whose every step is compared with one history. */
public final class SimCluster extends World {

  /** Limits so low that runs reach them often. */
  static final int MAX_APPEND_BYTES = 2 << 10;

  static final int MAX_APPLY_BYTES = 4 << 10;

  /** The log may use what the queues do not need of this. */
  private static final long MAX_QUEUE_BYTES = 100_000;

  /** Disk size in runs with full disks, too small for the whole log of a long run. */
  public static final long SMALL_DISK_BYTES = 1 << 20;

  /**
   * The bytes between snapshots in runs with stragglers, and what their files may have to spare.
   */
  private static final long SNAPSHOT_BYTES = 4 << 10;

  private static final long CONVERGE_NANOS = 30 * Scheduler.SECONDS;
  private static final long POLL_NANOS = 20 * Scheduler.MILLIS;

  public final SimOptions options;
  public final ReplicaSettings settings;

  /** See {@link Assembly#leavesStragglers}. */
  public final boolean hasStragglers;

  public final List<NodeId> ids = new ArrayList<>();
  public final List<SimNode> nodes = new ArrayList<>();
  public final Configuration firstMembers;
  public final Bootstrap bootstrap;
  public final Invariants invariants;

  /** Gets each node that is elected. */
  public Consumer<SimNode> onElection = _ -> {};

  private final RandomGenerator restarts;
  private boolean healed;

  public SimCluster(SimOptions options, Assembly assembly, Scheduler scheduler, Recorder recorder) {
    super(
        scheduler,
        recorder,
        new Seeds(options.seed()),
        assembly,
        new Counters(),
        options.machines(),
        options.network(),
        options.faults());
    this.options = options;
    ReplicaSettings drawn =
        withSmallLogs(
            seeds,
            settings(options, assembly)
                .with(snapshots(seeds, assembly, options.profile() == Profile.DEMO)));
    this.hasStragglers =
        !drawn.snapshots().equals(SnapshotSettings.NEVER)
            && assembly.leavesStragglers(seeds.of("stragglers").nextInt(3) == 0);
    this.settings =
        hasStragglers
            ? drawn.with(new SnapshotSettings(SNAPSHOT_BYTES, drawn.snapshots().everyEntries()))
            : drawn;
    this.restarts = seeds.of("restarts");
    // Two of three runs with wrong disks have the settings of servers.
    Bootstrap careful = seeds.of("founders").nextInt(3) != 0 ? Bootstrap.ALL : Bootstrap.MAJORITY;
    this.bootstrap = options.swapsDisks() ? careful : Bootstrap.NEW;
    RandomGenerator drifts = seeds.of("clock drift");
    for (int i = 1; i <= options.machines(); i++) {
      ids.add(new NodeId(i));
    }
    this.firstMembers = Configuration.of(ids.subList(0, options.nodes()));
    for (NodeId id : ids) {
      double drift = (drifts.nextDouble() - 0.5) * 0.3;
      SimNode node = new SimNode(this, id, options.has(FaultKind.CLOCK_DRIFT) ? drift : 0);
      if (options.has(FaultKind.FULL_DISK) && assembly.takesSnapshots()) {
        node.disk().capacityBytes(SMALL_DISK_BYTES);
      }
      nodes.add(node);
    }
    if (options.has(FaultKind.CLOCK_DRIFT)) {
      counters.fault(FaultKind.CLOCK_DRIFT);
    }
    this.invariants =
        new Invariants(nodes, firstMembers, counters, options.load().maxUncommittedBytes());
  }

  private static ReplicaSettings settings(SimOptions options, Assembly assembly) {
    RaftSettings base = RaftSettings.DEFAULT;
    RaftSettings raft =
        new RaftSettings(
            base.tickMillis(),
            base.heartbeatTicks(),
            base.electionTicksMin(),
            base.electionTicksMax(),
            MAX_APPEND_BYTES,
            4 * MAX_APPEND_BYTES,
            options.load().maxUncommittedBytes(),
            MAX_APPLY_BYTES);
    return new ReplicaSettings(assembly.settings(raft), 64, 16);
  }

  /** Two of three runs take snapshots, at random intervals. */
  private static SnapshotSettings snapshots(Seeds seeds, Assembly assembly, boolean isDemo) {
    RandomGenerator random = seeds.of("snapshot settings");
    if (random.nextInt(3) == 0 || !assembly.takesSnapshots() || isDemo) {
      return SnapshotSettings.NEVER;
    }
    return new SnapshotSettings(Long.MAX_VALUE, random.nextLong(5, 100));
  }

  /** In one of four runs with snapshots, only the size of the log triggers them. */
  private static ReplicaSettings withSmallLogs(Seeds seeds, ReplicaSettings settings) {
    RandomGenerator random = seeds.of("log memory");
    if (settings.snapshots().equals(SnapshotSettings.NEVER) || random.nextInt(4) != 0) {
      return settings;
    }
    return settings
        .with(SnapshotSettings.NEVER)
        .withQueuesUpTo(MAX_QUEUE_BYTES)
        .withLogUpTo(random.nextLong(20_000, 60_000));
  }

  public SimNode node(NodeId id) {
    return nodes.get(id.number() - 1);
  }

  /** Returns the leader with the latest term. */
  public Optional<SimNode> leader() {
    return nodes.stream()
        .filter(SimNode::leads)
        .max(Comparator.comparing(n -> n.replica().core().term()));
  }

  /** Lets nodes restart quickly from now on. */
  public void heal() {
    healed = true;
  }

  /** Stops a node's process or machine and schedules its restart. */
  public void crashed(SimNode node, boolean powerLost, String why) {
    node.stop(powerLost, why, !powerLost || restarts.nextBoolean());
    long downMillis = restarts.nextInt(4) == 0 ? 3_000 : 300;
    scheduler.after(
        restarts.nextLong(10, healed ? 100 : downMillis) * Scheduler.MILLIS, node::start);
  }

  /** Runs the simulation until a condition holds, which it must within the usual time. */
  public void await(BooleanSupplier condition, String invariant) {
    await(CONVERGE_NANOS, condition, invariant);
  }

  public void await(long withinNanos, BooleanSupplier condition, String invariant) {
    long deadline = scheduler.nowNanos() + withinNanos;
    while (!condition.getAsBoolean()) {
      if (scheduler.nowNanos() >= deadline) {
        throw new InvariantViolation(
            invariant, "not within " + withinNanos / Scheduler.SECONDS + " s: " + statuses());
      }
      scheduler.runUntil(scheduler.nowNanos() + POLL_NANOS);
    }
  }

  private String statuses() {
    StringBuilder text = new StringBuilder();
    for (SimNode node : nodes) {
      text.append(node.isUp() ? node.replica().core().status().describe() : node.id() + " down");
      text.append("; ");
    }
    return text.toString();
  }

  /** Waits until there is a leader and every usable member has applied its whole log. */
  public void awaitConvergence() {
    await(this::hasConverged, "without faults the cluster converges");
  }

  public boolean hasConverged() {
    Optional<SimNode> leader = nodes.stream().filter(SimNode::leads).findAny();
    if (leader.isEmpty()) {
      return false;
    }
    long last = leader.get().written().lastIndex();
    Configuration members = leader.get().replica().core().configuration();
    return !members.isJoint()
        && nodes.stream()
            .filter(node -> members.isMember(node.id()) && !node.isUnusable())
            .allMatch(node ->
                node.isUp() && !node.isDamaged() && node.replica().appliedIndex().value() == last);
  }
}
