package io.mq.node.sim.cluster;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.queue.command.Command;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Restored;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.Build;
import io.mq.node.replica.LogTask;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.identity.Decision;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Machine;
import io.mq.node.sim.machine.SimDisk;
import io.mq.node.sim.machine.SimProcess;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.storage.Damage;
import io.mq.node.storage.LogEnd;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** A machine of a {@link SimCluster}. It mirrors the log, so that every step can be checked. */
public final class SimNode extends Machine {

  /** After this time, the supervisor starts a node again that has refused to start. */
  private static final long RESTART_NANOS = 2 * Scheduler.SECONDS;

  private final SimCluster sim;

  private SimDisk disk;
  private DiskContents contents;
  private LogMirror written;
  private RoleName knownRole = RoleName.FOLLOWER;

  /** The last process that ran on {@link #disk}. */
  private Optional<SimProcess> lastOnDisk = Optional.empty();

  private boolean isSwapped;
  private boolean isReadmitted;
  private boolean damaged;
  private boolean repairEnds;
  private boolean wasJoinedAtStart;
  private boolean unusable;
  private boolean upgraded;
  private Build build = Build.CURRENT;

  SimNode(SimCluster sim, NodeId id, double clockDrift) {
    super(sim, id, (long) (sim.settings.raft().tickMillis() * 1e6 * (1 + clockDrift)));
    this.sim = sim;
    this.disk = new SimDisk(sim.seeds.of("disk " + id));
    this.contents = new DiskContents(sim);
  }

  @Override
  public SimDisk disk() {
    return disk;
  }

  /** Returns true while the node lacks its own disk. */
  public boolean isSwapped() {
    return isSwapped;
  }

  /** Returns false for a first member, or a started one, whose storage does not count yet. */
  public boolean hasJoined() {
    return hasStarted()
        ? (isUp() || wasJoinedAtStart) && process().data().standing().hasJoined()
        : !sim.options.swapsDisks() || !sim.firstMembers.isMember(id());
  }

  /** Returns true if a leader that had never met this node has repaired its empty disk. */
  boolean isReadmitted() {
    return isReadmitted;
  }

  /** Stops the node and gives it another disk. Returns what gives it its own back. */
  public Runnable swapDisk(SimDisk wrong) {
    sim.crashed(this, false, "stopped for another disk");
    SimDisk own = disk;
    DiskContents ownContents = contents;
    Optional<SimProcess> lastOnOwn = lastOnDisk;
    use(wrong, new DiskContents(sim), Optional.empty(), true);
    return () -> {
      sim.crashed(this, false, "stopped for its own disk");
      use(own, ownContents, lastOnOwn, false);
    };
  }

  private void use(
      SimDisk next, DiskContents expected, Optional<SimProcess> last, boolean isWrong) {
    disk = next;
    contents = expected;
    lastOnDisk = last;
    isSwapped = isWrong;
    isReadmitted = false;
    damaged = isWrong;
    unusable = false;
  }

  DiskContents contents() {
    return contents;
  }

  /** Returns the log as written, forced or not. */
  public LogMirror written() {
    return written;
  }

  /** Returns true if the node runs, and was the leader after its last step. */
  public boolean leads() {
    return isUp() && knownRole == RoleName.LEADER;
  }

  RoleName knownRole() {
    return knownRole;
  }

  void knownRole(RoleName role) {
    knownRole = role;
  }

  /** Returns true if the node was stopped by hand: it does not restart by itself. */
  public boolean isStoppedByHand() {
    return hasStarted() && !isUp() && !sim.options.with().isEmpty();
  }

  /** Returns true if the disk is so damaged that the node cannot start. */
  public boolean isUnusable() {
    return unusable || isSwapped;
  }

  /** Returns true if the disk is damaged and not yet repaired. */
  public boolean isDamaged() {
    return damaged;
  }

  public boolean isUpgraded() {
    return upgraded;
  }

  /** Restarts the node with the newer version. */
  public void upgrade() {
    upgraded = true;
    if (isUp()) {
      sim.crashed(this, false, "stopped for an upgrade");
    }
  }

  /** Returns the version of the last process. */
  public Build build() {
    return build;
  }

  /** Starts a process, unless one is running or the disk is unusable. */
  public void start() {
    if (isUp() || unusable) {
      return;
    }
    if (sim.options.has(FaultKind.UPGRADE)) {
      build = sim.assembly.build(upgraded ? SimBuild.NEWER : SimBuild.OLDER);
    } else {
      build = sim.assembly.build(Build.CURRENT);
    }
    // Nodes that join later know nothing of the cluster.
    boot(
        sim.firstMembers.isMember(id()) ? sim.firstMembers : Configuration.of(List.of()),
        sim.bootstrap,
        sim.settings.withAnswersUpTo(maxAnswerBytes()).with(build),
        sim.links.has(FaultKind.CRASH_IN_DISK_OPERATION));
  }

  /**
   * Returns the limit on remembered answers. In one of three runs it is so low that clients are
   * often refused, and differs between nodes.
   */
  private long maxAnswerBytes() {
    return sim.seeds.of("answer bounds").nextInt(3) == 0
        ? sim.seeds.of("answer bound of " + id()).nextLong(400, 2_000)
        : Long.MAX_VALUE;
  }

