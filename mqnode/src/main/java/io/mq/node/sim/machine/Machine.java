package io.mq.node.sim.machine;

import io.mq.node.raft.Configuration;
import io.mq.node.replica.Build;
import io.mq.node.replica.LogTask;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.snapshot.SnapshotDamagedException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A computer that runs one {@link SimProcess} after another. Each kind of run has its own subclass,
 * which supplies disks and settings, restarts the node, and checks what it does.
 */
public abstract class Machine {

  /** So small that even short runs fill many segments. */
  private static final LogSettings SMALL_LOG = new LogSettings(16 << 10, 2 << 10, 8 << 10);

  final World world;
  public final DiskTimes times;
  final long tickNanos;

  private final NodeId id;
  private final RandomGenerator random;
  private Optional<SimProcess> last = Optional.empty();
  private int starts;

  public Machine(World world, NodeId id, long tickNanos) {
    this.world = world;
    this.id = id;
    this.tickNanos = tickNanos;
    this.random = world.seeds.of("storage of " + id);
    this.times =
        new DiskTimes(
            world.scheduler,
            world.seeds.of("disk times " + id),
            () -> world.counters.fault(FaultKind.SLOW_DISK));
  }

  /** Returns the address of a node. Nothing listens there. */
  public static MemberAddress address(NodeId node) {
    return new MemberAddress("http://" + node + ":1", "http://" + node + ":2");
  }

  /** Returns the name of the node. */
  public final NodeId id() {
    return id;
  }

  /** Returns true if a process has ever run. */
  public final boolean hasStarted() {
    return last.isPresent();
  }

  /** Returns true if a process runs. */
  public final boolean isUp() {
    return hasStarted() && process().isUp();
  }

  /** Returns the process that runs, or that ran last. */
  public final SimProcess process() {
    return last.orElseThrow();
  }

  /** Returns the replica of that process. */
  public final Replica replica() {
    return process().replica();
  }

  /** Returns the disk that is mounted. */
  public abstract SimDisk disk();

  /**
   * Starts a node on the disk, as {@code mqnode} does.
   *
   * @param initial the members in its configuration file
   * @param mayLosePower whether the first moments of a new directory may be cut short
   */
  protected final void boot(
      Configuration initial, Bootstrap bootstrap, ReplicaSettings settings, boolean mayLosePower) {
    starts++;
    if (mayLosePower && disk().list().isEmpty() && random.nextInt(4) == 0) {
      disk().losePowerAfter(random.nextInt(80));
    }
    try {
      Disk seen = world.assembly.disk(disk());
      Identity identity = world.assembly.identity(seen, new Identity("simulated", id));
      LogSettings log = SMALL_LOG.withFormatsUpTo(settings.build().newestFormat());
      world.assembly.beforeOpening(seen, identity, log);
      AdmissionRules rules = world.assembly.admissionRules();
      DataDirectory data =
          open(seen, new DataDirectory.Setup(identity, initial, bootstrap, log, rules), random);
      world.admissions.started(id, disk());
      opened(data);
      last = Optional.of(new SimProcess(this, data, starts));
      process().start(settings);
    } catch (DataDirectory.RefusedException e) {
      staysRefused();
    } catch (LogRefusedException | SnapshotDamagedException e) {
      cannotStart(e.getMessage());
    } catch (IOException e) {
      failed(e);
    }
  }

  /** Opens the data directory, or creates it. */
  protected DataDirectory open(Disk disk, DataDirectory.Setup setup, RandomGenerator chance)
      throws IOException {
    return DataDirectory.open(disk, "data", setup, chance, line -> world.trace(id, () -> line));
  }

  /** Stops the node after a disk failure. */
  final void failed(IOException failure) {
    world.trace(id, () -> "disk: " + failure.getMessage());
    boolean powerLost = SimDisk.isPowerLoss(failure);
    exited(powerLost, powerLost ? "power lost during a write" : failure.getMessage());
  }

  /**
   * Kills the process and, if {@code powerLost}, loses unforced data.
   *
   * @param isNoticed true if its connections are closed, which tells the other nodes
   */
  public final void stop(boolean powerLost, String why, boolean isNoticed) {
    world.recorder.stopped(id, powerLost, why);
    world.counters.crashes += isUp() ? 1 : 0;
    last.ifPresent(SimProcess::die);
    if (powerLost) {
      disk().losePower();
    } else {
      disk().processDied();
    }
    world.network.stopped(id, isNoticed);
  }

  /** Stops the node, and lets the supervisor start it again. */
  public abstract void exited(boolean powerLost, String why);

  /** The node does not start, because a peer has refused this disk earlier. */
  protected abstract void staysRefused();

  /** The node does not start, because the disk is another node's, too new, or damaged. */
  protected abstract void cannotStart(String why);

  /** The directory is open, and a process is about to run on it. */
  protected abstract void opened(DataDirectory data);

  /** The process has started. */
  protected abstract void started();

  /** The process has handled an event. */
  protected abstract void stepped();

  /** The replica reports an event. Returns it as the node's release would see it. */
  protected abstract ReplicaEvent observed(ReplicaEvent event);

  /** The replica hands work to its disk. */
  protected abstract void submits(LogTask task);

  /** The disk has made that work durable. */
  protected void finished(LogTask task) {}

  /** The replica sends a message. */
  protected void sends(NodeId to, ByteBuffer message) {}

  /** The snapshot thread reports an event. */
  protected void snapshotted(SnapshotEvent event) {}

  /** The log has an entry that the node's release cannot apply. */
  protected void isTooOld(Build.TooOldException failure) {
    throw failure;
  }
}
