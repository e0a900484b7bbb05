package io.mq.node.sim.operator;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.raft.Output;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.Build;
import io.mq.node.replica.LogTask;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.identity.Decision;
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.Refusal;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Machine;
import io.mq.node.sim.machine.SimDisk;
import io.mq.node.sim.machine.SimProcess;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** A simulated server, whose supervisor starts a node on whatever disk is mounted. */
final class Server extends Machine {

  private static final ReplicaSettings SETTINGS =
      ReplicaSettings.DEFAULT.with(new ReplicaSettings.SnapshotSettings(Long.MAX_VALUE, 60));

  private static final long RESTART_MILLIS = 400;
  private static final int ORDERS = 6;

  /** The directory that is there when no disk is mounted. */
  final Volume bare;

  ServerFiles files;

  /** What the next process runs. */
  Release release;

  /** Whether a script sends the order to found a cluster to each process that starts. */
  boolean hasBootScript;

  /** The disk that belongs to this server. */
  Volume own;

  /**
   * Whether the cluster may have taken another disk for its own: one was mounted before the node
   * had joined, or has joined in its place. The operator may then have to replace the server.
   */
  boolean isAmbiguous;

  /** Whether the disk with which it joined was emptied. */
  boolean isLost;

  private final Site site;
  private final Function<NodeId, Server> servers;
  private final RandomGenerator random;
  private Volume mounted;
  private boolean isOn = true;
  private boolean isStarting;

  // What the current process has done.
  private LogIndex applied = LogIndex.ZERO;
  private boolean hadEntries;
  private boolean isScripted;

  Server(
      Site site, Function<NodeId, Server> servers, NodeId id, ServerFiles files, Release release) {
    super(site, id, SETTINGS.raft().tickMillis() * Scheduler.MILLIS);
    this.site = site;
    this.servers = servers;
    this.files = files;
    this.release = release;
    this.random = site.seeds.of("supervisor of server " + id);
    this.bare = blank();
    this.own = blank();
    this.mounted = own;
    startSoon();
  }

  Volume blank() {
    return new Volume(new SimDisk(random));
  }

  Volume mounted() {
    return mounted;
  }

  boolean hasOwnDisk() {
    return mounted.equals(own);
  }

  /** Returns true if its disk has all that it has promised, and its peers accept it. */
  boolean isWhole() {
    return own.hasJoined && !isLost && !isAmbiguous;
  }

  /** Returns true if the node does not start on its own disk. */
  boolean isRefused() {
    return own.disk.settledFiles().contains(Refusal.FILE);
  }

  @Override
  public SimDisk disk() {
    return mounted.disk;
  }

  /** Returns the process, if one runs. */
  Optional<SimProcess> running() {
    return isUp() ? Optional.of(process()) : Optional.empty();
  }

  boolean leads() {
    return isUp() && process().core().role() == RoleName.LEADER;
  }

  /** Returns true if the node has a leader, and accepts or redirects requests. */
  boolean serves() {
    return isUp() && process().core().leader().isPresent() && !process().hasDiverged();
  }

  boolean hasEntries() {
    return isUp() && !process().core().lastTerm().equals(Term.ZERO);
  }

  /** Stops the node and mounts a disk, on which the supervisor starts it again. */
  void mount(Volume volume) {
    exited(false, "stopped");
    mounted.disk.losePowerAfter(-1);
    mounted = volume;
  }

  void switchOff() {
    isOn = false;
    mount(own);
  }

  private void startSoon() {
    if (isOn && !isStarting) {
      isStarting = true;
      site.within(RESTART_MILLIS, random, this::start);
    }
  }

  private void start() {
    isStarting = false;
    if (isOn) {
      ReplicaSettings settings = SETTINGS.with(site.assembly.build(release.build()));
      // The links lose their only fault when the operator starts to put things right.
      boolean hasFaults = site.links.has(FaultKind.DELAY);
      boot(files.initial(), Bootstrap.ORDERED, settings, hasFaults);
    }
  }

  @Override
  protected DataDirectory open(Disk disk, DataDirectory.Setup setup, RandomGenerator chance)
      throws IOException {
    if (!files.backup().isEmpty()) {
      DataDirectory.restore(disk, setup, files, chance);
    } else if (!SegmentedLog.isCreated(disk)
        && !disk.list().stream().allMatch(DataDirectory::isLeftover)) {
      throw new IOException("the directory has a part of a backup");
    }
    DataDirectory data = super.open(disk, setup, chance);
    if (release != Release.WITHOUT_FOUNDING) {
      return data;
    }
    data.peers().admitted(Founding.UNKNOWN);
    data.opened().log().close();
    return super.open(disk, setup, chance);
  }

