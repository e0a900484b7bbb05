package io.mq.node.sim;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Bootstrap;
import io.mq.node.raft.Credentials;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Founding;
import io.mq.node.raft.Greeting;
import io.mq.node.raft.Input;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.Build;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.Identity;
import io.mq.node.storage.KnownPeers;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Origin;
import io.mq.node.storage.Refusal;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A node on a simulated server. Unlike a {@link SimProcess}, it may run on any disk and with any
 * configuration, so nothing compares its log with that of others.
 */
final class ServerProcess implements SimWriter.Owner, SimSnapshots.Owner, ReplicaEnvironment {

  /** The server that runs the process. */
  interface Host extends Links {

    /** The process has ended by itself. */
    void exited(boolean powerLost, String why);

    /** The node has recorded that its disk counts. */
    void joined();

    /** Returns true if a peer runs in a cluster that a boot script has founded. */
    boolean isInOrderedCluster(NodeId peer);

    /** What the node tells its peers has changed. */
    void greetAgain();
  }

  private static final ReplicaSettings SETTINGS =
      ReplicaSettings.DEFAULT.with(new SnapshotSettings(Long.MAX_VALUE, 60));

  private static final long TICK_NANOS = SETTINGS.raft().tickMillis() * Scheduler.MILLIS;

  private final Site site;
  private final NodeId id;
  private final Volume volume;
  private final Release release;
  private final Build build;
  private final Optional<Divergence> divergence;
  private final Host host;
  private final KnownPeers peers;
  private final SimWriter writer;
  private final SimSnapshots snapshots;
  private final Replica replica;
  private LogIndex applied;
  private boolean hasEntries;
  private boolean isScripted;
  private boolean isAlive = true;

  /** Opens a data directory. */
  ServerProcess(
      Site site,
      Identity identity,
      Volume volume,
      Release release,
      Host host,
      RandomGenerator random)
      throws IOException {
    this.site = site;
    this.id = identity.nodeId();
    this.volume = volume;
    this.release = release;
    this.build = site.assembly().build(release.build());
    this.divergence = Divergence.read(volume.disk);
    this.host = host;
    LogSettings settings = ServerFiles.LOG.withFormatsUpTo(build.newestFormat());
    Origin origin = Origin.read(volume.disk).orElseThrow(() -> new IOException("no origin"));
    peers = KnownPeers.open(volume.disk);
    DiskRecovery.Opened opened =
        new DiskRecovery(volume.disk, identity, settings, origin.initial(), _ -> {})
            .open(random.nextLong());
    Credentials credentials = peers.start(origin, random.nextLong(), Bootstrap.ORDERED);
    if (release == Release.WITHOUT_FOUNDING) {
      peers.admitted(Founding.UNKNOWN);
      credentials = peers.start(origin, random.nextLong(), Bootstrap.ORDERED);
    }
    Scheduler scheduler = site.scheduler();
    writer =
        new SimWriter(scheduler, opened.log(), new DiskTimes(scheduler, random, () -> {}), this);
    snapshots =
        new SimSnapshots(
            scheduler, random, opened.snapshots(), this::send, it -> replica().handle(it), this);
    replica =
        new Replica(
            id,
            SETTINGS.with(build),
            opened.restored().with(credentials),
            opened.queues(),
            random,
            site.assembly().environment(id, this, _ -> {}),
            site.assembly().rules());
    applied = replica.appliedIndex();
    hasEntries = hasEntries();
    snapshots.start();
    scheduler.after(TICK_NANOS, this::tick);
  }

  Replica replica() {
    return replica;
  }

  RaftCore core() {
    return replica.core();
  }

  Volume volume() {
    return volume;
  }

  Formats formats() {
    return new Formats(replica.queues().format(), build.newestFormat());
  }

  /** Returns the id of the founding on this node's disk, or 0. */
  long foundingId() {
    return peers.founding().id();
  }

  /** Returns true if this node has a leader, and accepts or redirects requests. */
  boolean serves() {
    return core().leader().isPresent() && replica.status().divergence().isEmpty();
  }

  /** Takes a boot script's order to found a cluster. */
  void order() {
    isScripted = true;
    run(() -> replica.found(_ -> {}));
  }

  boolean leads() {
    return core().role() == RoleName.LEADER;
  }

  boolean hasEntries() {
    return !core().status().lastTerm().equals(Term.ZERO);
  }

  /** Reads all messages without taking them. Gives no answer if that fails. */
  void peek(Consumer<List<String>> reader) {
    Consumer<Answer> client =
        answer -> {
          if (answer instanceof Answer.Done(Result.Messages(var messages))) {
            reader.accept(messages.stream().map(message -> message.body().text()).toList());
          } else if (answer instanceof Answer.Done) {
            reader.accept(List.of());
          }
        };
    Query all = new Query.Peek(ServerFiles.TOPIC, Integer.MAX_VALUE);
    run(() -> replica.query(all, AnswerMemory.UNLIMITED, client));
  }

  void die() {
    isAlive = false;
  }

  private void tick() {
    if (isAlive) {
      run(() -> site.assembly().tick(replica));
      site.scheduler().after(TICK_NANOS, this::tick);
    }
  }

  /** Returns what this node tells a peer that connects. */
  Greeting greeting(NodeId peer) {
    boolean hasDiverged = replica.status().divergence().isPresent();
    return Greeting.decode(peers.greeting(peer, core().status(), hasDiverged).encode())
        .orElseThrow();
  }

