package io.mq.node.sim;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.raft.Output;
import io.mq.node.raft.Restored;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.Build;
import io.mq.node.replica.Replica;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.Refusal;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.snapshot.SnapshotDamagedException;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** A machine with a disk and a clock that runs one {@link SimProcess} after another. */
final class SimNode implements SimLinks.Receiver {

  /** After this time, the supervisor starts a node again that has refused to start. */
  private static final long RESTART_NANOS = 2 * Scheduler.SECONDS;

  private final Simulation sim;
  private final NodeId id;
  private final SimAdmission admission;
  private final DiskTimes times;

  private final long tickNanos;

  private Optional<SimProcess> process = Optional.empty();

  private int incarnation;
  private SimDisk disk;
  private DiskContents contents;

  /** The last process that ran on {@link #disk}. */
  private Optional<SimProcess> lastOnDisk = Optional.empty();

  private boolean isSwapped;
  private boolean isRefused;
  private boolean isReadmitted;
  private boolean damaged;
  private boolean repairEnds;
  private boolean wasJoinedAtStart;
  private boolean unusable;
  private boolean upgraded;
  private Build build = Build.CURRENT;

  SimNode(Simulation sim, NodeId id, double clockDrift) {
    this.sim = sim;
    this.id = id;
    this.disk = new SimDisk(sim.seeds.of("disk " + id));
    this.times =
        new DiskTimes(
            sim.scheduler,
            sim.seeds.of("disk times " + id),
            () -> sim.counters.fault(FaultKind.SLOW_DISK));
    this.contents = new DiskContents(sim);
    this.admission = new SimAdmission(sim, this);
    this.tickNanos = (long) (sim.settings.raft().tickMillis() * 1e6 * (1 + clockDrift));
  }

  NodeId id() {
    return id;
  }

  SimDisk disk() {
    return disk;
  }

  SimAdmission admission() {
    return admission;
  }

  /** Returns true while the node lacks its own disk. */
  boolean isSwapped() {
    return isSwapped;
  }

  /** Returns false for a first member, or a started one, whose storage does not count yet. */
  boolean hasJoined() {
    return hasStarted()
        ? (isUp() || wasJoinedAtStart) && replica().core().hasJoined()
        : !DiskSwaps.occursIn(sim.options) || !sim.firstMembers.isMember(id);
  }

  /** Returns true if a leader that had never met this node has repaired its empty disk. */
  boolean isReadmitted() {
    return isReadmitted;
  }

  void joined() {
    isReadmitted = replica().core().leader().isPresent();
  }

  /** Stops the node and gives it another disk. Returns what gives it its own back. */
  Runnable swapDisk(SimDisk wrong) {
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
    isRefused = false;
    isReadmitted = false;
    damaged = isWrong;
    unusable = false;
  }

  /** Ends the process of a node that a peer has rejected. A supervisor starts it again. */
  void refused(String reason) {
    Invariants.check(isSwapped, "a node with its own disk is never refused", () -> reason);
    isRefused = true;
    sim.crashed(this, false, "refused");
  }

  DiskTimes times() {
    return times;
  }

  DiskContents contents() {
    return contents;
  }

  long tickNanos() {
    return tickNanos;
  }

  boolean isUp() {
    return process.isPresent() && process.get().isUp();
  }

  /** Returns true if the node was stopped by hand: it does not restart by itself. */
  boolean isStoppedByHand() {
    return process.isPresent() && !isUp() && !sim.options.with().isEmpty();
  }

  /** Returns true if the disk is so damaged that the node cannot start. */
  boolean isUnusable() {
    return unusable || isSwapped;
  }

  /** Returns true if the disk is damaged and not yet repaired. */
  boolean isDamaged() {
    return damaged;
  }

  boolean hasStarted() {
    return process.isPresent();
  }

  boolean isUpgraded() {
    return upgraded;
  }

  /** Restarts the node with the newer version. */
  void upgrade() {
    upgraded = true;
    if (isUp()) {
      sim.crashed(this, false, "stopped for an upgrade");
    }
  }

  /** Returns the version of the last process. */
  Build build() {
    return build;
  }

  private LogSettings settings() {
    return ServerFiles.LOG.withFormatsUpTo(build.newestFormat());
  }

  SimProcess process() {
    return process.orElseThrow();
  }

  Replica replica() {
    return process().replica();
  }

  /** Starts a process, unless one is running or the disk is unusable. */
  void start() {
    if (isUp() || unusable) {
      return;
    }
    incarnation++;
    if (sim.options.has(FaultKind.UPGRADE)) {
      build = sim.assembly.build(upgraded ? SimBuild.NEWER : SimBuild.OLDER);
    }
    try {
      Disk seen = sim.assembly.disk(disk);
      Identity identity = sim.assembly.identity(seen, new Identity("simulated", id));
      if (Refusal.read(seen).isPresent()) {
        sim.trace(id, () -> "exits, because it was refused");
        sim.scheduler.after(RESTART_NANOS, this::start);
        return;
      }
      Invariants.check(!isRefused, "a refused node stays refused (lesson 26)", id::toString);
      if (!SegmentedLog.isCreated(seen)) {
        if (DiskSwaps.occursIn(sim.options)) {
          admission.create(seen);
        }
        SegmentedLog.create(seen, identity, settings(), Seeds.mix(id.number()));
      }
      Optional<Recovered.Intact> planted = sim.assembly.opened(seen, identity, settings());
      if (planted.isPresent()) {
        run(seen, identity, planted.get());
        return;
      }
      DiskRecovery.Opened opened =
          new DiskRecovery(
                  seen,
                  identity,
                  settings(),
                  sim.firstMembersAsKnownTo(id),
                  line -> sim.trace(id, () -> line))
              .open(incarnation);
      found(opened.lost());
      Invariants.check(
          identity.nodeId().equals(id),
          "a node runs only on its own directory (lesson 26)",
          id::toString);
      Restored restored =
          DiskSwaps.occursIn(sim.options)
              ? opened.restored().with(admission.start(seen, opened.snapshots()))
              : opened.restored();
      run(opened.log(), restored, opened.snapshots(), opened.queues());
    } catch (SimDisk.PowerLost e) {
      sim.crashed(this, true, "power lost during startup");
    } catch (LogRefusedException | SnapshotDamagedException e) {
      damaged(e.getMessage());
      unusable = true;
    } catch (IOException e) {
      failed(e);
    }
  }