  @Override
  protected void opened(DataDirectory data) {
    isScripted = false;
    if (!mounted.hasJoined && data.peers().hasJoined()) {
      joined(); // The last process lost power while it recorded that.
    }
  }

  @Override
  protected void started() {
    SimProcess node = process();
    applied = node.replica().appliedIndex();
    hadEntries = hasEntries();
    site.trace(id(), () -> "started: " + node.core().status().describe());
    if (hasBootScript) {
      site.scheduler.after(0, () -> runBootScript(node, ORDERS));
    }
  }

  /** Repeats the order, because a node takes it only when it has met the other founders. */
  private void runBootScript(SimProcess node, int orders) {
    if (orders > 0 && node.isUp()) {
      isScripted = true;
      node.event(() -> node.replica().found(_ -> {}));
      site.within(RESTART_MILLIS, random, () -> runBootScript(node, orders - 1));
    }
  }

  @Override
  public void exited(boolean powerLost, String why) {
    stop(powerLost, why, true);
    startSoon();
  }

  @Override
  protected void staysRefused() {
    exited(false, "it was refused");
  }

  @Override
  protected void cannotStart(String why) {
    exited(false, why);
  }

  @Override
  protected void isTooOld(Build.TooOldException failure) {
    exited(false, failure.getMessage());
  }

  @Override
  protected void stepped() {
    RaftCore core = process().core();
    mounted.hasId = process().data().peers().founding().id() != 0;
    mounted.voters = core.configuration().voters().size();
    if (!mounted.hasJoined) {
      if (core.leader().map(servers).filter(Server::isInOrderedCluster).isPresent()) {
        joinOrderedCluster();
      }
      if (process().data().peers().hasJoined()) {
        joined();
      }
    }
    if (!replica().appliedIndex().equals(applied) && !mounted.isOfOtherCluster) {
      applied = replica().appliedIndex();
      site.invariants.applied(id(), applied.value(), replica().queues().stateHash());
      site.invariants.identified(id(), replica().queues().identity().id());
    }
  }

  private boolean isInOrderedCluster() {
    return isUp() && mounted.isOfOrderedCluster;
  }

  private void joinOrderedCluster() {
    mounted.isOfOtherCluster = true;
    mounted.isOfOrderedCluster = true;
  }

  private void joined() {
    mounted.hasJoined = true;
    isAmbiguous |= hasOwnDisk() && mounted.isOfOrderedCluster;
    if (!hasOwnDisk() && !mounted.isOfOtherCluster) {
      isAmbiguous = true;
      own = mounted;
    }
  }

  @Override
  protected void submits(LogTask task) {
    if (task instanceof LogTask.StartAfter(SnapshotPoint point, boolean _)) {
      hadEntries |= !point.term().equals(Term.ZERO);
    } else if (task instanceof LogTask.Append(Output.Write write)
        && !hadEntries
        && !write.entries().isEmpty()) {
      hadEntries = true;
      // A leader that begins a log founds a cluster.
      mounted.isOfOtherCluster |= leads() && site.invariants.isFounded();
    }
  }

  @Override
  protected ReplicaEvent observed(ReplicaEvent event) {
    if (event instanceof ReplicaEvent.Diverged(Divergence finding)) {
      check(
          finding.kind() == Divergence.Kind.DISPLACED, OperatorInvariants.AGREEMENT, finding::text);
      mounted.votersWhenDisplaced = process().core().configuration().voters().size();
    } else if (event instanceof ReplicaEvent.RoleChanged && leads()) {
      site.counters.elections++;
    } else if (event instanceof ReplicaEvent.Decided(Decision.Joined(boolean isFounder))) {
      if (isFounder && isScripted) {
        joinOrderedCluster();
      }
    } else if (event instanceof ReplicaEvent.Decided(Decision.Admitted _)
        && release == Release.WITHOUT_FOUNDING) {
      return new ReplicaEvent.Decided(new Decision.Admitted(Founding.UNKNOWN));
    }
    return event;
  }

  /** Returns the state in a few words. */
  String describe() {
    return running().map(node -> node.core().status().describe()).orElse(id() + " down");
  }
}