  /** Takes a greeting only to see whether the peer is in a second cluster that serves. */
  void checkForRival(NodeId peer, Greeting greeting) {
    peers.rival(peer, greeting, core().status()).ifPresent(rival -> run(() -> replica.met(rival)));
  }

  /** Takes the greeting of a peer. Returns false if this node hangs up on it. */
  boolean meet(NodeId peer, Greeting greeting) {
    try {
      checkForRival(peer, greeting);
      Input.Met met = peers.meet(peer, greeting, core().status()).met();
      Founding.Claim own = greeting(peer).status().orElseThrow().claim();
      Founding.Claim claim = greeting.status().orElseThrow().claim();
      Optional<String> conflict =
          site.assembly().rules().conflict(id, own, peer, claim, met.acquaintance());
      run(() -> replica.met(met));
      boolean hears = site.assembly().rules().hears(met.isStranger()) && conflict.isEmpty();
      if (!hears) {
        site.trace(id, () -> "hangs up on " + peer + ": " + conflict.orElse("a stranger"));
      }
      return hears && isAlive;
    } catch (IOException e) {
      failed(e);
      return false;
    }
  }

  @Override
  public void run(Runnable action) {
    try {
      if (isAlive) {
        action.run();
      }
      if (isAlive) {
        replica.endBatch();
        check();
      }
    } catch (Build.TooOldException e) {
      host.exited(false, e.getMessage());
    }
  }

  private void joinOrderedCluster() {
    volume.isOfOtherCluster = true;
    volume.isOfOrderedCluster = true;
  }

  private void check() {
    volume.voters = core().configuration().voters().size();
    if (!volume.hasJoined && core().leader().filter(host::isInOrderedCluster).isPresent()) {
      joinOrderedCluster();
    }
    if (!replica.appliedIndex().equals(applied) && !volume.isOfOtherCluster) {
      applied = replica.appliedIndex();
      site.invariants().applied(id, applied.value(), replica.queues().stateHash());
      site.invariants().identified(id, replica.queues().identity().id());
    }
  }

  @Override
  public boolean isAlive() {
    return isAlive;
  }

  @Override
  public void forced(List<Output.Write> writes) {
    site.trace(id, () -> "forced " + writes.getLast().sequence());
    run(() -> replica.persisted(writes.getLast().sequence()));
  }

  @Override
  public void failed(IOException failure) {
    if (isAlive) {
      host.exited(SimNode.isPowerLoss(failure), String.valueOf(failure.getMessage()));
    }
  }

  @Override
  public void startsAfter(SnapshotPoint point, boolean keepsSuffix) {}

  @Override
  public void isRepaired() {}

  @Override
  public void write(Output.Write write) {
    if (!hasEntries && !write.entries().isEmpty()) {
      hasEntries = true;
      // A leader that begins a log founds a cluster.
      volume.isOfOtherCluster |= leads() && site.invariants().isFounded();
    }
    writer.submit(write);
  }

  @Override
  public void startLogAfter(SnapshotPoint point, boolean keepsSuffix) {
    hasEntries |= !point.term().equals(Term.ZERO);
    site.counters().installations += keepsSuffix ? 0 : 1;
    writer.startAfter(point, keepsSuffix);
  }

  @Override
  public void rewriteLog(List<Entry> entries) {
    writer.rewrite(entries);
  }

  @Override
  public void repaired() {
    writer.repaired();
  }

  @Override
  public Optional<Divergence> divergence() {
    return divergence;
  }

  @Override
  public void record(Optional<Divergence> finding) {
    try {
      if (isAlive) {
        volume.votersWhenDisplaced = core().configuration().voters().size();
        Divergence.write(volume.disk, finding);
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  @Override
  public SnapshotPort snapshots() {
    return snapshots;
  }

  @Override
  public void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
    snapshots.readMessages(bodies, whenRead);
  }

  @Override
  public void send(NodeId to, ByteBuffer message) {
    if (isAlive) {
      host.send(to, message);
    }
  }

  @Override
  public void observe(ReplicaEvent event) {
    if (!isAlive) {
      return;
    }
    site.trace(id, event::describe);
    if (event instanceof ReplicaEvent.Diverged(Divergence finding)) {
      Invariants.check(
          finding.kind() == Divergence.Kind.DISPLACED, OperatorInvariants.AGREEMENT, finding::text);
    }
    try {
      if (event instanceof ReplicaEvent.Joined(boolean isFounder)) {
        if (isFounder && isScripted) {
          joinOrderedCluster();
        }
        peers.joined(isFounder);
        host.joined();
        later(host::greetAgain);
      } else if (event instanceof ReplicaEvent.Admitted(Founding founding)) {
        later(() -> recordAdmission(founding));
      } else if (event instanceof ReplicaEvent.Refused(String reason)) {
        Refusal.write(volume.disk, reason);
        host.exited(false, "refused");
      } else if (event instanceof ReplicaEvent.RoleChanged && leads()) {
        site.counters().elections++;
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  /** Runs a task of the thread that records admissions, which keeps their order. */
  private void later(Runnable task) {
    site.scheduler().after(2 * Scheduler.MILLIS, () -> run(task));
  }

  private void recordAdmission(Founding founding) {
    try {
      peers.admitted(release == Release.WITHOUT_FOUNDING ? Founding.UNKNOWN : founding);
      host.greetAgain();
    } catch (IOException e) {
      failed(e);
    }
  }
}