  private void run(Disk seen, Identity identity, Recovered.Intact found) throws IOException {
    SnapshotStore snapshots = SnapshotStore.open(seen, identity, settings());
    Recovered.Intact aligned = snapshots.align(found);
    QueueState queues = SnapshotFiles.loadNewest(snapshots);
    run(aligned.log(), aligned.restored(sim.firstMembersAsKnownTo(id)), snapshots, queues);
  }

  private void run(
      SegmentedLog log, Restored restored, SnapshotStore snapshots, QueueState queues) {
    // Simulated clusters begin with this format, so that the first entries are those of clients.
    queues.apply(new Command.ChangeFormat(Formats.NEWEST), 0, 0);
    LogMirror onDisk = mirrorAfter(restored.snapshot());
    onDisk.hardState(restored.hardState());
    restored.entries().forEach(onDisk::put);
    if (damaged) {
      sim.invariants.damaged(this);
    } else {
      List<Output.Write> underWay = lastOnDisk.map(SimProcess::writesUnderWay).orElse(List.of());
      sim.invariants.recovered(this, onDisk, restored.snapshot(), underWay);
    }
    contents.found(onDisk, snapshots);
    SimProcess started = new SimProcess(sim, this, incarnation);
    process = Optional.of(started);
    lastOnDisk = process;
    wasJoinedAtStart = restored.credentials().hasJoined();
    started.run(log, restored, snapshots, queues, onDisk.copy());
  }

  /** Returns the mirror of an empty log after a snapshot. */
  LogMirror mirrorAfter(SnapshotPoint base) {
    return new LogMirror(base, sim.invariants.committedHash(base.index().value()));
  }

  /** Checks the damage found at startup. A crash may have come just after a repair. */
  private void found(Optional<String> lost) {
    if (lost.isPresent()) {
      damaged(lost.get());
    } else if (damaged && !isSwapped) {
      Invariants.check(repairEnds, "damage is detected until it is repaired", id::toString);
      repaired();
    }
    repairEnds = false;
  }

  private void damaged(String what) {
    checkHarmed(what);
    damaged = true;
  }

  /** Only a fault that flips, cuts or deletes may damage data. */
  void checkHarmed(String what) {
    if (!disk.wasHarmed() && !isSwapped) {
      throw new InvariantViolation("crashes do not damage durable data", id + ": " + what);
    }
  }

  /** The replica is repaired; its disk will be marked as undamaged. */
  void repairEnds() {
    repairEnds = true;
  }

  /** The disk is marked as undamaged. */
  void repaired() {
    damaged = isSwapped;
    sim.counters.repairs++;
  }

  /** Stops the node after a disk failure. */
  void failed(IOException failure) {
    sim.trace(id, () -> "disk: " + failure.getMessage());
    boolean powerLost = isPowerLoss(failure);
    sim.crashed(this, powerLost, powerLost ? "power lost during a write" : failure.getMessage());
  }

  /** Returns true if the machine lost power, rather than its disk failing. */
  static boolean isPowerLoss(IOException failure) {
    return failure instanceof SimDisk.PowerLost || failure.getCause() instanceof SimDisk.PowerLost;
  }

  /** Kills the process and, if {@code powerLost}, loses unforced data. */
  void crash(boolean powerLost) {
    process.ifPresent(SimProcess::die);
    if (powerLost) {
      disk.losePower();
    } else {
      disk.processDied();
    }
  }

  void freezeUntil(long nanos) {
    if (isUp()) {
      process().freezeUntil(nanos);
    }
  }

  private boolean isConnected(NodeId peer) {
    return !DiskSwaps.occursIn(sim.options) || admission.connect(sim.node(peer));
  }

  @Override
  public void received(NodeId from, ByteBuffer message) {
    if (isUp() && isConnected(from)) {
      sim.recorder.arrived(id, from, message);
      process().event(() -> replica().received(from, message));
    } else {
      sim.recorder.lost(sim.scheduler.cause(), from);
    }
  }

  @Override
  public void receivedDigests(NodeId from, ByteBuffer report) {
    if (isUp() && isConnected(from)) {
      process().event(() -> replica().received(from, report));
    }
  }

  @Override
  public void linkUp(NodeId peer) {
    if (isUp() && (sim.links.isCut(id, peer) || isConnected(peer))) {
      int newestFormat = sim.node(peer).build().newestFormat();
      process()
          .event(
              () -> {
                replica().supports(peer, newestFormat);
                replica().wantsDigests(peer);
                replica().linkUp(peer);
              });
    }
  }

  @Override
  public void linkDown(NodeId peer) {
    if (isUp()) {
      sim.trace(id, () -> "link to " + peer + " is down");
      process().event(() -> replica().linkDown(peer));
    }
  }
}