  @Override
  public void exited(boolean powerLost, String why) {
    sim.crashed(this, powerLost, why);
  }

  @Override
  protected void staysRefused() {
    sim.trace(id(), () -> "exits, because it was refused");
    sim.scheduler.after(RESTART_NANOS, this::start);
  }

  @Override
  protected void cannotStart(String why) {
    damaged(why);
    unusable = true;
  }

  @Override
  protected void opened(DataDirectory data) {
    found(data.opened().lost());
    check(
        data.setup().identity().nodeId().equals(id()),
        "a node runs only on its own directory (lesson 26)",
        id()::toString);
    // Simulated clusters begin with this format, so that the first entries are those of clients.
    int format = Math.min(Formats.NEWEST, build().newestFormat());
    data.opened().queues().apply(new Command.ChangeFormat(format), 0, 0);
    Restored restored = data.opened().restored();
    LogMirror onDisk = mirrorAfter(restored.snapshot());
    onDisk.hardState(restored.hardState());
    restored.entries().forEach(onDisk::put);
    if (damaged) {
      sim.invariants.damaged(this);
    } else {
      List<Output.Write> underWay = lastOnDisk.map(SimProcess::writesUnderWay).orElse(List.of());
      sim.invariants.recovered(this, onDisk, restored.snapshot(), underWay);
    }
    contents.found(onDisk, data.opened().snapshots());
    written = onDisk.copy();
    knownRole = RoleName.FOLLOWER;
    wasJoinedAtStart = data.peers().hasJoined();
  }

  @Override
  protected void started() {
    lastOnDisk = Optional.of(process());
    sim.invariants.started(this);
    sim.recorder.started(process(), () -> "started with " + written);
  }

  /** Returns the mirror of an empty log after a snapshot. */
  private LogMirror mirrorAfter(SnapshotPoint base) {
    return new LogMirror(base, sim.invariants.committedHash(base.index().value()));
  }

  /** Checks the damage found at startup. A crash may have come just after a repair. */
  private void found(Optional<String> lost) {
    if (lost.isPresent()) {
      damaged(lost.get());
    } else if (damaged && !isSwapped) {
      check(repairEnds, "damage is detected until it is repaired", id()::toString);
      repaired();
    }
    repairEnds = false;
  }

  private void damaged(String what) {
    checkHarmed(what);
    damaged = true;
  }

  /** Only a fault that flips, cuts or deletes may damage data. */
  private void checkHarmed(String what) {
    if (!disk.wasHarmed() && !isSwapped) {
      throw new InvariantViolation("crashes do not damage durable data", id() + ": " + what);
    }
  }

  private void repaired() {
    damaged = isSwapped;
    sim.counters.repairs++;
  }

  public void freezeUntil(long nanos) {
    if (isUp()) {
      process().freezeUntil(nanos);
    }
  }

  @Override
  protected void stepped() {
    boolean led = leads();
    sim.invariants.stepped(this);
    if (leads() && !led) {
      sim.onElection.accept(this);
    }
  }

  @Override
  protected void submits(LogTask task) {
    if (task instanceof LogTask.Append(Output.Write write)) {
      sim.invariants.writing(this, write);
      written.write(write);
      sim.invariants.written(this, write);
      sim.recorder.writing(id(), write.entries());
    } else if (task instanceof LogTask.StartAfter(var point, boolean keepsSuffix) && !keepsSuffix) {
      HardState hardState = written.hardState();
      written = mirrorAfter(point);
      written.hardState(hardState);
      sim.recorder.restarted(id(), point.index().value());
    } else if (task instanceof LogTask.Repaired) {
      repairEnds = true;
    }
  }

  @Override
  protected void finished(LogTask task) {
    if (task instanceof LogTask.Append(Output.Write write)) {
      contents.log().write(write);
    } else if (task instanceof LogTask.StartAfter(var point, boolean keepsSuffix) && !keepsSuffix) {
      contents.startsAfter(mirrorAfter(point));
    } else if (task instanceof LogTask.Repaired) {
      repaired();
    }
  }

  @Override
  protected void sends(NodeId to, ByteBuffer message) {
    sim.invariants.sending(this, to, message);
  }

  @Override
  protected ReplicaEvent observed(ReplicaEvent event) {
    // A true difference is caught at the step that makes it, so this alarm would be false.
    check(
        !(event instanceof ReplicaEvent.Diverged),
        "no node finds that its state differs",
        event::describe);
    if (event instanceof ReplicaEvent.Decided(Decision.Joined _)) {
      isReadmitted = replica().core().leader().isPresent();
    } else if (event instanceof ReplicaEvent.Decided(Decision.Refused _)) {
      check(isSwapped, "a node with its own disk is never refused", event::describe);
    }
    return event;
  }

  @Override
  protected void snapshotted(SnapshotEvent event) {
    if (event instanceof SnapshotEvent.Taken) {
      sim.counters.snapshots++;
    } else if (event instanceof SnapshotEvent.Damaged(List<Damage> files)) {
      // A crash during the creation of a directory may leave it without log-end.
      files.stream()
          .filter(damage -> !damage.file().equals(LogEnd.FILE))
          .forEach(damage -> checkHarmed(damage.describe()));
    } else if (event instanceof SnapshotEvent.Unusable(NodeId _, String what)) {
      checkHarmed(what);
    }
  }
}
